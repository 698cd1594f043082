package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.controller.AppliedWorkloads.Verdict;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which pods a controller would let a node start, when it comes up with other files than those that created the pods. */
@Timeout(180)
@Tag("integration")
class AppliedWorkloadsTest {
    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    AppliedWorkloadsTest() throws InterruptedException {}

    @ParameterizedTest
    @EnumSource
    void aPodIsCurrentOnlyWhileItsWorkloadIsUnchanged(WorkloadKind kind) {
        Workload first = workload(kind, "image: v1");
        String uid = runAndStopLeader(first).getMetadata().getUid();
        WorkloadController standby = cluster.standby();
        cluster.until("nothing has changed",
                () -> standby.queries().applied().check(first.key()).equals(new Verdict(Set.of(uid), true)));

        for (String fields : List.of("image: v2", "image: v1, workingDir: /srv", "image: v1, suspend: true")) {
            cluster.configure(workload(kind, fields));
            assertThat(standby.queries().applied().check(first.key())).as(fields)
                    .isEqualTo(new Verdict(Set.of(), false));
        }
        cluster.configure();
        assertThat(standby.queries().applied().check(first.key())).as("removed, where only a run goes on")
                .isEqualTo(new Verdict(kind == WorkloadKind.CRON_JOB ? Set.of(uid) : Set.of(), false));
        standby.options().pruneFileWorkloads(false);
        assertThat(standby.queries().applied().check(first.key())).as("unlisted")
                .isEqualTo(new Verdict(Set.of(uid), true));
    }

    /** An upgrade from 0.10.0 adds the checks too. A process gets them only with its next pod. */
    @ParameterizedTest
    @CsvSource({"PROCESS, true", "SERVICE, true", "SERVICE, false", "PERSISTENT, true", "PERSISTENT, false"})
    void aPodIsOutdatedIfOnlyTheChecksOfItsScriptChange(WorkloadKind kind, boolean checked) {
        Workload first = withScript(kind, checked);
        String uid = runAndStopLeader(first).getMetadata().getUid();
        WorkloadController standby = cluster.standby();
        cluster.until("nothing has changed", () -> standby.queries().applied().check(first.key()).complete());

        cluster.configure(withScript(kind, !checked));
        assertThat(standby.queries().applied().check(first.key())).isEqualTo(new Verdict(Set.of(), false));

        cluster.lead();
        cluster.until("a new pod may start", () -> {
            Verdict verdict = cluster.leader().queries().applied().check(first.key());
            return verdict.complete() && !verdict.currentPods().isEmpty() && !verdict.currentPods().contains(uid);
        });
    }

    /** Their controllers could create the old pod again. */
    @ParameterizedTest
    @EnumSource(names = {"SERVICE", "PERSISTENT", "CRON_JOB"})
    void anOldPodStaysOutdatedAfterItsObjectIsUpdated(WorkloadKind kind) {
        Workload first = workload(kind, "image: v1");
        runAndStopLeader(first);
        cluster.kubelet.silent(true);
        cluster.configure(workload(kind, "image: v1, workingDir: /srv"));
        cluster.lead();
        cluster.idle();
        Verdict verdict = cluster.leader().queries().applied().check(first.key());
        assertThat(verdict.complete()).isFalse();
        assertThat(verdict.currentPods()).containsExactlyInAnyOrderElementsOf(cluster.all(Pod.class).stream()
                .filter(pod -> pod.getSpec().getContainers().getFirst().getWorkingDir() != null)
                .map(pod -> pod.getMetadata().getUid()).toList());

        cluster.kubelet.silent(false);
        if (kind == WorkloadKind.CRON_JOB) {
            cluster.kubelet.exit(cluster.kubelet.running("w").getFirst(), 0);
        }
        cluster.until("it is applied", () -> cluster.leader().queries().applied().check(first.key()).complete());
    }

