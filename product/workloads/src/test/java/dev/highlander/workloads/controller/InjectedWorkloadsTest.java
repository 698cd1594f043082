package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.NodeMarkers;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.holders.Tenure;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the agent. */
class InjectedWorkloadsTest {
    private static final WorkloadKey WEB = new WorkloadKey(WorkloadKind.SERVICE, "default", "web");
    private static final long FIRST_EPOCH = 2_000_000_000;

    @Test
    void anInjectedDeploymentIsShownAndItsLostPodRemovedAfterItsNodeIsMarked() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.client.resource(injected("web", Map.of())).create();
            cluster.client.resource(injected("other", Map.of(Marks.TENANT, "another"))).create();
            cluster.lead();
            cluster.until("it runs",
                    () -> pods(cluster, "app", "web").stream().anyMatch(pod -> new PodFacts(pod).ready()));
            Pod pod = pods(cluster, "app", "web").getFirst();
            hold(cluster, pod, FIRST_EPOCH, Duration.ofSeconds(15));
            cluster.until("it is healthy",
                    () -> cluster.leader().queries().injectedReports().stream()
                            .anyMatch(report -> report.status().healthy()));

            assertThat(cluster.leader().queries().injectedReports()).singleElement().satisfies(report -> {
                assertThat(report.key()).isEqualTo(WEB);
                assertThat(report.details()).containsEntry("holder", pod.getMetadata().getName())
                        .containsEntry("guarded", true);
            });
            assertThat(cluster.leader().queries().inspect(WEB).holders().tenures()).extracting(Tenure::pod)
                    .contains(pod.getMetadata().getName());
            assertThatThrownBy(() -> cluster.leader().orders().suspend(WEB)).hasMessageContaining("kubectl or Helm");

