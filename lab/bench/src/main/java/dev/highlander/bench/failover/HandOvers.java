package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.History.Instance;
import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.failover.Trial.Subject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares planned handovers by alternately deleting the pod of an unguarded StatefulSet and that of a holder with a
 * standby. The program starts and stops instantly.
 */
record HandOvers(ClusterView cluster, Witness witness) {
    private static final String PLAIN = "handover-plain";
    private static final int DELETIONS = 10;
    /** Lets the previous pod finish starting, so that it does not compete for CPU with the next handover. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    List<Trial> run(GuardedWorkloads guarded, String image)
            throws IOException, ElectionException, InterruptedException {
        HasMetadata set = cluster.create("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s}
                spec: {serviceName: none, selector: {matchLabels: {witness: %1$s}}, template: %2$s}
                """.formatted(PLAIN, witness.template(PLAIN, image))).getFirst();
        GuardedWorkloads.Workload workload = guarded.all().getFirst();
        List<Trial> trials = new ArrayList<>();
        for (int i = 0; i < DELETIONS; i++) {
            guarded.awaitRecovery();
            witness.await("the StatefulSet's pod", () -> plainPod().isPresent());
            trials.add(delete(Subject.STATEFUL_SET, PLAIN, plainPod().orElseThrow()));
            trials.add(delete(Subject.STANDBY, workload.name(), guarded.holder(workload)));
        }
        guarded.awaitRecovery();
        cluster.client().resource(set).delete();
        return trials;
    }

    private Optional<Pod> plainPod() {
        Optional<String> uid = witness.running(PLAIN).map(Instance::pod);
        return cluster.podsOf(PLAIN).stream().filter(pod -> uid.equals(Optional.of(pod.getMetadata().getUid()))
                && "Running".equals(pod.getStatus().getPhase())).findFirst();
    }

    private Trial delete(Subject subject, String program, Pod pod) throws ElectionException, InterruptedException {
        witness.pause(SETTLE);
        Duration at = witness.now();
        cluster.client().resource(pod).delete();
        witness.await("a successor of " + program, () -> witness.startedAfter(program, at));
        return witness.trial(subject, Trial.HAND_OVER, program, Expected.RESTARTS, at, _ -> Optional.empty());
    }
}
