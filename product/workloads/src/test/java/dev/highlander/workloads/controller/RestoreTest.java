package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadCronJob;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.OrderRefusedException;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores with a running controller, and deletions that leave things behind. Closing the cluster checks that no program ran twice at once. */
@Timeout(180)
@Tag("integration")
class RestoreTest {
    private static final String GUARDED = "image: app, command: [run], args: [p], guard: {leaseDuration: 1h}";

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    RestoreTest() throws InterruptedException {}

    @ParameterizedTest(name = "record first: {0}, epochs +{1}")
    @CsvSource({"true, 0", "false, 100"})
    void aCompletedProcessDoesNotRunAgain(boolean recordFirst, long epochOffset) {
        Backup backup = completeAndDelete();

        backup.only(recordFirst ? WorkloadRecord.class : WorkloadProcess.class).restore(epochOffset);
        cluster.idle();
        cluster.until("it waits", () -> cluster.reason("p").equals(recordFirst ? "" : "Restoring"));
        backup.only(recordFirst ? WorkloadProcess.class : WorkloadRecord.class).restore(epochOffset);

        assertStaysCompleted();
    }

    @Test
    void aTimeThatHasRunAfterTheBackupDoesNotRunAgain() {
        cluster.apply(WorkloadKind.CRON_JOB, "p", "image: app, args: [p], schedule: '1,30 * * * *'");
        cluster.lead();
        cluster.until("it is scheduled", () -> !cluster.status("p").nextScheduleTime().isEmpty());
        Backup backup = Backup.of(cluster, WorkloadKind.CRON_JOB, "p");
        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it runs", () -> cluster.kubelet.running("p").size() == 1);
        cluster.kubelet.exit(cluster.kubelet.running("p").getFirst(), 0);
        cluster.delete(WorkloadKind.CRON_JOB, "p");

        backup.only(WorkloadRecord.class).restore(0);
        backup.only(WorkloadCronJob.class).restore(0);
        cluster.until("its CronJob is back", () -> !cluster.all(CronJob.class).isEmpty());
        cluster.pass(Duration.ofSeconds(5));
        cluster.idle();

        assertThat(cluster.kubelet.started("p")).hasSize(1);
        assertThat(cluster.all(Job.class)).isEmpty();
        cluster.pass(Duration.ofMinutes(29));
        cluster.until("the next time runs", () -> cluster.kubelet.started("p").size() == 2);
    }

    @Test
    void aJobOfTheFileRepeatsNoTimeFromItsRestoredRecord() {
        Workload job = Workloads.of(WorkloadKind.CRON_JOB,
                "{name: p, image: app, args: [p], schedule: '1,30 * * * *'}");
        cluster.configure(job);
        cluster.lead();
        cluster.until("it is scheduled", () -> !cluster.history("cronjob").schedule().cursor().isEmpty());
        cluster.idle();
        Backup backup = Backup.of(cluster, WorkloadKind.CRON_JOB, "p").only(WorkloadRecord.class);
        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it runs", () -> cluster.kubelet.running("p").size() == 1);
        cluster.kubelet.exit(cluster.kubelet.running("p").getFirst(), 0);
        cluster.configure();
        cluster.until("it is gone", () -> cluster.all(CronJob.class).isEmpty() && cluster.all(Job.class).isEmpty());
        cluster.stopLeader();
        cluster.client.resources(WorkloadRecord.class).inNamespace("default").delete();

        backup.restore(0);
        cluster.configure(job);
        cluster.lead();
        cluster.until("its CronJob is back", () -> !cluster.all(CronJob.class).isEmpty());
        cluster.pass(Duration.ofSeconds(5));
        cluster.idle();

        assertThat(cluster.all(Job.class)).isEmpty();
        assertThat(cluster.history("cronjob").schedule().missed()).endsWith("T12:01:00Z");
        cluster.pass(Duration.ofMinutes(29));
        cluster.until("the next time runs", () -> cluster.kubelet.started("p").size() == 2);
    }

    @Test
    void aRecordThatArrivesDuringAReconciliationIsNotOverwritten() {
        Backup backup = completeAndDelete();
        cluster.beforeNextWrite.add(() -> {
            backup.only(WorkloadRecord.class).restore(0);
            await().atMost(Duration.ofMinutes(1)).until(() -> !cluster.leader().clusterMoves().runRecords().isEmpty());
        });

        backup.only(WorkloadProcess.class).restore(100);

        assertStaysCompleted();
    }

    @Test
    void aResourceFromAnotherClusterRunsWithoutAnElectionOnceNoRecordComes() {
        start(WorkloadKind.PROCESS, "image: app, args: [p]");
        Backup backup = Backup.of(cluster, WorkloadKind.PROCESS, "p").only(WorkloadProcess.class);
        cluster.delete(WorkloadKind.PROCESS, "p");

        backup.restore(100);
        cluster.until("it says what it waits for", () -> cluster.reason("p").equals("Restoring"));
        cluster.pass(Duration.ofSeconds(15));

        cluster.until("it runs", () -> cluster.status("p").healthy());
        assertThat(cluster.reelectIfFenced()).isFalse();
    }

    @Test
    void aRestoredPodWaitsForItsResourceAndIsAdopted() {
        start(WorkloadKind.PROCESS, "image: app, args: [p]");
        Backup backup = Backup.of(cluster, WorkloadKind.PROCESS, "p");
        cluster.delete(WorkloadKind.PROCESS, "p");
        cluster.idle();

        backup.only(Pod.class).restore(100);
        cluster.until("the election continues above the pod's epoch", cluster::reelectIfFenced);
        cluster.idle();
        backup.only(WorkloadProcess.class).restore(100);

        cluster.until("it is adopted", () -> cluster.status("p").healthy()
                && !cluster.all(Pod.class).getFirst().getMetadata().getOwnerReferences().isEmpty());
        assertThat(cluster.kubelet.started("p")).as("the original and the restored pod").hasSize(2);
    }

