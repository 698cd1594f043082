package dev.highlander.workloads.pipeline.plan;

import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps an upgrade of the controller from restarting pods. A Deployment or StatefulSet that an earlier version or the Go controller wrote gets the
 * {@code Safeguards} only when its pods are replaced anyway.
 */
public final class TemplateUpgrade {
    private static final String DEFERRED = "-plain";

    private TemplateUpgrade() {}

    /**
     * The objects to write, the main one first.
     *
     * @param present the main object as it is
     * @param current the workload's objects with safeguards
     * @param plain renders them without
     */
    public static List<Rendered> choose(HasMetadata present, List<Pod> pods, List<Rendered> current,
            Supplier<List<Rendered>> plain) {
        if (present instanceof CronJob || PodTemplates.hasSafeguards(present) || isBeingReplaced(present, pods)
                || PodTemplates.of(current.getFirst().object()).filter(pod -> GuardedPod.isGuarded(pod.getSpec()))
                        .isPresent()) {
            return current;
        }
        List<Rendered> objects = plain.get();
        Rendered main = objects.getFirst();
        MarkedObject marked = new MarkedObject(present);
        String template = new MarkedObject(current.getFirst().object()).annotation(Marks.TEMPLATE) + DEFERRED;
        boolean unchanged = marked.annotation(Marks.FINGERPRINT).isEmpty()
                ? ObjectComparison.samePods(present, main.object())
                : marked.annotation(Marks.FINGERPRINT).equals(main.fingerprint())
                        || marked.annotation(Marks.TEMPLATE).equals(template);
        PodTemplates.annotate(main.object().getMetadata(), Marks.TEMPLATE, template);
        return unchanged ? objects : current;
    }

    /** Whether {@link #choose} has left the safeguards out of an object. */
    public static boolean isDeferred(HasMetadata wanted) {
        return new MarkedObject(wanted).annotation(Marks.TEMPLATE).endsWith(DEFERRED);
    }

    /** With a grace period of 0 the old pod is gone at once, and only its successor shows that it was replaced. */
    private static boolean isBeingReplaced(HasMetadata present, List<Pod> pods) {
        return Progress.of(present).filter(progress -> progress.wanted() == 0).isPresent()
                || (!pods.isEmpty() && pods.stream().allMatch(pod -> pod.isMarkedForDeletion() || !hasStarted(pod)));
    }

    private static boolean hasStarted(Pod pod) {
        return !new PodFacts(pod).phase().equals("Pending") || Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getInitContainerStatuses().stream())
                .anyMatch(status -> status.getState() != null && status.getState().getWaiting() == null);
    }
}
