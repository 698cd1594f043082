package dev.highlander.controlplane.scheduler;

import static dev.highlander.controlplane.scheduler.World.cpu;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The scheduler against an API server. */
@Tag("long")
class SchedulerClusterTest {
    private static final Logger log = LoggerFactory.getLogger(SchedulerClusterTest.class);
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final SystemTime time = new SystemTime("test-time");
    private TestCluster cluster;
    private KubernetesClient client;
    private Scheduler scheduler;

    @BeforeEach
    void start() {
        cluster = TestCluster.start();
        client = cluster.client();
        scheduler = Scheduler.start(client, Scheduler.Settings.DEFAULT, time, Clock.systemUTC());
    }

    @AfterEach
    void stop() {
        scheduler.close();
        cluster.close();
        time.close();
    }

    @Test
    void podsAreBoundEvenlyAndTheEventSaysWhere() {
        node("node-a");
        node("node-b");
        for (int i = 0; i < 10; i++) {
            pod("p" + i, cpu("100m"));
        }

        await().atMost(BOUND).until(() -> bound().size() == 10);
        assertThat(bound()).extracting(pod -> pod.getSpec().getNodeName()).containsOnly("node-a", "node-b")
                .filteredOn("node-a"::equals)
                .hasSize(5);
        assertThat(bound()).allSatisfy(pod -> assertThat(scheduled(pod)).hasValueSatisfying(
                condition -> assertThat(condition.getStatus()).isEqualTo("True")));
        await().atMost(BOUND).untilAsserted(() -> assertThat(events("p0")).anySatisfy(event -> {
            assertThat(event.getReason()).isEqualTo("Scheduled");
            assertThat(event.getMessage()).matches("Successfully assigned default/p0 to node-[ab]");
            assertThat(event.getSource().getComponent()).isEqualTo("default-scheduler");
        }));
    }

    @Test
    void aPodThatFitsNowhereSaysWhyAndIsPlacedWhenANodeComes() {
        node("node-a");
        pod("big", cpu("100"));
        pod("picky", pod -> pod.editSpec().addToNodeSelector("no", "where").endSpec());

        await().atMost(BOUND).untilAsserted(() -> {
            assertThat(scheduled(get("big"))).hasValueSatisfying(condition -> {
                assertThat(condition.getStatus()).isEqualTo("False");
                assertThat(condition.getReason()).isEqualTo("Unschedulable");
                assertThat(condition.getMessage())
                        .startsWith("0/1 nodes are available: 1 Insufficient cpu. preemption: ");
            });
            assertThat(scheduled(get("picky"))).hasValueSatisfying(condition -> assertThat(condition.getMessage())
                    .startsWith(
                            "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector. preemption: "));
        });
        await().atMost(BOUND).untilAsserted(
                () -> assertThat(events("big"))
                        .anySatisfy(event -> assertThat(event.getReason()).isEqualTo("FailedScheduling")));

        client.nodes()
                .resource(new NodeBuilder(emptyNode("node-b")).editMetadata().addToLabels("no", "where").endMetadata()
                        .build())
                .create();
        ready("node-b");
        await().atMost(BOUND)
                .untilAsserted(() -> assertThat(get("picky").getSpec().getNodeName()).as("%s", get("picky").getStatus())
                        .isEqualTo("node-b"));
    }

    @Test
    void noPodIsRefusedWhileTheNodeBesideTheSchedulerIsStarting() {
        client.nodes().resource(emptyNode("node-a")).create();
        pod("first", pod -> pod.editSpec().withSchedulerName("beside").endSpec());
        try (Scheduler beside = Scheduler.startBeside("node-a", client, Scheduler.Settings.named("beside"),
                new ManualTime(), Clock.systemUTC())) {
            await().atMost(BOUND).during(Duration.ofMillis(500)).until(() -> beside.metrics().active() == 1);

            ready("node-a");

            await().atMost(BOUND).until(() -> bound().size() == 1);
            assertThat(beside.metrics().refused()).isZero();
        }
    }

    @Test
    void podsAreRefusedIfTheNodeBesideTheSchedulerDoesNotStart() {
        client.nodes().resource(emptyNode("node-a")).create();
        pod("first", pod -> pod.editSpec().withSchedulerName("beside").endSpec());
        ManualTime manual = new ManualTime();
        try (Scheduler beside = Scheduler.startBeside("node-a", client, Scheduler.Settings.named("beside"), manual,
                Clock.systemUTC())) {
            manual.advance(Scheduler.NODE_TIMEOUT);

            await().atMost(BOUND).until(() -> beside.metrics().refused() > 0);
        }
    }