    @Test
    void aGuardsEpochRisesOverALostAndARestoredLease() throws IOException {
        LeaseObject lease = new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default",
                "guard.process.p");
        startGuarded();
        Backup backup = Backup.of(cluster, WorkloadKind.PROCESS, "p");
        LeaseRecord saved = lease.read().orElseThrow();
        assertThat(saved.epoch()).isEqualTo(WorkloadCluster.START.getEpochSecond());
        assertThat(saved.isFree()).isTrue();
        cluster.delete(WorkloadKind.PROCESS, "p");

        // The Lease stays as the backup has it, and an hour of hand-overs is lost.
        cluster.pass(Duration.ofHours(1));
        backup.only(WorkloadProcess.class).restore(0);
        cluster.until("it runs", () -> {
            cluster.pass(Duration.ofSeconds(5));
            return cluster.kubelet.running("p").size() == 1;
        });

        assertThat(lease.read().orElseThrow().epoch()).isGreaterThanOrEqualTo(saved.epoch() + 3600);
        assertThat(lease.read().orElseThrow().isFree()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE"})
    void anOrphanedPodRunsOnAndIsAdoptedByTheNextResource(WorkloadKind kind) {
        String spec = "image: app, args: [p]" + (kind == WorkloadKind.SERVICE ? ", replicas: 1" : "");
        start(kind, spec);
        var resource = cluster.client.resources(CustomResources.type(kind)).inNamespace("default").withName("p");

        resource.withPropagationPolicy(DeletionPropagation.ORPHAN).delete();
        cluster.until("the resource is gone", () -> resource.get() == null);
        cluster.stopLeader();
        cluster.lead();
        cluster.idle();
        assertThat(cluster.kubelet.running("p")).hasSize(1);

        cluster.apply(kind, "p", spec);
        Class<? extends HasMetadata> main = kind == WorkloadKind.SERVICE ? Deployment.class : Pod.class;
        cluster.until("it is adopted",
                () -> !cluster.all(main).getFirst().getMetadata().getOwnerReferences().isEmpty());
        cluster.delete(kind, "p");
        assertThat(cluster.kubelet.started("p")).hasSize(1);
        assertThat(cluster.kubelet.running("p")).isEmpty();
    }

    @Test
    void aRefusedWorkloadLeavesTheRightsAndTheCronJobOfItsNameAlone() {
        cluster.client.resource(new CronJobBuilder().withNewMetadata().withName("p").withNamespace("default")
                .endMetadata().withNewSpec()
                .withSchedule("0 0 1 1 *").withNewJobTemplate().withNewSpec().withNewTemplate().withNewSpec()
                .withRestartPolicy("Never").addNewContainer()
                .withName("main").withImage("theirs").endContainer().endSpec().endTemplate().endSpec().endJobTemplate()
                .endSpec().build()).create();
        Role role = cluster.client.resource(new RoleBuilder().withNewMetadata().withName("guard.cronjob.p")
                .withNamespace("default").endMetadata().build()).create();
        cluster.lead();

        cluster.apply(WorkloadKind.CRON_JOB, "p", GUARDED + ", schedule: '0 0 1 1 *'");
        cluster.until("it is refused", () -> cluster.reason("p").equals("NameClash"));
        assertThatThrownBy(() -> cluster.leader().orders().run(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "p")))
                .isInstanceOf(OrderRefusedException.class).hasMessageContaining("was not made by Highlander");
        cluster.delete(WorkloadKind.CRON_JOB, "p");

        assertThat(cluster.client.resource(role).get()).isEqualTo(role);
        assertThat(cluster.all(Lease.class)).noneMatch(lease -> lease.getMetadata().getName().startsWith("guard."));
    }

    /** Returns the backup of a completed process, which the cluster and its new leader no longer know. */
    private Backup completeAndDelete() {
        cluster.kubelet.exit(start(WorkloadKind.PROCESS, "image: app, args: [p]"), 0);
        cluster.until("it is recorded",
                () -> cluster.status("p").phase() == Phase.Completed && !cluster.all(WorkloadRecord.class).isEmpty());
        Backup backup = Backup.of(cluster, WorkloadKind.PROCESS, "p");
        cluster.delete(WorkloadKind.PROCESS, "p");
        cluster.stopLeader();
        cluster.lead();
        return backup;
    }

    private void assertStaysCompleted() {
        cluster.until("it is completed", () -> !cluster.reelectIfFenced()
                && cluster.all(WorkloadProcess.class).stream().flatMap(p -> Stream.ofNullable(p.getStatus()))
                        .anyMatch(status -> status.phase() == Phase.Completed));
        cluster.pass(Duration.ofHours(1));
        cluster.idle();
        assertThat(cluster.kubelet.started("p")).hasSize(1);
    }

    private Pod start(WorkloadKind kind, String spec) {
        cluster.apply(kind, "p", spec);
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("p").healthy() && cluster.kubelet.running("p").size() == 1);
        return cluster.kubelet.running("p").getFirst();
    }

    private void startGuarded() {
        cluster.apply(WorkloadKind.PROCESS, "p", GUARDED);
        cluster.lead();
        cluster.until("its pod runs", () -> cluster.kubelet.running("p").size() == 1);
    }
}
