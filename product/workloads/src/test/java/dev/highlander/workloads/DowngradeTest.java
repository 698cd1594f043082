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
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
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
    private static final String FORMER = "highlander.plexobject.io/former-images";
    private static final String CHECKED = "highlander.plexobject.io/safe-to-unpin";
    private static final String STANDBYS_CHECKED = "highlander.plexobject.io/image-checked";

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

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet", "CronJob"})
    void aRollbackIsRejectedAfterKubernetesHasPrunedTheRevisions(String kind) throws IOException {
        List<ObjectNode> first = rollOut(inject(kind, "db:1"));
        digest = "sha256:b";
        rollOut(inject(kind, "db:1"));
        digest = "sha256:c";
        List<ObjectNode> third = rollOut(inject(kind, "db:1"));
        cluster.client.apps().controllerRevisions().inNamespace("default").delete();
        cluster.client.apps().replicaSets().inNamespace("default").delete();

        assertThat(first).isNotEmpty().allSatisfy(
                object -> assertThat(rejection(object)).contains("db:1@sha256:a is the image of an earlier revision"));
        // As `kubectl replace` sends it.
        assertThat(patchedAnnotations(review(third.getFirst(), false, LabelWebhooks.IMAGES_PATH)).path(FORMER).asText())
                .isEqualTo("db:1@sha256:a,db:1@sha256:b");
    }

    @Test
    void aRollbackIsRejectedFromAnotherTagToo() throws IOException {
        ObjectNode first = rollOut(inject("StatefulSet", "db:1")).getFirst();
        digest = "sha256:b";
        ObjectNode second = rollOut(inject("StatefulSet", "db:1")).getFirst();
        rollOut(inject("StatefulSet", "db:2"));

        assertThat(rejection(first)).contains("db:1@sha256:a is the image of an earlier revision");
        assertThat(rejection(second)).isEmpty();
    }

    /** {@code kubectl rollout undo} also restores a Deployment's annotations, so the one that allowed it is gone. */
    @Test
    void standbysMayFollowTheirPrimaryToAFormerImage() throws IOException {
        List<ObjectNode> first = rollOut(inject("Deployment", "db:1"));
        digest = "sha256:b";
        rollOut(inject("Deployment", "db:1"));
        store(first.getFirst());

        assertThat(rejection(first.getLast())).isEmpty();
    }

    @Test
    void aRevisionFromBeforeTheWebhookCountsToo() throws IOException {
        ObjectNode first = rollOut(inject("StatefulSet", "db:1")).getFirst();
        digest = "sha256:b";
        store(inject("StatefulSet", "db:1").getFirst());

        assertThat(rejection(first)).contains("db:1@sha256:a is the image of an earlier revision");
    }

    @Test
    void anOldManifestCannotAddItsStandbys() throws IOException {
        List<ObjectNode> first = rollOut(inject("Deployment", "db:1"));
        digest = "sha256:b";
        List<ObjectNode> second = rollOut(inject("Deployment", "db:1"));
        cluster.client.resource(second.getLast().toString()).delete();
        cluster.until("the standbys are gone",
                () -> cluster.client.resource(second.getLast().toString()).get() == null);

        assertThat(rejection(first.getLast())).contains("db:1@sha256:a is the image of an earlier revision");
        assertThat(patchedAnnotations(reviewImages(second.getLast())).path(STANDBYS_CHECKED).asText())
                .isEqualTo("true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void aManifestThatReplacesTheLabelMustHaveItsDigest(String kind) throws IOException {
        List<ObjectNode> old = inject(kind, "db:1");
        digest = "sha256:b";
        ObjectNode labelled = owner(kind, "db");
        create(labelled);

        assertThat(old).isNotEmpty().allSatisfy(object -> assertThat(rejection(object))
                .contains("db:1@sha256:a is not the image that the label has pinned, sha256:b", "rollout restart"));
        assertThat(inject(kind, "db:1")).allSatisfy(object -> assertThat(rejection(object)).isEmpty());

        store(with(labelled, ALLOW, "sha256:a"));
        assertThat(old).allSatisfy(object -> assertThat(rejection(object)).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"initContainers", "containers"})
    void anotherContainerIsNeitherRolledBackNorUnpinnedAlone(String list) throws IOException {
        ObjectNode labelled = with(with(owner("StatefulSet", "db"), MAIN + "image", "app:1"), MAIN + "command",
                List.of("serve"));
        labelled.withArray("/spec/template/spec/" + list).addObject().put("name", "other").put("image", "db:1");
        ObjectNode plain = with(labelled.deepCopy(), "/spec/template/metadata/labels", Map.of("app", "db"));
        ObjectNode first = inject(plain).getFirst();
        cacheOnNode("sha256:a");
        digest = "sha256:b";
        create(labelled);
        assertThat(rejection(plain)).contains("unpins db:1");

        store(first);
        rollOut(inject(plain));
        assertThat(rejection(first)).contains("db:1@sha256:a is the image of an earlier revision");
        assertThat(rejection(plain)).contains("unpins db:1");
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
        assertThat(rejection(with(labelled.deepCopy(), MAIN + "imagePullPolicy", "Never"))).contains("unpins");
        assertThat(rejection(with(labelled.deepCopy(), MAIN + "args", List.of("other")))).isEmpty();
        assertThat(rejection(with(plain.deepCopy(), MAIN + "imagePullPolicy", "Always"))).isEmpty();
        assertThat(rejection(with(plain.deepCopy(), MAIN + "image", "db:1@sha256:b"))).isEmpty();
    }

    @Test
    void aNodeThatMayHaveMoreImagesThanItReportsCountsUnlessItReportsTheTag() throws IOException {
        ObjectNode labelled = owner("StatefulSet", "db");
        create(labelled);
        ObjectNode plain = with(labelled.deepCopy(), LABEL, "false");
        List<ContainerImage> images = new ArrayList<>(
                Collections.nCopies(49, new ContainerImage(List.of("other:1"), 1L)));
        report(images);
        assertThat(rejection(plain)).isEmpty();

        images.add(images.getFirst());
        report(images);
        assertThat(rejection(plain)).contains("node node reports only its 50 largest images");

        images.set(49, new ContainerImage(List.of("db@sha256:a", "db:1"), 1L));
        report(images);
        assertThat(rejection(plain)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLeaderAnnotatesAnObjectOnlyWhileItsPinsAreSafeToRemove(boolean labelled) throws IOException {
        ObjectNode object = labelled ? owner("StatefulSet", "db") : inject("StatefulSet", "db:1").getFirst();
        cacheOnNode("sha256:a");
        store(object);
        lead();
        cluster.until("it is annotated", () -> {
            cluster.pass(Duration.ofSeconds(10));
            return annotations(object).containsKey(CHECKED);
        });
        assertThat(annotations(object)).containsEntry(CHECKED, "sha256:a");

        digest = "sha256:b";
        ObjectNode next = labelled
                ? with(object.deepCopy(), MAIN + "args", List.of("other"))
                : inject("StatefulSet", "db:1").getFirst();
        JsonNode response = reviewImages(next);
        assertThat(response.has("patch")).isTrue();
        assertThat(patchedAnnotations(response).has(CHECKED)).isFalse();

        store(next); // without the webhook's patch
        cluster.until("the annotation is revoked", () -> !annotations(object).containsKey(CHECKED));
        for (int minute = 0; minute < 3; minute++) {
            cluster.pass(Duration.ofMinutes(1));
            cluster.idle();
        }
        assertThat(annotations(object)).doesNotContainKey(CHECKED);

        cacheOnNode("sha256:b");
        cluster.until("it is annotated again", () -> {
            cluster.pass(Duration.ofMinutes(1));
            return "sha256:b".equals(annotations(object).get(CHECKED));
        });
    }

    @Test
    void anObjectThatCannotBeCheckedIsRejectedWithTheWayOut() throws IOException {
        JsonNode response = review(with(owner("StatefulSet", "db"), MAIN + "args", Collections.nCopies(40_000, "a")),
                false, LabelWebhooks.IMAGES_PATH);

        assertThat(response.path("allowed").asBoolean()).isFalse();
        assertThat(response.at("/status/message").asText()).contains("the object is too large", "allow-digest=any");
    }

    /** The guarded object and, for a Deployment, the Deployment of its standby. */
    private List<ObjectNode> inject(String kind, String image) {
        ObjectNode plain = with(with(owner(kind, "db"), MAIN + "image", image), "/spec/template/metadata/labels",
                Map.of("app", "db"));
        if (kind.equals("CronJob")) {
            JsonNode template = with(plain, "/spec/template/spec/restartPolicy", "Never").at("/spec/template");
            with(plain.put("apiVersion", "batch/v1"), "/spec",
                    Map.of("schedule", "0 0 1 1 *", "jobTemplate", Map.of("spec", Map.of("template", template))));
        }
        return inject(plain);
    }

    private List<ObjectNode> inject(ObjectNode plain) {
        String kind = plain.path("kind").asText();
        if (kind.equals("Deployment")) {
            // No agent runs here, so a standby that started would count as a second program.
            with(plain, "/spec/template/spec/schedulingGates", List.of(Map.of("name", "test")));
        }
        Manifest manifest = Manifest.read("test", plain.toString());
        ResourceAmounts resources = new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(),
                Optional.empty());
        new Injector(new InjectOptions(new InjectOptions.Agent("agent", resources, List.of(), true),
                Duration.ofSeconds(15), Optional.empty(), Set.of(), Optional.empty(),
                Optional.of(kind.equals("Deployment") ? 1 : 0), List.of(), Optional.empty(), Optional.empty(), false,
                true, false), this::readImage, _ -> {}).inject(manifest);
        List<ObjectNode> objects = Manifest.read("test", manifest.text()).objects().stream()
                .filter(object -> object.is(kind)).map(ManifestObject::tree)
                .sorted(Comparator.comparing(object -> object.at("/metadata/name").asText())).toList();
        assertThat(objects).hasSize(kind.equals("Deployment") ? 2 : 1);
        return objects;
    }

    /** Stores objects that the webhook must admit, with its annotation, and waits until each has its revision. */
    private List<ObjectNode> rollOut(List<ObjectNode> objects) throws IOException {
        for (ObjectNode object : objects) {
            JsonNode response = reviewImages(object);
            assertThat(response.path("allowed").asBoolean()).as("%s", response).isTrue();
            store(object);
            JsonNode former = patchedAnnotations(response).path(FORMER);
            if (former.isTextual()) {
                cluster.client.resource(object.toString()).patch(PatchContext.of(PatchType.JSON_MERGE),
                        with(JSON.createObjectNode(), "/metadata/annotations", Map.of(FORMER, former)).toString());
            }
            cluster.until("the revision exists", () -> {
                JsonNode now = JSON.valueToTree(cluster.client.resource(object.toString()).require());
                return now.at("/spec").has("schedule")
                        || now.at("/status/observedGeneration").equals(now.at("/metadata/generation"));
            });
        }
        return objects;
    }

    private void cacheOnNode(String cached) {
        report(List.of(new ContainerImage(List.of("library/db@" + cached, "library/db:1"), 1L)));
    }

    private void report(List<ContainerImage> images) {
        cluster.client.nodes().withName("node")
                .editStatus(node -> new NodeBuilder(node).editStatus().withImages(images).endStatus().build());
    }

    private Map<String, String> annotations(ObjectNode object) {
        return cluster.client.resource(object.toString()).require().getMetadata().getAnnotations();
    }

    /** The webhook's message, or nothing if it admits the object. */
    private String rejection(ObjectNode object) throws IOException {
        return reviewImages(object).at("/status/message").asText();
    }

    private JsonNode reviewImages(ObjectNode object) throws IOException {
        return review(JSON.valueToTree(cluster.client.resource(object.toString()).dryRun().serverSideApply()), false,
                LabelWebhooks.IMAGES_PATH);
    }

    private static JsonNode patchedAnnotations(JsonNode response) throws IOException {
        return JSON.readTree(Base64.getDecoder().decode(response.path("patch").asText())).at("/0/value");
    }
}
