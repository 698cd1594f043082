package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A workload whose spec this version refuses. Adding {@code replicas: 0} stands for the upgrade, because it changes no fingerprint. */
@Timeout(180)
@Tag("integration")
class RefusedWorkloadsTest {
    private static final String REFUSED = "replicas: 0";

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    RefusedWorkloadsTest() throws InterruptedException {}

    @Test
    void aProcessKeepsItsProgramButGetsNoOtherAndOneThatHasEndedIsLeftAlone() {
        cluster.configure(process("worker", ""), process("done", ""), process("failed", "maxRestarts: 0"));
        cluster.lead();
        Pod worker = running("worker");
        cluster.kubelet.exit(running("done"), 0);
        cluster.kubelet.exit(running("failed"), 1);
        awaitPhase("done", Phase.Completed);
        awaitPhase("failed", Phase.Failed);

        cluster.stopLeader();
        cluster.configure(process("worker", REFUSED), process("done", REFUSED),
                process("failed", "maxRestarts: 0, " + REFUSED), process("new", REFUSED));
        cluster.lead();
        awaitPhase("worker", Phase.Refused);
        awaitPhase("done", Phase.Completed);
        awaitPhase("failed", Phase.Failed);
        assertThat(cluster.status("worker").healthy()).isFalse();
        assertThat(cluster.status("worker").lastError()).contains("replicas: found `0`");
        assertThat(running("worker").getMetadata().getUid()).isEqualTo(worker.getMetadata().getUid());

        cluster.kubelet.exit(running("worker"), 1);
        cluster.idle();
        assertThat(List.of("worker", "done", "failed")).allMatch(name -> cluster.kubelet.started(name).size() == 1);
        assertThat(cluster.kubelet.started("new")).isEmpty();

        cluster.configure(process("worker", "suspend: true, " + REFUSED));
        awaitPhase("worker", Phase.Suspended);
    }

    @Test
    void aJobFinishesItsRunAndStartsNoOtherUntilItIsCorrected() {
        cluster.configure(job(""));
        cluster.lead();
        awaitPhase("job", Phase.Scheduled);
        cluster.pass(Duration.ofMinutes(1));
        Pod run = running("job");

        cluster.configure(job(REFUSED));
        awaitPhase("job", Phase.Refused);
        cluster.pass(Duration.ofMinutes(1));
        cluster.idle();
        assertThat(running("job").getMetadata().getUid()).isEqualTo(run.getMetadata().getUid());
        cluster.kubelet.exit(running("job"), 0);
        cluster.until("the run is recorded",
                () -> cluster.all(CronJob.class).getFirst().getStatus().getLastSuccessfulTime() != null);
        cluster.idle();
        assertThat(cluster.kubelet.started("job")).hasSize(1);
        assertThatThrownBy(
                () -> cluster.leader().orders().run(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "job")))
                .hasMessageContaining("replicas: found `0`");

        cluster.configure(job(""));
        cluster.until("the due time runs", () -> cluster.kubelet.started("job").size() == 2);
    }

    @Test
    void amongSeveralServersAHostProgramMustSayWhereItRuns() {
        cluster.standby().options().severalServers(true);
        cluster.apply(WorkloadKind.PROCESS, "anywhere", "command: [run], args: [a]");
        cluster.apply(WorkloadKind.PROCESS, "placed", "command: [run], args: [b], server: node");
        cluster.lead();
        cluster.until("only one has a pod",
                () -> cluster.reason("anywhere").equals("NoServerChosen") && cluster.all(Pod.class).size() == 1);

        cluster.leader().options().severalServers(false);
        cluster.until("both have a pod", () -> cluster.all(Pod.class).size() == 2);
    }

    @Test
    void strictFalseTakesEffectAlthoughItChangesNoFingerprint() {
        configureScripts("");
        cluster.lead();
        cluster.until("both have checks", () -> countPipefails() == 2);

        configureScripts("strict: false");
        cluster.until("neither has", () -> countPipefails() == 0 && cluster.all(Pod.class).size() == 1);
    }

    private void configureScripts(String strict) {
        String script = "image: app, script: {commands: ['a | b'], " + strict + "}}";
        cluster.configure(Workloads.process("{name: p, " + script),
                Workloads.of(WorkloadKind.CRON_JOB, "{name: c, schedule: '@yearly', " + script));
    }

    private long countPipefails() {
        return List.of(cluster.all(Pod.class), cluster.all(CronJob.class)).stream()
                .filter(objects -> objects.toString().contains("set -o pipefail")).count();
    }

    private static Workload process(String name, String fields) {
        return Workloads.process("{name: %s, image: app, args: [%s], %s}".formatted(name, name, fields));
    }

    private static Workload job(String fields) {
        return Workloads.of(WorkloadKind.CRON_JOB,
                "{name: job, image: app, args: [job], schedule: '* * * * *', concurrencyPolicy: Replace, " + fields
                        + "}");
    }

    private Pod running(String program) {
        cluster.until(program + " runs", () -> cluster.kubelet.running(program).size() == 1);
        return cluster.kubelet.running(program).getFirst();
    }

    private void awaitPhase(String name, Phase phase) {
        cluster.until(name + " is " + phase, () -> cluster.status(name).phase() == phase);
    }
}
