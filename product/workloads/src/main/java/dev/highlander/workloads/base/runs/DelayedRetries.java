package dev.highlander.workloads.base.runs;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.RunLimits;
import dev.highlander.resources.internal.Retries;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a run with a {@code retryDelay}. Kubernetes has no such pause, so each attempt is a Job with
 * {@code backoffLimit: 0}, whose annotations carry the limits of the whole run.
 *
 * @param deadlineSeconds counts from the run's first admission; 0 if there is no deadline
 */
public record DelayedRetries(long delaySeconds, long backoffLimit, long deadlineSeconds) {
    public static final String ANNOTATION = "highlander.plexobject.io/retries";

    private static final Pattern FORMAT = Pattern
            .compile("delaySeconds=([0-9]{1,15}),backoffLimit=([0-9]{1,15}),deadlineSeconds=([0-9]{1,15})");

    /** A part of a second counts as a whole one. */
    static DelayedRetries of(Duration delay, RunLimits limits) {
        return new DelayedRetries(Math.ceilDiv(delay.toMillis(), 1000),
                limits.backoffLimit().orElse(Retries.DEFAULT_BACKOFF_LIMIT), limits.activeDeadlineSeconds().orElse(0L));
    }

    /** Null for a Job that Kubernetes retries itself. */
    public static @Nullable DelayedRetries of(Job job) {
        Map<String, String> annotations = requireNonNullElse(job.getMetadata().getAnnotations(), Map.of());
        Matcher fields = FORMAT.matcher(annotations.getOrDefault(ANNOTATION, ""));
        if (!fields.matches()) {
            return null;
        }
        return new DelayedRetries(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)));
    }

    /** Turns a Job, or a Job template, into one attempt of such a run. */
    public void applyTo(ObjectMeta metadata, JobSpec spec) {
        metadata.getAnnotations().put(ANNOTATION, "delaySeconds=" + delaySeconds + ",backoffLimit=" + backoffLimit
                + ",deadlineSeconds=" + deadlineSeconds);
        spec.setBackoffLimit(0);
        spec.setActiveDeadlineSeconds(deadlineSeconds == 0 ? null : deadlineSeconds);
    }
}
