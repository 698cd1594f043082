package dev.highlander.workloads.base.objects;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.util.ArrayList;
import java.util.List;

/** Keeps Kubernetes from evicting a pod of a lost node, whose owner would then start the next one. A pod's tolerations can change without a restart. */
public final class LostNodeTolerations {
    private static final List<String> TAINTS = List.of("node.kubernetes.io/not-ready",
            "node.kubernetes.io/unreachable");

    private LostNodeTolerations() {}

    /** Whether a pod would be evicted, and can still be kept. */
    public static boolean areMissingIn(Pod pod) {
        return !pod.isMarkedForDeletion() && !of(pod).equals(pod.getSpec().getTolerations());
    }

    /** The pod's tolerations, with no time limit for a lost node. Kubernetes lets none be removed, and obeys the first that matches. */
    public static List<Toleration> of(Pod pod) {
        List<Toleration> tolerations = new ArrayList<>();
        for (Toleration own : pod.getSpec().getTolerations()) {
            boolean matches = own.getKey() == null || own.getKey().isEmpty() || TAINTS.contains(own.getKey());
            tolerations.add(matches ? new TolerationBuilder(own).withTolerationSeconds(null).build() : own);
        }
        for (String taint : TAINTS) {
            Toleration lasting = new Toleration("NoExecute", taint, "Exists", null, null);
            if (!tolerations.contains(lasting)) {
                tolerations.add(lasting);
            }
        }
        return tolerations;
    }
}
