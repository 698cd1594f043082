package dev.highlander.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.label.LabelAdmission;
import dev.highlander.workloads.internal.pod.InjectedMarks;
import dev.highlander.workloads.render.RenderIdentity;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the API server's calls to the webhooks. So the cluster's own pods stay unguarded, and serve as what a webhook would be sent. */
class LabelledWorkloadsTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String OPTION = "/spec/template/metadata/annotations/inject.highlander.plexobject.io~1";
    private static final String MAIN = "/spec/template/spec/containers/0/";

    private final WorkloadCluster cluster = new WorkloadCluster();
    private final List<String> lookups = new CopyOnWriteArrayList<>();
    /** Of every image; empty while the registry is down. */
    private volatile String digest = "sha256:a";
    private final LabelAdmission admission = new LabelAdmission(cluster.client,
            WorkloadSettings.of(new RenderIdentity("c", "test", "default"), "default", false), this::readImage);

    LabelledWorkloadsTest() throws InterruptedException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void aPodGetsWhatWasStoredForItsOwnTemplateWithoutARegistry(String kind) throws IOException {
        apply(owner(kind, "db"));
        Pod first = awaitPod("db", pod -> true);
        digest = "sha256:b";
        apply(with(owner(kind, "db"), "/spec/template/metadata/annotations/restartedAt", "now"));
        Pod restarted = awaitPod("db", pod -> pod.getMetadata().getAnnotations().containsKey("restartedAt"));
        digest = "";
        apply(owner(kind, "db"));

        assertThat(main(guard(first)).getImage()).isEqualTo("db:1@sha256:a");
        assertThat(main(guard(restarted)).getImage()).isEqualTo("db:1@sha256:b");
        assertThat(main(guard(first)).getCommand()).endsWith("--", "/start");
        assertThat(GuardedPod.lease(guard(first))).contains("guard." + kind.toLowerCase(Locale.ROOT) + ".db");
        assertThat(guard(guard(first))).isEqualTo(guard(first));
        assertThat(lookups).hasSize(2);
    }

    @Test
    void whatCannotBeGuardedIsRejectedWithItsRemedyAndNothingIsStored() throws IOException {
        assertRejected("/spec/replicas", 2, "expected 0 or 1");
        assertRejected("/spec/strategy/type", "RollingUpdate", "expected `Recreate`");
        assertRejected("/kind", "DaemonSet", "only Deployments and StatefulSets");
        assertRejected("/metadata/namespace", "kube-public", "no Highlander controller serves");
        assertRejected("/spec/template/metadata/labels/highlander.plexobject.io~1guard", "yes", "found `yes`");
        assertRejected("/spec/template/metadata/labels/highlander.plexobject.io~1controls", "default",
                "controllers cannot");
        assertRejected("/spec/template/spec/hostPID", true, "hostPID");
        assertRejected("/spec/template/spec/initContainers", List.of(Map.of("name", GuardedPod.AGENT)), "but no guard");
        assertRejected(OPTION + "standbys", "1", "use `highlander inject`");
        assertRejected(OPTION + "tenant", "other", "served by default");
        assertRejected(OPTION + "lease-duration", "1s", "found `1s`");
        assertRejected(OPTION + "lease-duraton", "5s", "lease-duration");
        assertThat(review(owner("Deployment", "web"), true).path("allowed").asBoolean()).as("a dry run").isTrue();
        digest = "";
        assertRejected(MAIN + "image", "private:1", "the registry is down. Or set its command, or the annotation");

        assertThat(cluster.all(WorkloadRecord.class)).isEmpty();
    }

    @Test
    void aNetworkPolicyThatBlocksTheAgentGetsAWarning() throws IOException {
        cluster.client.resource("""
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: deny, namespace: default}
                spec: {podSelector: {}, policyTypes: [Egress]}
                """).create();

        assertThat(apply(owner("StatefulSet", "db")).path("warnings").toString()).contains("NetworkPolicy deny");
    }

    @Test
    void theChangesOfOtherWebhooksSurviveAndATagCanStayUnpinned() throws IOException {
        apply(with(owner("StatefulSet", "db"), OPTION + "pin-image", "false"));
        Container proxy = new ContainerBuilder().withName("proxy").withImage("mesh").withCommand("proxy")
                .withRestartPolicy("Always").build();

        Pod pod = guard(new PodBuilder(awaitPod("db", _ -> true)).editSpec().withInitContainers(proxy)
                .editFirstContainer().withImage("mirror/db:1").endContainer().endSpec().build());

        assertThat(pod.getSpec().getInitContainers()).startsWith(proxy).hasSize(3);
        assertThat(main(pod).getImage()).isEqualTo("mirror/db:1");
        assertThat(main(pod).getCommand()).endsWith("/start");
    }

    @Test
    void aDeploymentExcludesItsOwnUnguardedPodsButNotThoseOfASibling() throws IOException {
        ObjectNode worker = with(owner("Deployment", "web"), "/metadata/name", "worker");
        with(worker, MAIN + "args", List.of("worker"));
        apply(with(with(worker, "/spec/selector/matchLabels/role", "worker"), "/spec/template/metadata/labels/role",
                "worker"));
        awaitPod("worker", _ -> true);
        apply(owner("Deployment", "web"));

        assertThat(guard(awaitPod("web", _ -> true)).getSpec().getAffinity().getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().getFirst().getLabelSelector()
                .getMatchExpressions())
                .extracting(rule -> rule.getKey() + " " + rule.getOperator())
                .contains(InjectedMarks.INJECTED + " DoesNotExist", "role NotIn");
        assertRejected("/metadata/name", "copy", "the same labels");
    }

    @Test
    void aRunningPodIsKeptIfTheGuardWouldExceedAQuota() throws IOException {
        ObjectNode set = with(owner("StatefulSet", "db"), MAIN + "resources/requests/cpu", "1");
        store(with(set.deepCopy(), "/spec/template/metadata/labels/highlander.plexobject.io~1guard", "false"));
        awaitPod("db", pod -> new PodFacts(pod).running());
        cluster.limit("requests.cpu", 1);

        assertThat(review(set, false).at("/status/message").asText()).contains("exceeded quota");
        assertThat(review(with(set, MAIN + "resources/requests/cpu", "900m"), false).path("allowed").asBoolean())
                .isTrue();
    }

    @Test
    void theLeaderResolvesAndReportsWhatWasLabelledBeforeAndCleansUpAfterIt() throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        store(with(set, "/spec/ordinals/start", 1));
        Pod pod = awaitPod("db-1", each -> new PodFacts(each).ready());
        assertThat(review(JSON.valueToTree(pod), false).at("/status/message").asText()).contains("not been read yet");

        cluster.standby().readImagesFrom(this::readImage);
        cluster.lead();
        cluster.until("it is reported", () -> {
            cluster.pass(Duration.ofSeconds(5));
            return cluster.all(Event.class).stream()
                    .anyMatch(event -> event.getMessage().contains("a pod is not guarded"));
        });
        assertThat(GuardedPod.lease(guard(pod))).contains("guard.statefulset.db.1");
        Role role = cluster.client.rbac().roles().inNamespace("default").withName("guard.statefulset.db:label")
                .require();
        assertThat(role.getRules().getFirst().getResourceNames()).contains("guard.statefulset.db",
                "guard.statefulset.db.1");
        assertThat(cluster.leader().injectedReports()).singleElement().matches(report -> !report.status().healthy());

        digest = "";
        assertThat(review(with(set.deepCopy(), MAIN + "workingDir", "/data"), true).path("warnings").toString())
                .contains("db:1 keeps its digest");

        store(with(set, "/spec/template/metadata/labels/highlander.plexobject.io~1guard", "false"));
        cluster.until("its rights are gone", () -> {
            cluster.pass(Duration.ofMinutes(4));
            return cluster.client.resource(role).get() == null;
        });
    }

    private ImageConfig readImage(String image, Optional<String> architecture) throws IOException {
        lookups.add(image + architecture.orElse(""));
        if (digest.isEmpty()) {
            throw new IOException("the registry is down");
        }
        return new ImageConfig(digest, List.of("/start"), List.of(), "");
    }

    private ObjectNode owner(String kind, String name) {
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

    private static ObjectNode with(ObjectNode object, String path, Object value) {
        JsonPointer pointer = JsonPointer.compile(path);
        object.withObject(pointer.head()).set(pointer.last().getMatchingProperty(), JSON.valueToTree(value));
        return object;
    }

    private void assertRejected(String path, Object value, String message) throws IOException {
        JsonNode response = review(with(owner("Deployment", "web"), path, value), false);
        assertThat(response.path("allowed").asBoolean()).as(path).isFalse();
        assertThat(response.at("/status/message").asText()).contains(message);
    }

    /** A webhook sees an object with its defaults. */
    private JsonNode apply(ObjectNode owner) throws IOException {
        JsonNode response = review(
                JSON.valueToTree(cluster.client.resource(owner.toString()).dryRun().serverSideApply()), false);
        assertThat(response.path("allowed").asBoolean()).as("%s", response).isTrue();
        store(owner);
        return response;
    }

    private void store(ObjectNode owner) {
        cluster.client.resource(owner.toString()).serverSideApply();
    }

    private JsonNode review(ObjectNode object, boolean dryRun) throws IOException {
        ObjectNode review = JSON.createObjectNode();
        ObjectNode request = review.putObject("request").put("uid", "1").put("dryRun", dryRun)
                .put("namespace", object.at("/metadata/namespace").asText());
        request.set("object", object);
        request.set("oldObject", JSON.valueToTree(cluster.client.resource(object.toString()).get()));
        return JSON.readTree(admission.respond(JSON.writeValueAsBytes(review))).path("response");
    }

    private Pod guard(Pod pod) throws IOException {
        ObjectNode tree = JSON.valueToTree(pod);
        JsonNode response = review(tree, false);
        assertThat(response.path("allowed").asBoolean()).as("%s", response).isTrue();
        for (JsonNode operation : JSON.readTree(Base64.getDecoder().decode(response.path("patch").asText()))) {
            with(tree, operation.path("path").asText(), operation.path("value"));
        }
        return JSON.treeToValue(tree, Pod.class);
    }

    private Pod awaitPod(String prefix, Predicate<Pod> wanted) {
        Supplier<Optional<Pod>> found = () -> cluster.all(Pod.class).stream()
                .filter(pod -> pod.getMetadata().getName().startsWith(prefix) && wanted.test(pod)).findFirst();
        cluster.until("a pod of " + prefix, () -> found.get().isPresent());
        return found.get().orElseThrow();
    }

    private static Container main(Pod pod) {
        return pod.getSpec().getContainers().getFirst();
    }
}
