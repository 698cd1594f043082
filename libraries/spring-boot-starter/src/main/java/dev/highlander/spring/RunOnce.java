package dev.highlander.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code @Scheduled} method at most once for each scheduled time across all replicas, and never beside an earlier run.
 *
 * <p>With {@code cron}, the scheduled times are those of the expression. With {@code fixedRate} or {@code fixedDelay}, they are the
 * multiples of the period since 1970, and a {@code fixedDelay} is kept between the runs of all replicas.
 * The lease is renewed while the method runs; if it is lost, the thread is interrupted and its transactions roll back.
 * {@link ScheduledRun#current()} gives the epoch and the scheduled time.
 *
 * <p>The method must return {@code void} and be neither private, static nor final. A call from another bean counts as a run for the
 * latest scheduled time, and is skipped if that has been run.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface RunOnce {
    /** The job's name, unique in the application: letters, digits and {@code . _ : / -}. May contain placeholders. */
    String value();

    /**
     * Whether missed times are made up, oldest first and under a higher epoch: a run that crashed, lost its lease or its database, was
     * interrupted or threw during a shutdown, and times of a {@code cron} or {@code fixedRate} that no replica started.
     * The method must then be idempotent for a {@linkplain ScheduledRun#scheduledTime scheduled time}. A run
     * that throws anything else is not repeated.
     */
    boolean atLeastOnce() default false;

    /** With {@link #atLeastOnce}, how many runs for one time may crash or time out, also in a JDBC driver, before it is given up: 1 to 127. */
    int maxCrashes() default 3;

    /**
     * How long a run may take, such as {@code 10m}; unlimited by default. May contain placeholders. Then its thread is interrupted and its
     * lease given up. A run that ignores the interrupt commits no transaction after the release, but goes on beside later runs.
     */
    String timeout() default "";

    /**
     * After how long a run is reported as overdue in the log, the metrics and the health. By default that is the gap to its next scheduled
     * time, and at least 30 s. May contain placeholders.
     */
    String warnAfter() default "";
}
