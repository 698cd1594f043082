package dev.highlander.workloads.base.runs;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.CatchUpPolicy;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.RunLimits;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.JobTemplateSpec;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings that decide a cron job's runs. They travel in its CronJob, so that runs go on while the workload's spec
 * is invalid or unknown to the leader. A new setting needs a line in {@link #write} and in {@link #of}.
 * Settings that a run keeps to its end go into the Job template instead, which every Job copies.
 *
 * @param group the {@code concurrencyGroup}; empty if there is none
 * @param delay by how much {@code jitter} delays each scheduled run
 * @param catchesUpAll whether {@code catchUpPolicy} is {@code All}
 */
public record RunPolicy(ConcurrencyPolicy concurrency, String group, Duration delay, boolean catchesUpAll,
        @Nullable Long startingDeadlineSeconds, int successfulJobsLimit, int failedJobsLimit) {
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}");

    /** Adds the settings to a freshly rendered CronJob. An unset one adds nothing, so fingerprints survive upgrades. */
    public static void write(WorkloadKey key, CronJobSpec spec, CronJob cron) {
        RunLimits limits = spec.limits();
        cron.getSpec().setConcurrencyPolicy(spec.concurrencyPolicy().name());
        cron.getSpec().setStartingDeadlineSeconds(limits.startingDeadlineSeconds().orElse(null));
        cron.getSpec().setSuccessfulJobsHistoryLimit(limits.successfulJobsHistoryLimit().orElse(null));
        cron.getSpec().setFailedJobsHistoryLimit(limits.failedJobsHistoryLimit().orElse(null));

        ObjectMeta metadata = cron.getMetadata();
        if (spec.concurrencyGroup().isPresent()) {
            metadata.getLabels().put(Marks.GROUP, spec.concurrencyGroup().get());
        }
        if (spec.catchUpPolicy().orElse(null) == CatchUpPolicy.All) {
            metadata.getAnnotations().put(Marks.CATCH_UP, CatchUpPolicy.All.name());
        }
        if (spec.jitter().isPresent()) {
            metadata.getAnnotations().put(Marks.DELAY, Long.toString(spec.delay(key).toSeconds()));
        }

        JobTemplateSpec job = cron.getSpec().getJobTemplate();
        job.getSpec().setActiveDeadlineSeconds(limits.activeDeadlineSeconds().orElse(null));
        job.getSpec().setBackoffLimit(limits.backoffLimit().orElse(null));
        RunParameters.declare(job, spec.parameters());
        if (spec.retryDelay().isPresent()) {
            DelayedRetries.of(spec.retryDelay().get(), limits).applyTo(job.getMetadata(), job.getSpec());
        }
    }

    /** Reads the settings, with Kubernetes' defaults. */
    public static RunPolicy of(CronJob cron) {
        Map<String, String> labels = requireNonNullElse(cron.getMetadata().getLabels(), Map.of());
        Map<String, String> annotations = requireNonNullElse(cron.getMetadata().getAnnotations(), Map.of());
        String delay = annotations.get(Marks.DELAY);
        return new RunPolicy(
                ConcurrencyPolicy.valueOf(requireNonNullElse(cron.getSpec().getConcurrencyPolicy(), "Allow")),
                labels.getOrDefault(Marks.GROUP, ""),
                Duration.ofSeconds(delay != null && SECONDS.matcher(delay).matches() ? Long.parseLong(delay) : 0),
                CatchUpPolicy.All.name().equals(annotations.get(Marks.CATCH_UP)),
                cron.getSpec().getStartingDeadlineSeconds(),
                requireNonNullElse(cron.getSpec().getSuccessfulJobsHistoryLimit(), 3),
                requireNonNullElse(cron.getSpec().getFailedJobsHistoryLimit(), 1));
    }

    /** Whether the leader starts this CronJob's Jobs. Kubernetes does until the leader has taken it over. */
    public static boolean isScheduledByLeader(CronJob cron) {
        return !new MarkedObject(cron).annotation(Marks.SUSPENDED).isEmpty();
    }

    /** Whether the workload is suspended. */
    public static boolean isSuspended(CronJob cron) {
        return isScheduledByLeader(cron)
                ? new MarkedObject(cron).annotation(Marks.SUSPENDED).equals("true")
                : Boolean.TRUE.equals(cron.getSpec().getSuspend());
    }

    /** Whether several runs may be active at once. */
    public boolean allowsOverlap() {
        return concurrency == ConcurrencyPolicy.Allow;
    }

    /** Whether a due run ends the active one. */
    public boolean replacesActiveRun() {
        return concurrency == ConcurrencyPolicy.Replace;
    }
}
