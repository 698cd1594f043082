package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.failover.Trial.Subject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The unguarded baseline: a Deployment and a StatefulSet with one replica and default settings, on a separate node. */
final class PlainWorkloads {
    private static final String NODE = "node-3";
    private static final List<Subject> SUBJECTS = List.of(Subject.DEPLOYMENT, Subject.STATEFUL_SET);
    private static final int DELETIONS = 5;
    private static final Duration AFTERMATH = Duration.ofSeconds(5);

    private final Testbed testbed;
    private final ClusterView cluster;
    private final Witness witness;
    private final List<HasMetadata> objects = new ArrayList<>();
    private Duration cutAt = Duration.ZERO;
    private Undo reconnect = Undo.NOTHING;

    PlainWorkloads(Testbed testbed, ClusterView cluster, Witness witness) {
        this.testbed = testbed;
        this.cluster = cluster;
        this.witness = witness;
    }

    /**
     * Starts both workloads, and deletes their pods one at a time on an idle cluster, to measure Kubernetes' fastest
     * replacement.
     */
    List<Trial> replacePods(String image) throws ElectionException, InterruptedException {
        GuardedWorkloads.NODES.forEach(node -> cluster.cordon(node, true));
        cluster.cordon(NODE, false);
        List<Trial> trials = new ArrayList<>();
        for (Subject subject : SUBJECTS) {
            String name = name(subject);
            objects.addAll(cluster.create("""
                    apiVersion: apps/v1
                    kind: %s
                    metadata: {name: %s}
                    spec: {%s selector: {matchLabels: {witness: %s}}, template: %s}
                    """.formatted(subject == Subject.DEPLOYMENT ? "Deployment" : "StatefulSet", name,
                    subject == Subject.DEPLOYMENT ? "" : "serviceName: none,", name, witness.template(name, image))));
            awaitStart(name, Duration.ZERO);
            for (int i = 0; i < DELETIONS; i++) {
                Duration at = witness.now();
                cluster.client().resource(cluster.podsOf(name).getFirst()).delete();
                awaitStart(name, at);
                trials.add(witness.trial(subject, Trial.POD_DELETED, name, Expected.EITHER, at, _ -> Optional.empty()));
            }
        }
        cluster.cordon(NODE, true);
        GuardedWorkloads.NODES.forEach(node -> cluster.cordon(node, false));
        return trials;
    }

    void cutOff() throws IOException, InterruptedException {
        cutAt = witness.now();
        reconnect = testbed.cutOff(NODE, cluster.uidsOn(NODE));
    }

    /** Waits until Kubernetes has replaced the Deployment's pod, and removes both workloads. */
    List<Trial> awaitReplacement() throws IOException, ElectionException, InterruptedException {
        witness.await("Kubernetes to replace the plain Deployment's pod",
                () -> witness.startedAfter(name(Subject.DEPLOYMENT), cutAt));
        witness.pause(AFTERMATH);
        List<Trial> trials = SUBJECTS.stream().map(subject -> witness.trial(subject, Fault.NODE_CUT_OFF.id(),
                name(subject), Expected.EITHER, cutAt, _ -> Optional.empty())).toList();
        objects.forEach(object -> cluster.client().resource(object).delete());
        reconnect.run();
        witness.await("the plain workloads to be deleted",
                () -> SUBJECTS.stream().allMatch(subject -> cluster.podsOf(name(subject)).isEmpty()));
        return trials;
    }

    private void awaitStart(String name, Duration after) throws ElectionException, InterruptedException {
        witness.await("a pod of the plain " + name, () -> witness.startedAfter(name, after)
                && cluster.podsOf(name).size() == 1
                && "Running".equals(cluster.podsOf(name).getFirst().getStatus().getPhase()));
    }

    private static String name(Subject subject) {
        return subject == Subject.DEPLOYMENT ? "deployment" : "statefulset";
    }
}