    @Test
    void aGatedPodWaitsForItsGateAndAForeignOneForItsScheduler() {
        node("node-a");
        pod("gated", pod -> pod.editSpec().addNewSchedulingGate("x.io/g").endSpec());
        pod("foreign", pod -> pod.editSpec().withSchedulerName("mine").endSpec());
        pod("plain", _ -> {});

        await().atMost(BOUND).until(() -> get("plain").getSpec().getNodeName() != null);
        assertThat(get("gated").getSpec().getNodeName()).isNull();
        client.pods().inNamespace("default").withName("gated")
                .edit(pod -> new PodBuilder(pod).editSpec().withSchedulingGates(List.of())
                        .endSpec().build());
        await().atMost(BOUND).until(() -> get("gated").getSpec().getNodeName() != null);
        assertThat(get("foreign").getSpec().getNodeName()).isNull();
    }

    @Test
    void preemptsLowerPriorityPodWithReasonAndBindsPreemptor() {
        node("node-a");
        client.scheduling().v1().priorityClasses().resource(new PriorityClassBuilder().withNewMetadata().withName("vip")
                .endMetadata().withValue(1000).build()).create();
        pod("low", cpu("3").andThen(pod -> pod.editMetadata().addToFinalizers("test.io/hold").endMetadata()));
        await().atMost(BOUND).until(() -> get("low").getSpec().getNodeName() != null);
        pod("vip", cpu("2").andThen(pod -> pod.editSpec().withPriorityClassName("vip").endSpec()));

        await().atMost(BOUND).untilAsserted(() -> {
            assertThat(get("low").getMetadata().getDeletionTimestamp()).isNotNull();
            assertThat(get("low").getStatus().getConditions()).anySatisfy(condition -> {
                assertThat(condition.getType()).isEqualTo("DisruptionTarget");
                assertThat(condition.getStatus()).isEqualTo("True");
                assertThat(condition.getReason()).isEqualTo("PreemptionByScheduler");
                assertThat(condition.getMessage())
                        .isEqualTo("default-scheduler: preempting to accommodate a higher priority pod");
            });
            assertThat(get("vip").getStatus().getNominatedNodeName()).isEqualTo("node-a");
            assertThat(events("low")).anySatisfy(event -> {
                assertThat(event.getReason()).isEqualTo("Preempted");
                assertThat(event.getType()).isEqualTo("Normal");
                assertThat(event.getMessage())
                        .isEqualTo("Preempted by pod " + get("vip").getMetadata().getUid() + " on node node-a");
            });
        });
        assertThat(get("vip").getSpec().getNodeName()).isNull();
        client.pods().inNamespace("default").withName("low").edit(
                pod -> new PodBuilder(pod).editMetadata().withFinalizers(List.of()).endMetadata().build());
        client.pods().inNamespace("default").withName("low").withGracePeriod(0).delete();
        await().atMost(BOUND).until(() -> "node-a".equals(get("vip").getSpec().getNodeName()));
    }

    @Test
    void annotatesWaitingClaimWithNodeAndBindsPodAfterClaim() {
        node("node-a");
        client.storage().v1().storageClasses().resource(new StorageClassBuilder().withNewMetadata().withName("made")
                .endMetadata().withProvisioner("test.io/p").withVolumeBindingMode("WaitForFirstConsumer").build())
                .create();
        client.persistentVolumeClaims().inNamespace("default").resource(new PersistentVolumeClaimBuilder()
                .withNewMetadata().withName("data").endMetadata().withNewSpec().withStorageClassName("made")
                .withAccessModes("ReadWriteOnce").withNewResources().addToRequests("storage", new Quantity("1Gi"))
                .endResources().endSpec().build()).create();
        pod("p", pod -> pod.editSpec().addNewVolume().withName("data").withNewPersistentVolumeClaim("data", false)
                .endVolume().endSpec());
        var claim = client.persistentVolumeClaims().inNamespace("default").withName("data");
        await().atMost(BOUND).until(() -> claim.require().getMetadata().getAnnotations() != null
                && "node-a".equals(claim.require().getMetadata().getAnnotations()
                        .get("volume.kubernetes.io/selected-node")));
        assertThat(get("p").getSpec().getNodeName()).isNull();

        // Act as the provisioner and the binder.
        client.persistentVolumes().resource(new PersistentVolumeBuilder().withNewMetadata().withName("v").endMetadata()
                .withNewSpec().withStorageClassName("made").withAccessModes("ReadWriteOnce")
                .addToCapacity("storage", new Quantity("1Gi")).withNewHostPath("/tmp/none", "").endSpec().build())
                .create();
        claim.edit(found -> new PersistentVolumeClaimBuilder(found).editMetadata()
                .addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata().editSpec()
                .withVolumeName("v").endSpec().build());
        await().atMost(BOUND).until(() -> "node-a".equals(get("p").getSpec().getNodeName()));
    }

