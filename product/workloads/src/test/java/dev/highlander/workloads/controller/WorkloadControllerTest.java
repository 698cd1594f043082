package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.StaleEpochException;
import dev.highlander.workloads.base.api.StatusPatch;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
@Tag("integration")
class WorkloadControllerTest {
    private static final Workload ONE = Workloads.process("{name: p, image: busybox, command: [sleep, '1']}");
    private static final Workload TWO = Workloads.process("{name: p, image: busybox, command: [sleep, '2']}");

    private final CrashTestCluster cluster = new CrashTestCluster();
    private final SystemTime time = new SystemTime("test-time");
    private final List<Running> running = new ArrayList<>();
    private final KubernetesClient person = cluster.client("person");

    @AfterEach
    void stop() {
        running.forEach(Running::stop);
        person.close();
        cluster.close();
        time.close();
    }

    @Test
    void aConfiguredProcessIsStartedChangedAndStopped() {
        Running controller = lead(1, List.of(ONE));
        settles("1", 1);
        JsonNode pod = pod();
        assertThat(pod.at("/metadata/labels").toString()).contains("\"managed-by\":\"k8-highlander\"",
                "\"controller-id\":\"c-1\"",
                "\"app\":\"p\"", "\"cluster-name\":\"test\"");
        await().until(() -> controller.controller.queries().reports().getFirst().status().healthy());

        controller.controller.configure(List.of(TWO));
        settles("2", 1);
        assertThat(uid(pod())).isNotEqualTo(uid(pod));

        controller.controller.configure(List.of());
        await().until(() -> cluster.keys("pods").isEmpty());
        assertThat(controller.controller.queries().reports()).isEmpty();
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aProcessThatIsSlowToEndIsWaitedForAlsoByTheNextOwner() {
        Running controller = lead(1, List.of(ONE));
        settles("1", 1);
        cluster.holdEnds(true);
        controller.controller.configure(List.of(TWO));
        await().until(() -> pod().at("/metadata/deletionTimestamp").isTextual());
        assertThat(annotation(Marks.CONTROLLED_SHUTDOWN)).isEqualTo("true");
        controller.stop();
        Running next = lead(2, List.of(TWO));
        await().until(() -> next.controller.queries().synced()
                && next.controller.queries().reports().getFirst().status().phase() == Phase.Replacing);
        assertThat(pod().at("/spec/containers/0/command/1").asText()).isEqualTo("1");
        cluster.holdEnds(false);
        settles("2", 2);
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aProcessThatMovesToAnotherNamespaceHasLeftTheOldOneFirst() {
        Running controller = lead(1, List.of(ONE));
        settles("1", 1);
        cluster.holdEnds(true);
        controller.controller.configure(List.of(Workloads.process("{name: p, namespace: other, image: busybox}")));
        await().until(() -> controller.controller.queries().reports().getFirst().status().phase() == Phase.Replacing
                && pod().at("/metadata/deletionTimestamp").isTextual());
        cluster.holdEnds(false);
        await().until(() -> cluster.keys("pods").equals(List.of("pods/other/p-pod")));
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aProcessRenamedWithoutALeaderStopsBeforeItStartsUnderItsNewName() {
        Running first = lead(1, List.of(ONE));
        settles("1", 1);
        first.stop();
        cluster.holdEnds(true);

        Running next = lead(2, List.of(Workloads.process("{name: q, image: busybox, command: [sleep, '1']}")));
        await().until(() -> next.controller.queries().reports().getFirst().status().phase() == Phase.Replacing
                && pod().at("/metadata/deletionTimestamp").isTextual());
        assertThat(cluster.keys("pods")).containsExactly("pods/default/p-pod");

        cluster.holdEnds(false);
        await().until(() -> cluster.keys("pods").equals(List.of("pods/default/q-pod")));
    }

    @Test
    void aStandbyReportsTheSameStatusAsTheLeader() {
        lead(1, List.of(ONE));
        settles("1", 1);
        KubernetesClient client = cluster.client("standby");
        WorkloadController standby = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity("c-2", "test", "default"), "default", true), List.of(ONE),
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
        running.add(new Running(standby, client, 0));
        await().until(() -> standby.queries().synced() && standby.queries().reports().getFirst().status().healthy());
        assertThat(pod().at("/metadata/labels/controller-id").asText()).as("and touches nothing").isEqualTo("c-1");
    }

    @Test
    void theFenceAcceptsOnlyIncreasingEpochsWithOneHolderEach() {
        KubernetesFence fence = new KubernetesFence(person, "default", "Team_A");
        LeaseName lease = new LeaseName("tenant/Team_A");
        assertThat(raise(fence, lease, "ann", 3)).isEqualTo(new Fence.Answer(true, new Epoch(3)));
        assertThat(raise(fence, lease, "ann", 3)).as("asking again is harmless")
                .isEqualTo(new Fence.Answer(true, new Epoch(3)));
        assertThat(raise(fence, lease, "bob", 3)).isEqualTo(new Fence.Answer(false, new Epoch(3)));
        assertThat(raise(fence, lease, "bob", 5)).isEqualTo(new Fence.Answer(true, new Epoch(5)));
        assertThat(raise(fence, lease, "ann", 4)).isEqualTo(new Fence.Answer(false, new Epoch(5)));
    }

    @Test
    void theFenceIsMarkedAsTheParameterOfItsPolicyAndKeepsWhatOthersWroteOnIt() {
        person.resource(new io.fabric8.kubernetes.api.model.ConfigMapBuilder().withNewMetadata()
                .withName("highlander-fence-default").withNamespace("default").addToLabels("team", "a").endMetadata()
                .build()).create();
        raise(new KubernetesFence(person, "default", "default"), new LeaseName("tenant/default"), "ann", 3);
        JsonNode map = Objects.requireNonNull(cluster.object("configmaps/default/highlander-fence-default"));
        assertThat(map.at("/metadata/labels").properties()).extracting(label -> label.getKey() + "="
                + label.getValue().asText()).containsExactlyInAnyOrder("team=a", "managed-by=k8-highlander",
                        Marks.TENANT + "=default", Marks.FENCE + "=true");
        assertThat(map.at("/metadata/annotations").path(Marks.EPOCH).asText()).isEqualTo("3");
        assertThat(map.at("/data/epoch").asText()).isEqualTo("3");
    }

    @Test
    void aFenceThatHoldsNoNumberIsNotRaised() {
        person.resource(new io.fabric8.kubernetes.api.model.ConfigMapBuilder().withNewMetadata()
                .withName("highlander-fence-default").withNamespace("default").endMetadata().addToData("epoch", "x")
                .build()).create();
        assertThatThrownBy(() -> raise(new KubernetesFence(person, "default", "default"),
                new LeaseName("tenant/default"), "ann", 3)).hasRootCauseInstanceOf(NumberFormatException.class)
                .hasMessageContaining(
                        "fence ConfigMap default/highlander-fence-default holds epoch \"x\"; expected a whole number");
    }

    @Test
    void everyWriteCarriesAnEpochOrAResourceVersion() {
        Running old = lead(7, List.of());
        create("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> resource().at("/status/healthy").asBoolean());
        old.stop();
        lead(8, List.of());
        settles(8);
        cluster.edit("pods/default/p-pod", pod -> ((ObjectNode) pod.get("metadata")).putArray("finalizers")
                .add(Marks.LEGACY_POD_FINALIZER));
        cluster.endProcess("default", "p-pod", 1);
        String uid = uid(pod());
        await().until(() -> !uid(pod()).equals(uid) && resource().at("/status/healthy").asBoolean());
        person.resources(WorkloadProcess.class).inNamespace("default").withName("p").delete();
        await().until(() -> cluster.keys("workloadprocesses").isEmpty() && cluster.keys("pods").isEmpty());

        List<String> kinds = new ArrayList<>();
        for (CrashTestCluster.Written write : cluster.written()) {
            if (!write.user().startsWith("c-") || write.resource().equals("events")) {
                continue;
            }
            String epoch = write.user().substring(2);
            JsonNode metadata = write.method().equals("DELETE")
                    ? write.body().path("preconditions")
                    : write.body().path("metadata");
            if (!write.method().equals("POST")) {
                assertThat(metadata.path("uid").asText()).as(write.toString()).isNotEmpty();
                assertThat(metadata.path("resourceVersion").asText()).as(write.toString()).isNotEmpty();
            }
            if (!write.method().equals("DELETE") && write.sub().isEmpty()) {
                assertThat(metadata.path("annotations").path(Marks.EPOCH).asText()).as(write.toString())
                        .isEqualTo(epoch);
            }
            if (write.method().equals("PATCH") && write.sub().isEmpty()) {
                assertThat(write.query()).contains("fieldManager=" + Marks.MANAGER);
            }
            kinds.add(write.method() + " " + write.resource() + "/" + write.sub());
        }
        assertThat(kinds).contains("POST pods/", "PATCH pods/", "DELETE pods/", "PATCH workloadprocesses/",
                "PATCH workloadprocesses/status");
        assertThat(cluster.written().stream().filter(write -> write.body().toString().contains("\"finalizers\""))
                .map(CrashTestCluster.Written::resource)).contains("workloadprocesses");
    }

    @Test
    void aNewLeaderUpdatesAdoptedObjectsSoThatStaleWritesConflict() {
        Running old = lead(7, List.of());
        create("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> resource().at("/status/healthy").asBoolean());
        Pod pod = Objects.requireNonNull(person.pods().inNamespace("default").withName("p-pod").get());
        WorkloadProcess resource = Objects.requireNonNull(
                person.resources(WorkloadProcess.class).inNamespace("default").withName("p").get());
        old.stop();
        lead(8, List.of());
        settles(8);
        await().until(() -> resource().at("/metadata/annotations").path(Marks.EPOCH).asText().equals("8"));

        // What the old owner decided on before stays under way, and arrives now.
        KubernetesClient client = cluster.client("late");
        ApiWriter late = new ApiWriter(client, new Believer(7),
                WorkloadSettings.of(new RenderIdentity("c-7", "test", "default"), "default", true));
        List<Runnable> effects = List.of(() -> late.delete(pod), () -> late.markStopping(pod),
                () -> late.removeLegacyFinalizer(pod),
                () -> late.adopt(pod, "f", java.util.Optional.empty()), () -> late.fence(pod),
                () -> late.claim(resource, false),
                () -> late.patchStatus(resource, StatusPatch.of(WorkloadStatus.UNKNOWN)));
        for (Runnable effect : effects) {
            assertThatThrownBy(effect::run).isInstanceOfSatisfying(KubernetesClientException.class,
                    refusal -> assertThat(refusal.getCode()).isEqualTo(409));
        }
        // And once it sees the new owner's epoch it does not even try.
        Pod seen = Objects.requireNonNull(client.pods().inNamespace("default").withName("p-pod").get());
        int asked = cluster.written().size();
        assertThatThrownBy(() -> late.delete(seen)).isInstanceOf(StaleEpochException.class)
                .hasMessage("Pod default/p-pod carries epoch 8, this controller's is 7");
        assertThatThrownBy(() -> late.markStopping(seen)).isInstanceOf(StaleEpochException.class);
        assertThat(cluster.written()).hasSize(asked);
        assertThat(pod().at("/metadata/deletionTimestamp").isMissingNode()).isTrue();
        client.close();
    }

    @Test
    void aPodWhoseSpecIsTemporarilyUnreadableIsFencedAndKeepsRunning() {
        Running old = lead(7, List.of());
        create("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> resource().at("/status/healthy").asBoolean());
        String uid = uid(pod());
        old.stop();
        addUnknownField();
        lead(8, List.of());
        settles(8);
        await().until(() -> "InvalidSpec".equals(condition("Accepted").path("reason").asText()));
        assertThat(uid(pod())).isEqualTo(uid);
        assertThat(pod().at("/metadata/ownerReferences/0/uid").asText()).isEqualTo(uid(resource()));
    }

    @Test
    void aResourceThatANewerOwnerHasClaimedIsLeftToIt() {
        lead(7, List.of());
        ObjectNode resource = custom("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        ((ObjectNode) resource.get("metadata")).putObject("annotations").put(Marks.EPOCH, "8");
        write(resource);
        create("q", "{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> cluster.keys("pods").equals(List.of("pods/default/q-pod")));
        assertThat(resource().at("/status/conditions")).isEmpty();
        assertThat(cluster.written().stream().filter(write -> write.user().equals("c-7"))
                .filter(write -> write.body().toString().contains("\"app\":\"p\""))).isEmpty();
    }

    private void settles(long epoch) {
        await().until(() -> annotation(Marks.EPOCH).equals(Long.toString(epoch)));
    }

    private static Fence.Answer raise(Fence fence, LeaseName lease, String holder, long epoch) {
        return fence.raise(lease, HolderId.of(holder, "t"), new Epoch(epoch)).toCompletableFuture().join();
    }

    @Test
    void aNewOwnerAdoptsWithoutRestarting() {
        lead(1, List.of(ONE)).stop();
        // The first one may not have begun: what it did not do, the second does.
        lead(2, List.of(ONE));
        settles("1", 2);
        String uid = uid(pod());
        running.getLast().stop();
        lead(3, List.of(ONE));
        settles("1", 3);
        assertThat(uid(pod())).as("the pod runs on").isEqualTo(uid);
        assertThat(pod().at("/metadata/labels/controller-id").asText()).isEqualTo("c-3");
    }

    @Test
    void aDeletedPodIsRecreatedAndAFailedOneIsReplaced() {
        lead(1, List.of(ONE));
        settles("1", 1);
        String first = uid(pod());
        person.pods().inNamespace("default").withName("p-pod").delete();
        await().until(
                () -> !cluster.keys("pods").isEmpty() && !uid(pod()).equals(first) && cluster.processes().size() == 1);
        String second = uid(pod());
        cluster.endProcess("default", "p-pod", 1);
        await().until(() -> !cluster.keys("pods").isEmpty() && !uid(pod()).equals(second));
        await().until(() -> annotation(Marks.FAILURES).equals("1"));
        assertThat(annotation(Marks.RESTARTS)).isEqualTo("2");
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aNewLeaderRemovesUndesiredWorkloads() {
        lead(1, List.of(ONE));
        settles("1", 1);
        running.getLast().stop();
        lead(2, List.of());
        await().until(() -> cluster.keys("pods").isEmpty());
    }

    @Test
    void aPodOfSomebodyElseIsReportedAndLeftAlone() {
        person.pods().inNamespace("default")
                .resource(new io.fabric8.kubernetes.api.model.PodBuilder().withNewMetadata().withName("p-pod")
                        .endMetadata().withNewSpec().addNewContainer().withName("main").withImage("other")
                        .endContainer().endSpec().build())
                .create();
        Running controller = lead(1, List.of(ONE));
        await().until(() -> controller.controller.queries().reports().getFirst().status().phase() == Phase.Refused);
        assertThat(controller.controller.queries().reports().getFirst().status().lastError())
                .contains("was not made by Highlander");
        assertThat(pod().at("/metadata/annotations").isMissingNode()).isTrue();
    }

    @Test
    void aCustomResourceIsReconciledFromCreationToDeletion() {
        lead(1, List.of());
        create("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> "True".equals(condition("Healthy").path("status").asText()));
        JsonNode resource = resource();
        assertThat(resource.at("/metadata/finalizers/0").asText()).isEqualTo(Marks.FINALIZER);
        assertThat(resource.at("/status/active").asBoolean()).isTrue();
        assertThat(resource.at("/status/podName").asText()).isEqualTo("p-pod");
        assertThat(resource.at("/status/observedGeneration").asInt()).isEqualTo(1);
        assertThat(pod().at("/metadata/ownerReferences/0/uid").asText()).isEqualTo(uid(resource));

        String before = uid(pod());
        cluster.edit("workloadprocesses/default/p", object -> {
            ((ObjectNode) object.get("spec")).put("image", "busybox:2");
            ((ObjectNode) object.get("metadata")).put("generation", 2);
        });
        await().until(() -> resource().at("/status/observedGeneration").asInt() == 2
                && resource().at("/status/healthy").asBoolean() && !uid(pod()).equals(before));
        assertThat(pod().at("/spec/containers/0/image").asText()).isEqualTo("busybox:2");

        person.resources(WorkloadProcess.class).inNamespace("default").withName("p").delete();
        await().until(() -> cluster.keys("workloadprocesses").isEmpty() && cluster.keys("pods").isEmpty());
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aNameConflictIsReportedAndOverwritesNothing() {
        lead(1, List.of(ONE));
        settles("1", 1);
        String uid = uid(pod());
        create("{\"image\":\"other\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> "NameClash".equals(condition("Accepted").path("reason").asText()));
        assertThat(resource().at("/status/lastError").asText()).contains("test.yaml:1:1");
        assertThat(resource().at("/metadata/finalizers").isEmpty()).as("it can be deleted at any time").isTrue();
        assertThat(uid(pod())).isEqualTo(uid);
    }

    @Test
    void anInvalidResourceReportsItsErrorAndItsPodKeepsRunning() {
        lead(1, List.of());
        create("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> resource().at("/status/healthy").asBoolean());
        addUnknownField();
        await().until(() -> "InvalidSpec".equals(condition("Accepted").path("reason").asText()));
        assertThat(resource().at("/status/lastError").asText())
                .isEqualTo("spec.imaeg: unknown field; did you mean `image`?");
        assertThat(cluster.processes()).hasSize(1);
        assertThat(resource().at("/status/active").asBoolean()).as("what runs, runs").isTrue();
    }

    @Test
    void theListenerIsNotifiedOfWritesFailuresAndDurations() {
        List<String> heard = Collections.synchronizedList(new ArrayList<>());
        KubernetesClient client = cluster.client("c-1");
        WorkloadController controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity("c-1", "test", "default"), "default", true), List.of(ONE),
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {
                    @Override
                    public void broke(WorkloadKey key, String type) {
                        heard.add(type + " " + key);
                    }

                    @Override
                    public void wrote(WorkloadKey key, String operation) {
                        heard.add(operation + " " + key);
                    }

                    @Override
                    public void started(WorkloadKey key, Duration time) {
                        heard.add("started");
                    }

                    @Override
                    public void stopped(WorkloadKey key, Duration time) {
                        heard.add("stopped");
                    }
                });
        running.add(new Running(controller, client, 1));
        controller.lead(new Believer(1));
        await().until(() -> heard.contains("started"));
        cluster.endProcess("default", "p-pod", 1);
        await().until(() -> Collections.frequency(heard, "started") == 2);
        controller.configure(List.of());
        await().until(() -> Collections.frequency(heard, "stopped") == 2);
        assertThat(heard).containsExactly("create process default/p", "started", "process-failed process default/p",
                "stop process default/p", "stopped", "create process default/p", "started",
                "stop process default/p", "stopped");
    }

    @Test
    void aNewLeaderReportsHowManyWorkloadsNeededRepair() {
        List<Workload> wish = IntStream.range(0, 40)
                .mapToObj(i -> Workloads.process("{name: p" + i + ", image: busybox}")).toList();
        Running old = lead(1, wish);
        await().until(() -> cluster.keys("pods").size() == 40
                && old.controller.queries().reports().stream().allMatch(report -> report.status().healthy()));
        old.stop();
        person.pods().inNamespace("default").withName("p17-pod").delete();
        await().until(() -> cluster.keys("pods").size() == 39);
        KubernetesClient client = cluster.client("c-2");
        CompletableFuture<String> heard = new CompletableFuture<>();
        WorkloadController controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity("c-2", "test", "default"), "default", true), wish,
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {
                    @Override
                    public void verified(int workloads, int troubled, Duration time) {
                        heard.complete(troubled + " of " + workloads);
                    }
                });
        running.add(new Running(controller, client, 2));
        controller.lead(new Believer(2));
        assertThat(heard.orTimeout(20, TimeUnit.SECONDS).join()).isEqualTo("1 of 40");
        await().until(() -> controller.queries().reports().stream().allMatch(report -> report.status().healthy()));
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void anotherTenantsResourceIsNotTouched() {
        lead(1, List.of());
        ObjectNode resource = custom("{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        ((ObjectNode) resource.get("metadata")).putObject("labels").put(Marks.TENANT, "another");
        write(resource);
        create("q", "{\"image\":\"busybox\",\"script\":{\"commands\":[\"date\"]}}");
        await().until(() -> cluster.keys("pods").equals(List.of("pods/default/q-pod")));
        assertThat(resource().at("/status/conditions")).isEmpty();
    }

    @Test
    void twoConcurrentLeadersNeverRunTwoPodsAndTheOldOneLosesEveryRace() {
        Running old = lead(1, List.of(ONE));
        settles("1", 1);
        lead(2, List.of(TWO)); // the first one still acts, with another wish
        settles("2", 2);
        IdleControllers.reconcileAll(person, old.controller);
        assertThat(annotation(Marks.EPOCH)).isEqualTo("2");
        assertThat(cluster.processes()).hasSize(1);
        assertThat(cluster.violations()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE", "PERSISTENT"})
    void aCrashAtAnyWriteIsRepairedByTheNextLeader(WorkloadKind kind) {
        int point = 1;
        boolean reached = true;
        while (reached) {
            for (boolean afterWriting : new boolean[]{false, true}) {
                reached = liveAndDie(kind, point, afterWriting);
            }
            point++;
        }
        assertThat(point).as("points at which it died").isGreaterThan(4);
    }

    /** Start, change, remove; the controller dies at one of its writes and another one finishes. */
    private boolean liveAndDie(WorkloadKind kind, int point, boolean afterWriting) {
        String what = "died at write " + point + (afterWriting ? ", after it" : ", before it");
        CrashTestCluster own = new CrashTestCluster();
        own.dieAt(point, afterWriting);
        Running controller = lead(own, 1, wish(kind, "1"));
        boolean died = false;
        try {
            for (String version : List.of("1", "2", "")) {
                controller.controller.configure(wish(kind, version));
                Running acting = controller;
                await(what).atMost(Duration.ofSeconds(60)).until(
                        () -> (own.hasDied("c-1") && acting.epoch == 1) || settled(own, kind, version));
                if (own.hasDied("c-1") && !died) {
                    died = true;
                    controller.stop();
                    controller = lead(own, 2, wish(kind, version));
                    await(what).atMost(Duration.ofSeconds(60)).until(() -> settled(own, kind, version));
                }
            }
            assertThat(own.violations()).as(what).isEmpty();
        } finally {
            controller.stop();
            own.close();
        }
        return died;
    }

    private static List<Workload> wish(WorkloadKind kind, String version) {
        return version.isEmpty()
                ? List.of()
                : List.of(Workloads.of(kind, "{name: p, image: busybox, command: [sleep, '" + version
                        + "'], ports: [{name: a, containerPort: 1}]}"));
    }

    private static boolean settled(CrashTestCluster cluster, WorkloadKind kind, String version) {
        boolean process = kind == WorkloadKind.PROCESS;
        String resource = process ? "pods" : kind == WorkloadKind.SERVICE ? "deployments" : "statefulsets";
        boolean hasService = cluster.object("services/default/p") != null;
        if (version.isEmpty()) {
            return cluster.keys(resource).isEmpty() && !hasService
                    && cluster.processes().isEmpty();
        }
        JsonNode main = cluster.object(resource + "/default/" + (process ? "p-pod" : "p"));
        return main != null && main.at(process ? "/spec" : "/spec/template/spec").at("/containers/0/command/1").asText()
                .equals(version) && main.at("/metadata/deletionTimestamp").isMissingNode()
                && (process ? cluster.processes().size() == 1 : hasService);
    }

    /** A controller that acts. */
    private record Running(WorkloadController controller, KubernetesClient client, long epoch) {
        void stop() {
            controller.close();
            client.close();
        }
    }

    private Running lead(long epoch, List<Workload> wish) {
        Running made = lead(cluster, epoch, wish);
        running.add(made);
        return made;
    }

    private Running lead(CrashTestCluster from, long epoch, List<Workload> wish) {
        KubernetesClient client = from.client("c-" + epoch);
        WorkloadSettings settings = WorkloadSettings.of(new RenderIdentity("c-" + epoch, "test", "default"), "default",
                true);
        WorkloadController controller = WorkloadController.start(client, settings, wish,
                ControllerEnvironment.of(InstantSource.system(), time),
                new WorkloadListener() {});
        controller.lead(new Believer(epoch));
        return new Running(controller, client, epoch);
    }

    private void settles(String command, long epoch) {
        await().until(() -> {
            JsonNode pod = cluster.object("pods/default/p-pod");
            return pod != null && pod.at("/spec/containers/0/command/1").asText().equals(command)
                    && pod.at("/metadata/annotations").path(Marks.EPOCH).asText().equals(Long.toString(epoch))
                    && pod.at("/metadata/deletionTimestamp").isMissingNode();
        });
    }

    /** As with a newer CRD, which has a field that this controller does not know. */
    private void addUnknownField() {
        person.apiextensions().v1().customResourceDefinitions().withName("workloadprocesses.highlander.plexobject.io")
                .patch(PatchContext.of(PatchType.JSON), """
                        [{"op": "add", "value": {"type": "string"},
                          "path": "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/imaeg"}]""");
        cluster.edit("workloadprocesses/default/p", object -> ((ObjectNode) object.get("spec")).put("imaeg", "x"));
    }

    private void create(String spec) {
        write(custom(spec));
    }

    private void create(String name, String spec) {
        ObjectNode resource = custom(spec);
        ((ObjectNode) resource.get("metadata")).put("name", name);
        write(resource);
    }

    private void write(ObjectNode resource) {
        person.raw("/apis/highlander.plexobject.io/v1/namespaces/default/workloadprocesses", "POST", resource);
    }

    private static ObjectNode custom(String spec) {
        try {
            ObjectNode resource = new ObjectMapper().createObjectNode().put("apiVersion", "highlander.plexobject.io/v1")
                    .put("kind",
                            "WorkloadProcess");
            resource.putObject("metadata").put("name", "p");
            resource.set("spec", new ObjectMapper().readTree(spec));
            return resource;
        } catch (IOException e) {
            throw new IllegalArgumentException(spec, e);
        }
    }

    private JsonNode pod() {
        return Objects.requireNonNullElse(cluster.object("pods/default/p-pod"), new ObjectMapper().createObjectNode());
    }

    private JsonNode resource() {
        return Objects.requireNonNull(cluster.object("workloadprocesses/default/p"));
    }

    private JsonNode condition(String type) {
        for (JsonNode condition : resource().at("/status/conditions")) {
            if (condition.path("type").asText().equals(type)) {
                return condition;
            }
        }
        return new ObjectMapper().createObjectNode();
    }

    private String annotation(String name) {
        return pod().at("/metadata/annotations").path(name).asText();
    }

    private static String uid(JsonNode object) {
        return object.at("/metadata/uid").asText();
    }
}
