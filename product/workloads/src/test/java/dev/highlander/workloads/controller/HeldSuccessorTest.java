package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.resources.config.RegistryConfig;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A guarded pod with a disk loses its node, "node". The test plays the agent, the driver, and a scheduler that never tries a pod twice. */
@Tag("integration")
class HeldSuccessorTest {
    private static final Duration LEASE = Duration.ofHours(1);
    private static final String LISTED = "lun.example.com";
    private static final String SPEC = "image: db, command: [run], args: [db], guard: {leaseDuration: 1h}, template: {spec:"
            + " {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}], containers: [{name: main}]}}, ";

    enum Shape {
        PROCESS, SERVICE, PERSISTENT, CRON_JOB, INJECTED_DEPLOYMENT, INJECTED_STATEFUL_SET, INJECTED_JOB
    }

    @AutoClose
    private final WorkloadCluster cluster;
    private CsiVolume disk = new CsiVolume(LISTED, "d1");

    HeldSuccessorTest() throws InterruptedException {
        cluster = new WorkloadCluster();
        cluster.guard = new GuardConfig(false, List.of(LISTED), List.of(), RegistryConfig.NONE, true);
    }

    @ParameterizedTest
    @EnumSource
    void noSuccessorIsScheduledWhileTheDetachHangsOrFailsAlsoUnderANewLeader(Shape shape) throws IOException {
        loseNode(start(shape));
        until("the move begins", () -> !isInUse());
        cluster.client.raw(attachment(), "DELETE", Map.of());
        assertHeldFor(Duration.ofMinutes(1));
        assertThat(blocked()).startsWith("DetachPending").contains("reports no error");

        patchAttachment("/status", "{'status': {'detachError': {'message': 'the array is busy'}}}");
        cluster.stopLeader();
        cluster.lead();
        assertHeldFor(Duration.ofMinutes(10));
        assertThat(blocked()).startsWith("DetachPending").contains("the array is busy");

        patchAttachment("", "{'metadata': {'finalizers': null}}");
        awaitSuccessor();
        assertThat(cluster.all(Job.class)).as("only the lost pod counts as a failure")
                .allMatch(job -> job.getStatus().getFailed() == null || job.getStatus().getFailed() <= 1);
    }

