package dev.highlander.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a {@code @Scheduled} method run at most once for each scheduled time, across all replicas of the application.
 * Its runs never overlap.
 *
 * <pre>
 * &#64;Scheduled(cron = "0 0 6 * * *")
 * &#64;RunOnce("send-invoices")
 * public void sendInvoices() {
 *     invoices.sendDueAt(ScheduledRun.current().scheduledTime());
 * }
 * </pre>
 *
 * <p>With {@code cron}, the scheduled times are those of the expression. With {@code fixedRate} or {@code fixedDelay},
 * they are the multiples of the period since 1970, and a {@code fixedDelay} is kept between the runs of all replicas.
 * The lease is renewed while the method runs; if it is lost, the thread is interrupted and its transactions roll back.
 * {@link ScheduledRun#current()} gives the epoch and the scheduled time.
 *
 * <p>The method must return {@code void} and be neither private, static nor final. A call from another bean counts as a
 * run for the latest scheduled time, and is skipped if that has been run.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface RunOnce {
    /** The job's name, unique in the application: letters, digits and {@code . _ : / -}. May contain placeholders. */
    String value();

    /**
     * Whether to catch up on missed and unfinished runs, oldest first and under a higher epoch. The method must then be
     * idempotent for each {@linkplain ScheduledRun#scheduledTime scheduled time}.
     *
     * <p>A run is missed if no replica started it at a time of its {@code cron} or {@code fixedRate}. A run is
     * unfinished if it crashed, lost its lease or its database, was interrupted, or threw an exception during a
     * shutdown. A run that throws any other exception is not repeated.
     */
    boolean atLeastOnce() default false;

    /**
     * With {@link #atLeastOnce}, how many runs for one time may crash or time out, also in a JDBC driver, before it is
     * given up: 1 to 127.
     */
    int maxCrashes() default 3;

    /**
     * The timeout of a run, such as {@code 10m}. There is none by default, and the value may contain placeholders.
     *
     * <p>After the timeout, the run's thread is interrupted and its lease is released. If the run ignores the
     * interrupt, it may overlap later runs, but it can no longer commit a transaction.
     */
    String timeout() default "";

    /**
     * After how long a run is reported as overdue in the log, the metrics and the health. By default that is the gap to
     * its next scheduled time, and at least 30 s. May contain placeholders.
     */
    String warnAfter() default "";
}
