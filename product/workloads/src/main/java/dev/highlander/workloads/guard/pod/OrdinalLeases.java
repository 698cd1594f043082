package dev.highlander.workloads.guard.pod;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Optional;

/** The Leases of a StatefulSet whose ordinals are guarded each by itself. */
public final class OrdinalLeases {
    /** Ordinals are below this. */
    public static final int MOST = 1000;
    private static final int STEP = 10;

    private OrdinalLeases() {}

    /** Whether a guarded pod or template has a Lease for each ordinal. */
    public static boolean areUsedBy(PodSpec pod) {
        return !lease(pod, 0).equals(lease(pod, 1));
    }

    /** The Lease of one ordinal of a template; empty without a guard. */
    public static Optional<String> lease(PodSpec template, int ordinal) {
        return GuardedPod
                .lease(new Pod("v1", "Pod", new ObjectMetaBuilder().withName("pod-" + ordinal).build(), template,
                        null));
    }

    /** One more than the highest ordinal among a StatefulSet's pods. */
    public static int usedBy(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName().replaceFirst(".*-", ""))
                .filter(ordinal -> ordinal.matches("[0-9]{1,3}")).mapToInt(Integer::parseInt).max().orElse(-1) + 1;
    }

    /** For how many ordinals a Role names the Leases. RBAC has no patterns, so it names some more than are in use, for a set that is scaled. */
    public static int withReserve(int ordinals) {
        return (ordinals / STEP + 1) * STEP;
    }
}
