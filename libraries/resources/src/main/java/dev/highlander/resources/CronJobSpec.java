package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Inline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The spec of a cron job.
 *
 * @param schedule a cron expression
 * @param concurrencyPolicy only {@link ConcurrencyPolicy#Forbid} guarantees that runs never overlap
 */
public record CronJobSpec(@Inline PodTemplate template,
        @Field(doc = "The schedule: five cron fields, a macro such as @hourly, or @manual for a job that runs only on demand.", presence = Field.Presence.REQUIRED, format = Format.CRON) String schedule,
        @Field(doc = "Time zone of the schedule, such as Europe/Berlin; the controller's by default.", format = Format.TIME_ZONE) Optional<String> timeZone,
        @Field(doc = "What happens when a run is due while the previous one is still active.", byDefault = "Forbid") ConcurrencyPolicy concurrencyPolicy,
        @Inline RunLimits limits,
        @Field(doc = "Which times run after an outage or a long run: the Latest, by default, or All of them in order.") Optional<CatchUpPolicy> catchUpPolicy,
        @Field(doc = "Cron jobs of one namespace and tenant that name the same group never run at once. It needs concurrencyPolicy Forbid.", format = Format.NAME) Optional<String> concurrencyGroup,
        @Field(doc = "Delays each scheduled run by a fixed offset below this duration, which follows from the job's name. It must be shorter than the schedule's shortest interval.") Optional<Duration> jitter,
        @Field(doc = "A fixed pause between the attempts of a run. By default the pause starts at 10 s and doubles.") Optional<Duration> retryDelay,
        @Field(doc = "Variables of the main container that a manual run may set, with their defaults. Values are never expanded, and are not secret.", names = Format.VARIABLE) Map<String, String> parameters,
        @Field(doc = "Whether a successful run that has printed something is notified, as cron would mail it; false by default.") Optional<Boolean> notifyOnOutput)
        implements
            WorkloadSpec {

    /** Returns the configured restart policy; {@link RestartPolicy#OnFailure} by default. */
    public RestartPolicy restartPolicy() {
        return template.effectiveRestartPolicy().orElse(RestartPolicy.OnFailure);
    }

    /**
     * Returns the offset that {@code jitter} gives the cron job with this key, in whole seconds. It is the same in
     * every controller and version.
     */
    public Duration delay(WorkloadKey key) {
        long hash = UUID.nameUUIDFromBytes((key.namespace() + "/" + key.name()).getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits();
        return Duration.ofSeconds(Math.floorMod(hash, Math.max(1, jitter.orElse(Duration.ZERO).toSeconds())));
    }

    CronJobSpec with(PodTemplate otherTemplate, RunLimits otherLimits) {
        return new CronJobSpec(otherTemplate, schedule, timeZone, concurrencyPolicy, otherLimits, catchUpPolicy,
                concurrencyGroup, jitter, retryDelay, parameters, notifyOnOutput);
    }
}
