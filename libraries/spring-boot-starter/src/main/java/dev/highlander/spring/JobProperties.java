package dev.highlander.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code highlander.jobs}.
 *
 * @param alwaysRunDirectCalls Whether a call that does not come from the scheduler always runs, also if its time has been run. For tests.
 * @param catchUpLimit How many missed times of an at-least-once job are made up; older ones are dropped with a warning.
 */
@ConfigurationProperties("highlander.jobs")
public record JobProperties(@DefaultValue("false") boolean alwaysRunDirectCalls,
        @DefaultValue("100") int catchUpLimit) {
    /** Checks the limit. */
    public JobProperties {
        if (catchUpLimit < 1 || catchUpLimit > 100_000) {
            throw new IllegalArgumentException(
                    "highlander.jobs.catch-up-limit: " + catchUpLimit + ", expected 1 to 100000");
        }
    }
}
