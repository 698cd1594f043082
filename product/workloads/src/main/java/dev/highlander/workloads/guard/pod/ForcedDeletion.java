package dev.highlander.workloads.guard.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/** What a guarded pod shows of a policy that would keep the leader from removing it from a lost node. Pure. */
public final class ForcedDeletion {
    /** The API server's rejection of a dry run. It is on the pod, because only the leader's account shows it, and the CLI has to know. */
    public static final String ANNOTATION = "highlander.plexobject.io/force-delete-denied";
    public static final String REMEDY = "exempt Highlander's controller from that policy";

    private ForcedDeletion() {}

    /** Why the pod would stay on a lost node; empty if no rejection is known. */
    public static Optional<String> obstacle(Pod pod) {
        String rejection = pod.getMetadata().getAnnotations().get(ANNOTATION);
        return rejection == null
                ? Optional.empty()
                : Optional.of("the controller may not force-delete its pod, as it must after the loss of a node: "
                        + rejection);
    }

    public static List<String> warnings(List<Pod> pods) {
        return pods.stream().flatMap(pod -> obstacle(pod).stream()).sorted().limit(1)
                .map(obstacle -> obstacle + "; " + REMEDY).toList();
    }
}