    @Test
    void schedulersOfOneNameBindNoPodTwiceAndOnesOfOtherNamesWorkBeside() {
        for (int i = 0; i < 5; i++) {
            node("node-" + i);
        }
        try (Scheduler standby = Scheduler.start(client, Scheduler.Settings.DEFAULT, time, Clock.systemUTC());
                Scheduler mine = Scheduler.start(client, Scheduler.Settings.named("mine", "yours"), time,
                        Clock.systemUTC())) {
            for (int i = 0; i < 60; i++) {
                String name = List.of("default-scheduler", "mine", "yours").get(i % 3);
                pod("p" + i, pod -> pod.editSpec().withSchedulerName(name).endSpec());
            }
            // One scheduler stops midway and another continues.
            scheduler.close();
            await().atMost(BOUND).until(() -> bound().size() == 60);
            assertThat(mine.metrics().placed()).isEqualTo(40);
            assertThat(mine.metrics().failedBindings()).isZero();
            await().atMost(BOUND).until(() -> standby.metrics().active() + standby.metrics().backingOff() == 0);
        }
        assertThat(client.v1().events().inNamespace("default").list().getItems())
                .filteredOn(event -> event.getReason().equals("Scheduled"))
                .allSatisfy(event -> assertThat(event.getCount()).isEqualTo(1))
                .extracting(event -> event.getInvolvedObject().getName()).doesNotHaveDuplicates();
    }

    @Test
    void aThousandPodsOnAHundredNodesAreBoundWithoutOverfillingAny() throws Exception {
        for (int i = 0; i < 100; i++) {
            node("node-" + i);
        }
        long begin = System.nanoTime();
        Semaphore creators = new Semaphore(16);
        for (int i = 0; i < 1000; i++) {
            String name = "p" + i;
            creators.acquire();
            Thread.ofVirtual().start(() -> {
                try {
                    pod(name, cpu("390m"));
                } finally {
                    creators.release();
                }
            });
        }
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20))
                .until(() -> scheduler.metrics().placed() >= 1000);
        await().atMost(BOUND).until(() -> bound().size() == 1000);
        log.info("1,000 pods created and bound in {} ms, {}", (System.nanoTime() - begin) / 1_000_000,
                scheduler.metrics());
        Map<String, Long> perNode = bound().stream().collect(
                Collectors.groupingBy(pod -> pod.getSpec().getNodeName(), Collectors.counting()));
        assertThat(perNode).hasSize(100);
        assertThat(perNode.values()).containsOnly(10L);
        assertThat(scheduler.metrics().failedBindings()).isZero();
    }

    private void node(String name) {
        client.nodes().resource(emptyNode(name)).create();
        ready(name);
    }

    private static Node emptyNode(String name) {
        return new NodeBuilder().withNewMetadata().withName(name).addToLabels("kubernetes.io/hostname", name)
                .endMetadata().build();
    }

    private void ready(String name) {
        // A new node is tainted until it is ready, and no node controller runs here to remove the taint.
        client.nodes().withName(name)
                .edit(node -> new NodeBuilder(node).editSpec().withTaints(List.of()).endSpec().build());
        client.nodes().withName(name).editStatus(node -> new NodeBuilder(node).withNewStatus()
                .addToAllocatable(
                        Map.of("cpu", new Quantity("4"), "memory", new Quantity("8Gi"), "pods", new Quantity("110")))
                .addToCapacity(
                        Map.of("cpu", new Quantity("4"), "memory", new Quantity("8Gi"), "pods", new Quantity("110")))
                .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus().build());
    }

    private void pod(String name, Consumer<PodBuilder> change) {
        PodBuilder pod = new PodBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
                .withNewSpec()
                .withAutomountServiceAccountToken(false).addNewContainer().withName("main").withImage("i:1")
                .endContainer().endSpec();
        change.accept(pod);
        client.pods().inNamespace("default").resource(pod.build()).create();
    }

    private Pod get(String name) {
        return client.pods().inNamespace("default").withName(name).require();
    }

    private List<Pod> bound() {
        return client.pods().inNamespace("default").list().getItems().stream()
                .filter(pod -> pod.getSpec().getNodeName() != null).toList();
    }

    private List<Event> events(String pod) {
        return client.v1().events().inNamespace("default").list().getItems().stream()
                .filter(event -> pod.equals(event.getInvolvedObject().getName())).toList();
    }

    private static Optional<PodCondition> scheduled(Pod pod) {
        return pod.getStatus().getConditions().stream().filter(condition -> "PodScheduled".equals(condition.getType()))
                .findFirst();
    }
}
