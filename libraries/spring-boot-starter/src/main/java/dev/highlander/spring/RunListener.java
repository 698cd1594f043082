package dev.highlander.spring;

import java.time.Duration;

/** Receives the outcome of each call of a {@link RunOnce} method. */
interface RunListener {
    /**
     * The method was run.
     *
     * @param outcome {@code success}, {@code failure}, {@code timeout}, or {@code lost} if its lease ended first
     */
    void ran(String job, String outcome, Duration duration);

    /**
     * The method was not run.
     *
     * @param reason {@code already_started}, {@code busy}, {@code outdated}, {@code delay}, {@code gave_up} or {@code store_error}
     */
    void skipped(String job, String reason);

    /** How many runs of a job are overdue on this replica now. */
    void overdue(String job, int runs);
}
