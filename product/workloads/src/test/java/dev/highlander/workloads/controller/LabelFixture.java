package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;

/** The test plays the API server's calls to the webhooks. So the cluster's own pods stay unguarded, and serve as what a webhook would be sent. */
abstract class LabelFixture {
    static final JsonMapper JSON = new JsonMapper();
    static final String OPTION = "/spec/template/metadata/annotations/inject.highlander.plexobject.io~1";
    static final String RESOLUTIONS = "highlander.plexobject.io/resolutions";
    static final String MAIN = "/spec/template/spec/containers/0/";

    final WorkloadCluster cluster = new WorkloadCluster();
    final List<String> lookups = new CopyOnWriteArrayList<>();
    /** Of every image; empty while the registry is down, and 401 while it rejects the credentials. */
    volatile String digest = "sha256:a";
    final LabelWebhooks admission = new LabelWebhooks(cluster.client,
            WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", false), this::readImage,
            List.of(), cluster.clock);

    LabelFixture() throws InterruptedException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    ImageConfig readImage(String image, Optional<String> architecture) throws IOException {
        lookups.add(image + architecture.orElse(""));
        if (digest.isEmpty()) {
            throw new IOException("the registry is down");
        }
        if (digest.equals("401")) {
            throw new ImageConfig.UnauthorizedException("it rejects the credentials", new IOException());
        }
        if (image.contains("@") && !image.endsWith(digest)) {
            throw new IOException("it has no such image");
        }
        return new ImageConfig(digest, List.of("/start"),
                image.startsWith("huge") ? List.of("x".repeat(260_000)) : List.of(), "");
    }

    ObjectNode owner(String kind, String name) {
        return cluster.client.getKubernetesSerialization().unmarshal(
                """
                        apiVersion: apps/v1
                        kind: %1$s
                        metadata: {name: %2$s, namespace: default}
                        spec:
                          %3$s
                          selector: {matchLabels: {app: %2$s}}
                          template:
                            metadata: {labels: {app: %2$s, highlander.plexobject.io/guard: "true"}}
                            spec: {containers: [{name: main, image: "%2$s:1", args: [%2$s]}]}
                        """.formatted(kind, name,
                        kind.equals("Deployment") ? "strategy: {type: Recreate}" : "serviceName: " + name),
                ObjectNode.class);
    }

    ObjectNode pinnedOwner(String kind, String name) {
        return with(owner(kind, name), OPTION + "pin-image", "true");
    }

    static ObjectNode with(ObjectNode object, String path, Object value) {
        JsonPointer pointer = JsonPointer.compile(path);
        object.withObject(pointer.head()).set(pointer.last().getMatchingProperty(), JSON.valueToTree(value));
        return object;
    }

    void assertRejected(String path, Object value, String message) throws IOException {
        JsonNode response = review(with(owner("Deployment", "web"), path, value), false);
        assertThat(response.path("allowed").asBoolean()).as(path).isFalse();
        assertThat(response.at("/status/message").asText()).contains(message);
    }

    /** A webhook sees an object with its defaults. */
    JsonNode apply(ObjectNode owner) throws IOException {
        JsonNode response = review(
                JSON.valueToTree(cluster.client.resource(owner.toString()).dryRun().serverSideApply()), false);
        assertThat(response.path("allowed").asBoolean()).as("%s", response).isTrue();
        store(owner);
        return response;
    }

    void store(ObjectNode owner) {
        cluster.client.resource(owner.toString()).serverSideApply();
    }

    JsonNode review(ObjectNode object, boolean dryRun) throws IOException {
        ObjectNode review = JSON.createObjectNode();
        ObjectNode request = review.putObject("request").put("uid", "1").put("dryRun", dryRun)
                .put("namespace", object.at("/metadata/namespace").asText());
        request.set("object", object);
        request.set("oldObject", JSON.valueToTree(cluster.client.resource(object.toString()).get()));
        return JSON.readTree(admission.respond(JSON.writeValueAsBytes(review), "")).path("response");
    }

    Pod guard(Pod pod) throws IOException {
        ObjectNode tree = JSON.valueToTree(pod);
        JsonNode response = review(tree, false);
        assertThat(response.path("allowed").asBoolean()).as("%s", response).isTrue();
        for (JsonNode operation : JSON.readTree(Base64.getDecoder().decode(response.path("patch").asText()))) {
            with(tree, operation.path("path").asText(), operation.path("value"));
        }
        return JSON.treeToValue(tree, Pod.class);
    }

    void lead() {
        cluster.standbyWithImages(this::readImage);
        cluster.lead();
    }

    /** Has a leader store a new object's images. None leads afterwards. */
    void create(ObjectNode owner) throws IOException {
        apply(owner);
        lead();
        cluster.until("its images are stored", () -> stored(owner).has("current"));
        cluster.stopLeader();
    }

    /** The content of an object's record. */
    JsonNode stored(ObjectNode owner) {
        WorkloadRecord record = cluster.client.resources(WorkloadRecord.class).inNamespace("default")
                .withName(new ManifestObject(owner).guardName()).get();
        return cluster.client.getKubernetesSerialization().unmarshal(
                record == null ? "{}" : record.getMetadata().getAnnotations().get(RESOLUTIONS), JsonNode.class);
    }

    Pod awaitPod(String prefix, Predicate<Pod> wanted) {
        Supplier<Optional<Pod>> found = () -> cluster.all(Pod.class).stream()
                .filter(pod -> pod.getMetadata().getName().startsWith(prefix) && wanted.test(pod)).findFirst();
        cluster.until("a pod of " + prefix, () -> found.get().isPresent());
        return found.get().orElseThrow();
    }

    static Container main(Pod pod) {
        return pod.getSpec().getContainers().getFirst();
    }
}