    @ParameterizedTest
    @CsvSource({"PROCESS, taint", "PROCESS, deletion", "INJECTED_STATEFUL_SET, taint",
        "INJECTED_STATEFUL_SET, deletion"})
    void theTaintOutOfServiceOrTheDeletionOfTheNodeEndsTheWait(Shape shape, String how) throws IOException {
        loseNode(start(shape));
        until("the move begins", () -> !isInUse());
        assertHeldFor(Duration.ofSeconds(5));
        if (how.equals("taint")) {
            taintOutOfService();
        } else {
            cluster.client.nodes().withName("node").delete();
        }
        awaitSuccessor();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "INJECTED_STATEFUL_SET"})
    void aNodeThatReturnsEndsTheWaitOnlyWhenItHasReportedTheUnmount(Shape shape) throws IOException {
        loseNode(start(shape));
        until("the move begins", () -> !isInUse());
        cluster.pass(Duration.ofMinutes(1));

        // The entry that is missing is still the leader's own edit.
        beat();
        reportNode("True", false);
        assertHeldFor(Duration.ofSeconds(5));
        reportNode("True", true);
        for (int i = 0; i < 4; i++) {
            beat();
            assertHeldFor(Duration.ofSeconds(6));
        }
        beat();
        reportNode("True", false);
        cluster.pass(Duration.ofSeconds(3));
        until("the successor is scheduled", this::hasSuccessor);
    }

    @Test
    void aRunThatIsHeldBackShowsAsAFailover() throws IOException {
        loseNode(start(Shape.INJECTED_JOB));
        until("the move begins", () -> !isInUse());
        until("the report has the phase", () -> cluster.leader().queries().injectedReports().stream()
                .anyMatch(report -> "VolumeMoving".equals(report.details().get("failoverPhase"))));
    }

    @Test
    void underAFullQuotaTheDiskOfAListedDriverWaitsAndTheStatusSaysWhy() throws IOException {
        Pod lost = start(Shape.INJECTED_STATEFUL_SET);
        cluster.limit("pods", 1);
        loseNode(lost);
        until("the status says why", () -> blocked().startsWith("HoldFailed"));
        assertThat(blocked()).contains("claim data", LISTED, "exceeded quota", "out-of-service");
        assertHeldFor(Duration.ofMinutes(1));
        assertThat(pods()).extracting(pod -> pod.getMetadata().getUid()).containsExactly(lost.getMetadata().getUid());
        assertThat(isInUse()).isTrue();

        taintOutOfService();
        awaitSuccessor();
    }

    @Test
    void underAFullQuotaTheDiskOfADriverThatRefusesASecondNodeMovesWithoutAHold() throws IOException {
        disk = new CsiVolume("ebs.csi.aws.com", "vol-1");
        Pod lost = start(Shape.INJECTED_STATEFUL_SET);
        cluster.limit("pods", 1);
        loseNode(lost);
        awaitSuccessor();
        until("the move begins", () -> !isInUse());
    }

    @ParameterizedTest
    @CsvSource({LISTED + ", system-cluster-critical", "ebs.csi.aws.com,"})
    void aHoldThatAloneProtectsTheDiskIsCriticalSoThatAFullKubeletAdmitsIt(String driver, String priorityClass)
            throws IOException {
        disk = new CsiVolume(driver, "vol-1");
        loseNode(start(Shape.INJECTED_STATEFUL_SET));
        until("the move begins", () -> !isInUse());
        assertThat(holds()).extracting(hold -> hold.getSpec().getPriorityClassName()).containsExactly(priorityClass);
    }

    @Test
    void aGateNeedsNoRoomInAQuota() throws IOException {
        Pod lost = start(Shape.PROCESS);
        cluster.limit("pods", 1);
        loseNode(lost);
        until("the move begins", () -> !isInUse());
        assertHeldFor(Duration.ofMinutes(1));
    }

    @Test
    void aHoldOutlastsItsEvictionAlsoWithoutALeaderAndEndsWithItsNode() throws IOException {
        loseNode(start(Shape.INJECTED_STATEFUL_SET));
        until("the move begins", () -> !isInUse());
        cluster.stopLeader();
        Pod evicted = holds().getFirst();
        assertThat(evicted.getMetadata().getOwnerReferences()).isEmpty();
        assertThat(evicted.getSpec().getTolerations())
                .containsExactly(new Toleration(null, null, "Exists", null, null));

        assertThat(cluster.client.pods().resource(evicted).evict()).isTrue();
        assertThat(holds()).singleElement().matches(Pod::isMarkedForDeletion);
        cluster.lead();
        until("it is replaced", () -> holds().stream().noneMatch(Pod::isMarkedForDeletion));
        assertHeldFor(Duration.ofSeconds(10));
        assertThat(holds()).hasSize(1);

        cluster.client.nodes().withName("node").delete();
        awaitSuccessor();
    }

    @Test
    void aHoldIsPlacedWhileTheLostPodStaysAndHoldsWhenSomebodyElseDeletesIt() throws IOException {
        Pod lost = start(Shape.INJECTED_DEPLOYMENT);
        cluster.pass(Duration.ofSeconds(1));
        RemoteLeaseObject _ = GuardedPods.hold(cluster.client, lost, LEASE);
        beat();
        cluster.idle();
        cluster.pass(LEASE.dividedBy(2));
        until("the missed heartbeat places a hold", () -> !holds().isEmpty());
        assertThat(pods()).extracting(pod -> pod.getMetadata().getUid()).containsExactly(lost.getMetadata().getUid());

        cluster.client.resource(lost).withGracePeriod(0).delete();

        until("the successor waits", () -> pods().stream().anyMatch(NodeFit::isUnschedulable));
        assertHeldFor(Duration.ofSeconds(10));
    }

    @Test
    void theLostPodOfADeploymentWithAnUnfencedVolumeToleratesItsNodeForEver() throws IOException {
        disk = new CsiVolume("unlisted.example.com", "d1");
        Pod lost = start(Shape.INJECTED_DEPLOYMENT);
        assertThat(lost.getSpec().getTolerations()).anyMatch(toleration -> toleration.getTolerationSeconds() != null);
        loseNode(lost);
        cluster.client.resource(lost).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                json("{'status': {'conditions': [{'type': 'Ready', 'status': 'False'}]}}"));

        until("it has no time limit", () -> pods().getFirst().getSpec().getTolerations().stream()
                .allMatch(toleration -> toleration.getTolerationSeconds() == null));

        assertThat(pods()).extracting(pod -> pod.getMetadata().getUid()).containsExactly(lost.getMetadata().getUid());
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, unlisted.example.com", "CRON_JOB, unlisted.example.com", "SERVICE, " + LISTED})
    void theSuccessorOfADrainedPodWaitsAlsoBeforeTheLossIsNoticed(Shape shape, String driver) throws IOException {
        disk = new CsiVolume(driver, "d1");
        Pod lost = start(shape);
        cluster.pass(Duration.ofSeconds(1));
        RemoteLeaseObject _ = GuardedPods.hold(cluster.client, lost, LEASE);
        beat();
        cluster.idle();
        cluster.kubelet.silent(true);

        assertThat(cluster.client.pods().resource(lost).evict()).isTrue();
        until("its owner has created the next pod", () -> pods().size() == 2);
        assertHeldFor(Duration.ofMinutes(10));

        cluster.client.nodes().withName("node").delete();
        cluster.client.resource(lost).withGracePeriod(0).delete();
        awaitSuccessor();
    }

    @Test
    void aHoldThatItsKubeletHasRejectedIsPlacedAgainAndReleasesNoPod() throws IOException {
        loseNode(start(Shape.INJECTED_STATEFUL_SET));
        until("the successor waits", () -> !isInUse() && pods().stream().anyMatch(NodeFit::isUnschedulable));
        String waiting = pods().getFirst().getMetadata().getUid();
        Pod rejected = holds().getFirst();

        cluster.client.resource(rejected).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                json("{'status': {'phase': 'Failed', 'reason': 'NodeShutdown'}}"));

        until("it is back", () -> holds().stream()
                .anyMatch(hold -> !hold.getMetadata().getUid().equals(rejected.getMetadata().getUid())));
        assertHeldFor(Duration.ofSeconds(10));
        assertThat(pods()).extracting(pod -> pod.getMetadata().getUid()).containsExactly(waiting);
    }

    @Test
    void aHoldOutlastsItsWorkloadUntilTheDetach() throws IOException {
        loseNode(start(Shape.INJECTED_STATEFUL_SET));
        until("the move begins", () -> !isInUse());
        cluster.client.apps().statefulSets().inNamespace("default").withName("db").delete();
        until("the workload is gone", () -> pods().isEmpty() && cluster.leader().queries().injectedReports().isEmpty());
        assertHeldFor(Duration.ofSeconds(10));
        assertThat(holds()).hasSize(1);

        cluster.client.raw(attachment(), "DELETE", Map.of());
        patchAttachment("", "{'metadata': {'finalizers': null}}");
        until("the detach ends the hold", () -> holds().isEmpty());
    }

    /** Returns the pod, which runs on "node". */
    private Pod start(Shape shape) {
        create("{apiVersion: v1, kind: PersistentVolume, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce],"
                + " capacity: {storage: 1Gi}, csi: {driver: %s, volumeHandle: %s}}}".formatted(disk.driver(),
                        disk.handle()));
        create("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: default}, spec:"
                + " {volumeName: data, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        create("{apiVersion: v1, kind: Node, metadata: {name: next}, status: {conditions: [{type: Ready, status: 'True'}]}}");
        cluster.client.raw(VolumeAttachment.PATH, "POST", Map.of("apiVersion", "storage.k8s.io/v1", "kind",
                "VolumeAttachment", "metadata",
                Map.of("name", disk.attachmentName("node"), "finalizers", List.of("example.com/attacher")), "spec",
                Map.of("attacher", disk.driver(), "nodeName", "node", "source",
                        Map.of("persistentVolumeName", "data"))));
        patchNode("", "{'metadata': {'labels': {'kubernetes.io/os': 'linux'}}}");
        reportNode("True", true);
        switch (shape) {
            case PROCESS, SERVICE, PERSISTENT -> cluster.apply(WorkloadKind.valueOf(shape.name()), "db",
                    SPEC + (shape == Shape.PROCESS ? "" : "replicas: 1"));
            case CRON_JOB -> cluster.apply(WorkloadKind.CRON_JOB, "db", SPEC + "schedule: '1 12 * * *', timeZone: UTC");
            case INJECTED_DEPLOYMENT, INJECTED_STATEFUL_SET, INJECTED_JOB -> inject(shape);
        }
        cluster.lead();
        cluster.until("a cron job has its schedule",
                () -> shape != Shape.CRON_JOB || !cluster.history("cronjob").schedule().cursor().isEmpty());
        cluster.pass(Duration.ofSeconds(31));
        cluster.until("it runs", () -> !cluster.kubelet.running("db").isEmpty());
        return pods().getFirst();
    }

    private void inject(Shape shape) {
        Deployment plain = InjectedWorkloadsTest.injected("db", Map.of(), LEASE);
        PodTemplateSpec template = new PodTemplateSpecBuilder(plain.getSpec().getTemplate()).editSpec().addNewVolume()
                .withName("data").withNewPersistentVolumeClaim("data", null).endVolume().endSpec().build();
        if (shape == Shape.INJECTED_DEPLOYMENT) {
            cluster.client.resource(new DeploymentBuilder(plain).editSpec().withTemplate(template).endSpec().build())
                    .create();
        } else if (shape == Shape.INJECTED_STATEFUL_SET) {
            GuardTemplate.setVariable(template.getSpec(), Variable.GUARD_LEASE, "guard.statefulset.db");
            cluster.client.resource(new StatefulSetBuilder().withMetadata(plain.getMetadata()).withNewSpec()
                    .withServiceName("db").withSelector(plain.getSpec().getSelector()).withTemplate(template).endSpec()
                    .build()).create();
        } else {
            GuardTemplate.setVariable(template.getSpec(), Variable.GUARD_LEASE, "guard.cronjob.db");
            template.getSpec().setRestartPolicy("Never");
            Job job = new JobBuilder().withMetadata(plain.getMetadata()).withNewSpec().withBackoffLimit(1)
                    .withTemplate(template).endSpec().build();
            cluster.client.resource(new CronJobBuilder().withMetadata(plain.getMetadata()).withNewSpec()
                    .withSchedule("0 0 29 2 *").withNewJobTemplate().withSpec(job.getSpec()).endJobTemplate().endSpec()
                    .build()).create();
            cluster.client.resource(job).create();
        }
    }

    private void loseNode(Pod pod) throws IOException {
        cluster.pass(Duration.ofSeconds(1));
        RemoteLeaseObject lease = GuardedPods.hold(cluster.client, pod, LEASE);
        reportNode("Unknown", true);
        cluster.pass(Duration.ofSeconds(3));
        LeaseRecord expired = lease.read().orElseThrow().expired(cluster.clock.instant());
        assertThat(lease.write(expired)).isPresent();
    }

    private void assertHeldFor(Duration span) {
        for (int half = 0; half < 2; half++) {
            cluster.pass(span.dividedBy(2));
            await().pollInterval(Duration.ofMillis(50)).during(Duration.ofMillis(300)).atMost(Duration.ofMinutes(1))
                    .untilAsserted(this::schedule);
            assertThat(hasSuccessor()).as("a successor is scheduled").isFalse();
        }
    }

    private void awaitSuccessor() {
        until("the successor is scheduled", this::hasSuccessor);
        assertThat(holds()).isEmpty();
    }

    /** The clock moves too, for the caches and a Job's back-off. */
    private void until(String what, BooleanSupplier condition) {
        await(what).pollInterval(Duration.ofMillis(50)).atMost(Duration.ofSeconds(60)).until(() -> {
            cluster.pass(Duration.ofMillis(500));
            schedule();
            return condition.getAsBoolean();
        });
    }

    /** The holds are read after the pods, as the real scheduler sees them in one watch. */
    private void schedule() {
        for (Pod pod : pods()) {
            if (FakeScheduler.isBound(pod) || !pod.getSpec().getSchedulingGates().isEmpty()
                    || NodeFit.isUnschedulable(pod)) {
                continue;
            }
            boolean held = holds().stream().map(hold -> hold.getSpec().getAffinity().getPodAntiAffinity()
                    .getRequiredDuringSchedulingIgnoredDuringExecution().getFirst())
                    .anyMatch(term -> term.getTopologyKey().equals("kubernetes.io/os")
                            && FakeScheduler.matches(term.getLabelSelector(), pod.getMetadata().getLabels()));
            String name = pod.getMetadata().getName();
            try {
                if (held) {
                    cluster.client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                            json(
                                    "{'status': {'conditions': [{'type': 'PodScheduled', 'status': 'False', 'reason': 'Unschedulable'}]}}"));
                } else {
                    cluster.client.raw("/api/v1/namespaces/default/pods/" + name + "/binding", "POST",
                            Map.of("apiVersion", "v1", "kind", "Binding", "metadata", Map.of("name", name), "target",
                                    Map.of("kind", "Node", "name", "next")));
                }
            } catch (KubernetesClientException e) {
                assertThat(e.getCode()).as("the pod was replaced meanwhile").isIn(404, 409);
            }
        }
    }

    private boolean hasSuccessor() {
        return pods().stream().anyMatch(pod -> "next".equals(pod.getSpec().getNodeName()));
    }

    private List<Pod> pods() {
        return cluster.all(Pod.class).stream().filter(pod -> GuardedPod.isGuarded(pod.getSpec())).toList();
    }

    private List<Pod> holds() {
        return cluster.client.pods().inNamespace("default").withLabel(InjectedMarks.LOST_NODE, "hold").list()
                .getItems();
    }

    private String blocked() {
        Optional<WorkloadStatus> injected = cluster.leader().queries().injectedReports().stream()
                .map(WorkloadReport::status)
                .findFirst();
        return injected.orElse(cluster.status("db")).condition(Condition.FAILOVER_BLOCKED)
                .map(condition -> condition.reason() + ": " + condition.message()).orElse("");
    }

    private boolean isInUse() {
        return !cluster.client.nodes().withName("node").require().getStatus().getVolumesInUse().isEmpty();
    }

    private void reportNode(String ready, boolean inUse) {
        patchNode("/status", "{'status': {'conditions': [{'type': 'Ready', 'status': '%s'}], 'volumesInUse': [%s]}}"
                .formatted(ready, inUse ? "'" + disk.uniqueName() + "'" : ""));
    }

    private void taintOutOfService() {
        patchNode("", "{'spec': {'taints': [{'key': 'node.kubernetes.io/out-of-service', 'effect': 'NoExecute'}]}}");
    }

    private void beat() {
        cluster.client.resource(new LeaseBuilder().withNewMetadata().withName("node").withNamespace("kube-node-lease")
                .endMetadata().withNewSpec().withLeaseDurationSeconds(40)
                .withRenewTime(cluster.clock.instant().atZone(ZoneOffset.UTC)).endSpec().build()).serverSideApply();
    }

    private HasMetadata create(String yaml) {
        return cluster.client.resource("---\n" + yaml).create();
    }

    private String attachment() {
        return VolumeAttachment.path(disk, "node");
    }

    private void patchAttachment(String subresource, String patch) {
        byte[] _ = new ApiRequests(cluster.client).patch(attachment() + subresource, json(patch));
    }

    private void patchNode(String subresource, String patch) {
        byte[] _ = new ApiRequests(cluster.client).patch("/api/v1/nodes/node" + subresource, json(patch));
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }
}
