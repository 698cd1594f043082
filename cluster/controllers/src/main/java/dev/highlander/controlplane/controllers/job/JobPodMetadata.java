package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;

/** Kubernetes' finalizer, labels and annotations on a Job's pods. */
final class JobPodMetadata {
    /** The finalizer that keeps a pod until its Job has counted it. */
    static final String TRACKING = "batch.kubernetes.io/job-tracking";
    /** The completion index, as annotation and label. */
    static final String INDEX = "batch.kubernetes.io/job-completion-index";
    /** The annotation with the number of earlier failures of the same index. */
    static final String FAILURES = "batch.kubernetes.io/job-index-failure-count";
    /** The annotation with the number of earlier failures of the same index that the pod failure policy ignored. */
    static final String IGNORED_FAILURES = "batch.kubernetes.io/job-index-ignored-failure-count";
    /** The sentinel for a missing or invalid number. */
    static final int NONE = -1;

    private JobPodMetadata() {}

    /** Whether the pod has the tracking finalizer. */
    static boolean tracked(Pod pod) {
        return requireNonNullElse(pod.getMetadata().getFinalizers(), List.<String>of()).contains(TRACKING);
    }

    /** The number in an annotation; {@link #NONE} when there is no valid one. */
    static int number(Pod pod, String annotation) {
        String text = requireNonNullElse(pod.getMetadata().getAnnotations(), Map.<String, String>of()).get(annotation);
        try {
            return text == null ? NONE : Math.max(NONE, Integer.parseInt(text));
        } catch (NumberFormatException _) {
            return NONE;
        }
    }

    /** How many pods of the same index had failed when this one was made. */
    static int failuresBefore(Pod pod) {
        return Math.max(0, number(pod, FAILURES));
    }

    /** How many pods of the same index had failed without being counted when this one was made. */
    static int ignoredBefore(Pod pod) {
        return Math.max(0, number(pod, IGNORED_FAILURES));
    }
}
