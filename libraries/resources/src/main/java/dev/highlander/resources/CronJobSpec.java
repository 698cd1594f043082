package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Inline;
import java.util.Optional;

/**
 * A job that runs by the clock, never twice at once.
 *
 * @param schedule five fields of cron
 * @param concurrencyPolicy only with {@link ConcurrencyPolicy#Forbid} does it never run twice at once
 */
public record CronJobSpec(@Inline PodTemplate template,
        @Field(doc = "The schedule: five cron fields, or a macro such as @hourly.", presence = Field.Presence.REQUIRED, format = Format.CRON) String schedule,
        @Field(doc = "Time zone of the schedule, such as Europe/Berlin; the controller's by default.", format = Format.TIME_ZONE) Optional<String> timeZone,
        @Field(doc = "What happens when a run is due while the previous one is still active.", byDefault = "Forbid") ConcurrencyPolicy concurrencyPolicy,
        @Inline RunLimits limits,
        @Field(doc = "Which times run after an outage or a long run: the Latest, by default, or All of them in order.") Optional<CatchUpPolicy> catchUpPolicy)
        implements
            WorkloadSpec {
    /** With the default catch-up policy. */
    public CronJobSpec(PodTemplate template, String schedule, Optional<String> timeZone,
            ConcurrencyPolicy concurrencyPolicy, RunLimits limits) {
        this(template, schedule, timeZone, concurrencyPolicy, limits, Optional.empty());
    }

    /** With the default limits. */
    public CronJobSpec(PodTemplate template, String schedule, Optional<String> timeZone,
            ConcurrencyPolicy concurrencyPolicy) {
        this(template, schedule, timeZone, concurrencyPolicy, RunLimits.DEFAULTS);
    }

    /** The policy written, else {@link RestartPolicy#OnFailure}. */
    public RestartPolicy restartPolicy() {
        return template.effectiveRestartPolicy().orElse(RestartPolicy.OnFailure);
    }
}
