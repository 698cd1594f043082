package dev.highlander.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.internal.guard.inject.InjectOptions;
import dev.highlander.workloads.internal.guard.inject.Injector;
import dev.highlander.workloads.internal.guard.inject.Manifest;
import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import dev.highlander.workloads.internal.guard.label.LabelWebhooks;
import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The webhook for images, after the tag {@code db:1} has moved from the digest a to b. */
class DowngradeTest extends LabelFixture {
    private static final String LABEL = "/spec/template/metadata/labels/highlander.plexobject.io~1guard";
    private static final String ALLOW = "/metadata/annotations/highlander.plexobject.io~1allow-digest";

    DowngradeTest() throws InterruptedException {}

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void theRollbackOfAnInjectedManifestAndOfItsStandbysNeedsTheAnnotation(String kind) throws IOException {
        List<ObjectNode> first = rollOut(inject(kind, "db:1"));
        digest = "sha256:b";
        List<ObjectNode> second = rollOut(inject(kind, "db:1"));

        assertThat(first).isNotEmpty().allSatisfy(object -> assertThat(rejection(object))
                .contains("db:1@sha256:a is the image of an earlier revision", kind + "/db --overwrite"));

        store(with(second.getFirst(), ALLOW, "sha256:a"));
        with(first.getFirst(), ALLOW, "sha256:a");
        rollOut(first);
        rollOut(second);
    }

    @Test
    void aDigestThatTheUserWroteMayGoBack() throws IOException {
        List<ObjectNode> first = rollOut(inject("StatefulSet", "db:1@sha256:a"));
        digest = "sha256:b";
        rollOut(inject("StatefulSet", "db:1@sha256:b"));

        assertThat(rejection(first.getFirst())).isEmpty();
    }

    @Test
    void aPinIsNotRemovedWhileANodeHasAnotherImageUnderTheTag() throws IOException {
        digest = "sha256:b";
        ObjectNode labelled = owner("StatefulSet", "db");
        create(labelled);
        ObjectNode plain = with(labelled.deepCopy(), LABEL, "false");
        cacheOnNode("sha256:b");
        assertThat(rejection(plain)).isEmpty();

        cacheOnNode("sha256:a");
        assertThat(rejection(plain)).contains("node node has another image", "db:1@sha256:b");
        assertThat(rejection(with(labelled.deepCopy(), MAIN + "command", List.of("serve")))).contains("unpins");
        assertThat(rejection(with(labelled.deepCopy(), MAIN + "args", List.of("other")))).isEmpty();
        assertThat(rejection(with(plain.deepCopy(), MAIN + "imagePullPolicy", "Always"))).isEmpty();
        assertThat(rejection(with(plain.deepCopy(), MAIN + "image", "db:1@sha256:b"))).isEmpty();
    }

    @Test
    void anObjectThatCannotBeCheckedIsAdmittedWithAWarning() throws IOException {
        JsonNode response = review(with(owner("StatefulSet", "db"), MAIN + "args", Collections.nCopies(40_000, "a")),
                false, LabelWebhooks.IMAGES_PATH);

        assertThat(response.path("allowed").asBoolean()).isTrue();
        assertThat(response.at("/warnings/0").asText()).contains("the object is too large");
    }

    /** The guarded object and, for a Deployment, the Deployment of its standby. */
    private List<ObjectNode> inject(String kind, String image) {
        ObjectNode plain = with(owner(kind, "db"), MAIN + "image", image);
        Manifest manifest = Manifest.read("test",
                with(plain, "/spec/template/metadata/labels", Map.of("app", "db")).toString());
        ResourceAmounts resources = new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(),
                Optional.empty());
        new Injector(new InjectOptions(new InjectOptions.Agent("agent", resources, List.of(), true),
                Duration.ofSeconds(15), Optional.empty(), Set.of(), Optional.empty(),
                Optional.of(kind.equals("Deployment") ? 1 : 0), List.of(), Optional.empty(), Optional.empty(), false,
                true, false), this::readImage, _ -> {}).inject(manifest);
        return manifest.objects().stream().filter(object -> object.is(kind)).map(ManifestObject::tree)
                .sorted(Comparator.comparing(object -> object.at("/metadata/name").asText())).toList();
    }

    /** Stores objects that the webhook must admit, and waits until each has its revision. */
    private List<ObjectNode> rollOut(List<ObjectNode> objects) throws IOException {
        for (ObjectNode object : objects) {
            assertThat(rejection(object)).isEmpty();
            store(object);
            cluster.until("the revision exists", () -> {
                JsonNode now = JSON.valueToTree(cluster.client.resource(object.toString()).require());
                return now.at("/status/observedGeneration").equals(now.at("/metadata/generation"));
            });
        }
        return objects;
    }

    private void cacheOnNode(String cached) {
        cluster.client.nodes().withName("node").editStatus(node -> new NodeBuilder(node).editStatus()
                .withImages(new ContainerImage(List.of("library/db@" + cached, "library/db:1"), 1L)).endStatus()
                .build());
    }

    /** The webhook's message, or nothing if it admits the object without a warning. */
    private String rejection(ObjectNode object) throws IOException {
        JsonNode response = review(
                JSON.valueToTree(cluster.client.resource(object.toString()).dryRun().serverSideApply()), false,
                LabelWebhooks.IMAGES_PATH);
        assertThat(response.path("warnings")).isEmpty();
        return response.at("/status/message").asText();
    }
}