    /** Until the StatefulSet's controller has seen the update, its status still names the old pod's revision as the wanted one. */
    @Test
    void anOldPodIsOutdatedBeforeKubernetesHasSeenTheUpdate() {
        Workload first = workload(WorkloadKind.PERSISTENT, "image: v1");
        runAndStopLeader(first);
        cluster.failing = request -> request.method().equals("POST")
                && request.rawPath().endsWith("/controllerrevisions");
        cluster.configure(workload(WorkloadKind.PERSISTENT, "image: v1, workingDir: /srv"));
        cluster.lead();
        cluster.idle();

        StatefulSet set = cluster.all(StatefulSet.class).getFirst();
        assertThat(set.getSpec().getTemplate().getSpec().getContainers().getFirst().getWorkingDir()).isEqualTo("/srv");
        assertThat(set.getStatus().getObservedGeneration()).isLessThan(set.getMetadata().getGeneration());
        assertThat(cluster.leader().queries().applied().check(first.key())).isEqualTo(new Verdict(Set.of(), false));
    }

    /** Under the strategy Recreate, a Deployment keeps the old revision's number until the old pods are gone. */
    @Test
    void anOldPodIsOutdatedBeforeItsReplicaSetHasDeletedIt() {
        Workload first = workload(WorkloadKind.SERVICE, "image: v1");
        runAndStopLeader(first);
        cluster.failing = request -> request.method().equals("DELETE") && request.rawPath().contains("/pods/");
        cluster.configure(workload(WorkloadKind.SERVICE, "image: v1, workingDir: /srv"));
        cluster.lead();
        cluster.idle();
        cluster.until("Kubernetes has seen the update", () -> {
            Deployment deployment = cluster.all(Deployment.class).getFirst();
            return deployment.getSpec().getTemplate().getSpec().getContainers().getFirst().getWorkingDir() != null
                    && deployment.getMetadata().getGeneration().equals(deployment.getStatus().getObservedGeneration());
        });
        cluster.idle();

        assertThat(cluster.all(Pod.class)).singleElement().matches(pod -> !pod.isMarkedForDeletion());
        assertThat(cluster.leader().queries().applied().check(first.key())).isEqualTo(new Verdict(Set.of(), false));
    }

    /** The clock does not move, so the Job stays in its back-off. */
    @Test
    void anOldJobWithoutAPodKeepsItsWorkloadIncompleteBecauseItWillRetry() {
        Workload first = workload(WorkloadKind.CRON_JOB, "image: v1");
        cluster.kubelet.exit(runAndStopLeader(first), 1);
        cluster.configure(workload(WorkloadKind.CRON_JOB, "image: v2"));
        cluster.lead();
        cluster.idle();

        assertThat(cluster.all(Pod.class)).allMatch(pod -> pod.getStatus().getPhase().equals("Failed"));
        assertThat(cluster.leader().queries().applied().check(first.key()).complete()).isFalse();
    }

    private Pod runAndStopLeader(Workload workload) {
        cluster.configure(workload);
        cluster.lead();
        cluster.idle();
        cluster.pass(Duration.ofMinutes(1));
        cluster.until("it runs", () -> runningPods().size() == 1);
        cluster.stopLeader();
        return runningPods().getFirst();
    }

    private List<Pod> runningPods() {
        return cluster.all(Pod.class).stream().filter(pod -> "Running".equals(pod.getStatus().getPhase())).toList();
    }

    private static Workload withScript(WorkloadKind kind, boolean checked) {
        String strict = checked ? "" : ", strict: false";
        return Workloads.of(kind, "{name: w, image: v1, script: {commands: ['cd /srv && w', w]" + strict + "}}");
    }

    private static Workload workload(WorkloadKind kind, String fields) {
        String schedule = kind == WorkloadKind.CRON_JOB ? "schedule: '1 12 * * *', timeZone: UTC, " : "";
        return Workloads.of(kind, "{name: w, args: [w], " + schedule + fields + "}");
    }
}
