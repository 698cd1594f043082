package dev.highlander.workloads.sets;

import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;

/**
 * Finds the pods that keep a changed persistent set from changing.
 *
 * <p>A StatefulSet waits for a pod to become ready before it replaces any. A pod that can't start, because its image was mistyped, waits for a
 * change that waits for it; Kubernetes leaves it to people to delete it ("forced rollback" in its documentation).
 */
public final class StuckPods {
    private static final String REVISION = "controller-revision-hash";

    private StuckPods() {}

    /** Pods of an earlier revision that are not ready, whatever they are stuck on. */
    public static List<Pod> of(HasMetadata main, List<Pod> pods) {
        String revision = main instanceof StatefulSet set && set.getStatus() != null
                && Progress.of(set).orElseThrow().seen()
                        ? set.getStatus().getUpdateRevision()
                        : null;
        return revision == null
                ? List.of()
                : pods.stream().filter(pod -> {
                    PodFacts facts = new PodFacts(pod);
                    String own = facts.label(REVISION);
                    return !own.isEmpty() && !own.equals(revision) && !facts.ending() && !facts.ready();
                }).toList();
    }
}