            cluster.client.resource(new NodeBuilder().withNewMetadata().withName("other")
                    .addToLabels("kubernetes.io/os", "linux").endMetadata().withNewStatus().addNewCondition()
                    .withType("Ready").withStatus("True").endCondition().endStatus().build()).create();
            cluster.client.nodes().withName("other").accept(node -> node.getSpec().setTaints(List.of()));
            // From here the kubelet is silent, as on a lost node.
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                cluster.pass(Duration.ofSeconds(3));
                return cluster.client.resource(pod).get() == null;
            });
            assertThat(pods(cluster, InjectedMarks.LOST_NODE, "true")).singleElement()
                    .extracting(marker -> marker.getSpec().getNodeName()).isEqualTo(pod.getSpec().getNodeName());
            assertThat(pod.getMetadata().getLabels()).containsAllEntriesOf(
                    NodeMarkers.selectorOf(pods(cluster, InjectedMarks.LOST_NODE, "true").getFirst()));
            cluster.pass(Duration.ofMinutes(3));
            await().atMost(Duration.ofMinutes(1)).until(() -> pods(cluster, InjectedMarks.LOST_NODE, "true").isEmpty());
        }
    }

    @Test
    void theStandbysDeploymentCountsForItsWorkloadAndNeverStandsInForIt() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.client.resource(standbys(2)).create();
            cluster.lead();
            await().untilAsserted(() -> assertThat(cluster.leader().queries().injectedReports()).singleElement()
                    .satisfies(report -> assertThat(report.status().conditions().toString())
                            .contains("delete Deployment web-standby")));

            Deployment web = cluster.client.resource(injected("web", Map.of())).create();
            await().untilAsserted(
                    () -> assertThat(cluster.leader().queries().injectedReports()).singleElement().satisfies(report -> {
                        assertThat(report.key()).isEqualTo(WEB);
                        assertThat(report.status().replicas()).isEqualTo(3);
                        assertThat(report.details()).containsEntry("guardedContainers", List.of("main"));
                    }));

            cluster.client.resource(web).patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"replicas\": 0}}");
            await().until(
                    () -> cluster.leader().queries().injectedReports().getFirst().status().phase() == Phase.Suspended);
        }
    }

    @Test
    void aTimelineIsWrittenOnceSurvivesRestartsAndIsDeletedWithItsObject() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            Deployment web = cluster.client.resource(injected("web", Map.of())).create();
            cluster.lead();
            cluster.until("it runs",
                    () -> pods(cluster, "app", "web").stream().anyMatch(pod -> new PodFacts(pod).ready()));
            hold(cluster, pods(cluster, "app", "web").getFirst(), FIRST_EPOCH, Duration.ofHours(1));
            cluster.until("it is stored", () -> {
                cluster.pass(Duration.ofMillis(20));
                return !cluster.timelines().isEmpty();
            });
            String version = cluster.timelines().getFirst().getMetadata().getResourceVersion();
            HolderHistory.Known before = cluster.leader().queries().inspect(WEB).holders();

            cluster.stopLeader();
            cluster.pass(Duration.ofMinutes(1));
            cluster.lead();
            cluster.until("it is restored", () -> cluster.leader().queries().inspect(WEB).holders().equals(before));
            cluster.idle();
            cluster.pass(Duration.ofSeconds(2));
            cluster.idle();
            assertThat(cluster.timelines()).extracting(record -> record.getMetadata().getResourceVersion())
                    .containsExactly(version);

            cluster.stopLeader();
            cluster.client.resource(web).delete();
            cluster.until("it is collected", () -> cluster.timelines().isEmpty());
        }
    }

    @Test
    void acquiringAMissingLeaseIsAFailoverExceptForTheFirstHolder() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.client.resource(injected("web", Map.of())).create();
            cluster.lead();
            cluster.until("it runs", () -> cluster.kubelet.running("web").size() == 1);
            Pod pod = pods(cluster, "app", "web").getFirst();
            // An event is named by its object and its time, and the Deployment has one already.
            cluster.pass(Duration.ofSeconds(1));
            hold(cluster, pod, FIRST_EPOCH, Duration.ofHours(1));
            cluster.until("the leader has seen the holder", () -> cluster.leader().queries().injectedReports().stream()
                    .anyMatch(report -> report.details().containsKey("protection")));

            hold(cluster, pod, FIRST_EPOCH + 1, Duration.ofHours(1));
            cluster.until("it is reported", () -> failovers(cluster).stream()
                    .anyMatch(message -> message.contains("epoch " + (FIRST_EPOCH + 1))));
            assertThat(failovers(cluster)).hasSize(1);
        }
    }

    @Test
    void theLeaderFinishesTheRolloutsThatAddAndRemoveTheGuard() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.client.resource(plain("web")).create();
            cluster.lead();
            cluster.until("it runs", () -> cluster.kubelet.running("plain").size() == 1);
            Pod unguarded = pods(cluster, "app", "web").getFirst();

            rollOut(cluster, injected("web", Map.of()));
            rejectNextPod(cluster);
            awaitTermination(cluster, unguarded);
            cluster.until("it is guarded",
                    () -> cluster.kubelet.running("web").size() == 1 && pods(cluster, "app", "web").size() == 1);
            Pod guarded = pods(cluster, "app", "web").getFirst();

            rollOut(cluster, plain("web"));
            Pod blocked = rejectNextPod(cluster);
            awaitTermination(cluster, guarded);
            assertThat(cluster.client.resource(blocked).get()).isNotNull();
            cluster.client.resource(guarded).withGracePeriod(0).delete();
            await().atMost(Duration.ofMinutes(1)).until(() -> cluster.client.resource(blocked).get() == null);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aRollbackNeverStartsTwoUnguardedPods(int replicas) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            Service own = holderService(cluster, "web");
            Service other = holderService(cluster, "other");
            Deployment web = cluster.client.resource(injected("web", Map.of())).create();
            cluster.lead();
            cluster.until("it runs", () -> cluster.kubelet.running("web").size() == 1);
            Pod guarded = pods(cluster, "app", "web").getFirst();
            cluster.client.resource(web).patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"spec\": {\"replicas\": " + replicas + "}}");
            cluster.client.resource(web).unlock().edit(live -> new DeploymentBuilder(live).editSpec()
                    .withTemplate(plain("web").getSpec().getTemplate()).endSpec().build());

            if (replicas == 1) {
                awaitTermination(cluster, guarded);
            } else {
                for (int second = 0; second < 30; second++) {
                    cluster.pass(Duration.ofSeconds(1));
                }
                assertThat(cluster.client.resource(guarded).require().isMarkedForDeletion()).isFalse();
            }
            assertThat(cluster.client.resource(web).require().getSpec().getReplicas()).isEqualTo(replicas);
            assertThat(cluster.client.resource(own).require().getSpec().getSelector().containsKey(PodLayout.ROLE_LABEL))
                    .isEqualTo(replicas > 1);
            assertThat(cluster.client.resource(other).require()).isEqualTo(other);
        }
    }

    /** A patch, because an update would conflict with the Deployment controller's writes of the status. */
    static void rollOut(WorkloadCluster cluster, Deployment next) {
        cluster.client.resource(next).patch(PatchContext.of(PatchType.JSON),
                cluster.client.getKubernetesSerialization().asJson(List.of(
                        Map.of("op", "add", "path", "/metadata/labels", "value", next.getMetadata().getLabels()),
                        Map.of("op", "add", "path", "/spec/template", "value", next.getSpec().getTemplate()))));
    }

    private static Service holderService(WorkloadCluster cluster, String app) {
        return cluster.client.resource(new ServiceBuilder().withNewMetadata().withName(app).withNamespace("default")
                .endMetadata().withNewSpec().withSelector(Map.of("app", app, PodLayout.ROLE_LABEL, PodLayout.HOLDER))
                .addNewPort().withPort(80).endPort().endSpec().build()).create();
    }

    /** As the scheduler does for a pod that an anti-affinity excludes. */
    private static Pod rejectNextPod(WorkloadCluster cluster) {
        Pod pod = await().atMost(Duration.ofMinutes(1)).until(() -> pods(cluster, "app", "web").stream()
                .filter(each -> each.getSpec().getNodeName() == null).findFirst(), Optional::isPresent).orElseThrow();
        return cluster.client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{'status': {'conditions': [{'type': 'PodScheduled', 'status': 'False', 'reason': 'Unschedulable'}]}}"
                        .replace('\'', '"'));
    }

    private static void awaitTermination(WorkloadCluster cluster, Pod pod) {
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            cluster.pass(Duration.ofSeconds(1));
            return cluster.client.resource(pod).require().isMarkedForDeletion();
        });
    }

    private static List<String> failovers(WorkloadCluster cluster) {
        return cluster.all(Event.class).stream().filter(event -> event.getReason().equals("Failover"))
                .map(Event::getMessage).toList();
    }

    /** As an agent that has found no Lease. */
    private static void hold(WorkloadCluster cluster, Pod pod, long epoch, Duration duration) throws Exception {
        RemoteLeaseObject lease = new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default",
                "guard.deployment.web");
        String now = "2027-03-01T12:00:30.000000Z";
        // The leader creates a placeholder.
        await().atMost(Duration.ofMinutes(1)).until(() -> lease.read().isPresent());
        assertThat(lease.write(new LeaseRecord(lease.read().orElseThrow().version(), Map.of(Field.HOLDER,
                pod.getMetadata().getName(),
                Field.POD_UID, pod.getMetadata().getUid(), Field.NODE, pod.getSpec().getNodeName(), Field.CLAIM, "gate",
                Field.CAUSE, "vanished", Field.EPOCH, Long.toString(epoch), Field.DURATION_MILLIS,
                Long.toString(duration.toMillis()),
                Field.ACQUIRED, now, Field.RENEWED, now))))
                .isPresent();
    }

    private static List<Pod> pods(WorkloadCluster cluster, String label, String value) {
        return cluster.client.pods().inNamespace("default").withLabel(label, value).list().getItems();
    }

    /** No gate holds their program back here, so it has another name than the holder's. */
    static Deployment standbys(int replicas) {
        return new DeploymentBuilder(injected("web", Map.of(StandbyObject.LABEL, "true")))
                .editMetadata().withName("web-standby").endMetadata().editSpec().withReplicas(replicas).editSelector()
                .addToMatchLabels(StandbyObject.LABEL, "true").endSelector().editTemplate().editSpec()
                .editFirstContainer().withArgs("standby").endContainer().endSpec().endTemplate().endSpec().build();
    }

    static Deployment plain(String name) {
        return new DeploymentBuilder().withNewMetadata().withName(name).withNamespace("default").endMetadata()
                .withNewSpec().withNewSelector().addToMatchLabels("app", name).endSelector().withNewTemplate()
                .withNewMetadata().addToLabels("app", name).endMetadata().withNewSpec().addNewContainer()
                .withName("main").withImage(name).withArgs("plain").endContainer().endSpec().endTemplate().endSpec()
                .build();
    }

    private static Deployment injected(String name, Map<String, String> labels) {
        return injected(name, labels, Duration.ofSeconds(15));
    }

    static Deployment injected(String name, Map<String, String> labels, Duration lease) {
        Deployment deployment = new DeploymentBuilder().withNewMetadata().withName(name).withNamespace("default")
                .addToLabels(labels)
                .addToLabels(InjectedMarks.INJECTED, "true").endMetadata().withNewSpec().withNewSelector()
                .addToMatchLabels("app", name)
                .endSelector().withNewTemplate().withNewMetadata().addToLabels(labels).addToLabels("app", name)
                .addToLabels(InjectedMarks.INJECTED, "true").endMetadata().withNewSpec().addNewContainer()
                .withName("main")
                .withImage(name).withCommand(name).withArgs(name).endContainer().endSpec().endTemplate().endSpec()
                .build();
        PodSpec pod = deployment.getSpec().getTemplate().getSpec();
        GuardedPod.applyTo(pod, pod.getContainers().getFirst(),
                new GuardSettings(GuardSettings.name("deployment", name),
                        lease, false, false, "", "guard", Optional.empty()),
                Map.of());
        return deployment;
    }
}
