package dev.highlander.spring;

import java.time.Duration;

/** Told how each call of a {@link RunOnce} method ended. */
interface RunListener {
    /**
     * The method was run.
     *
     * @param succeeded whether it returned normally
     */
    void ran(String job, boolean succeeded, Duration duration);

    /**
     * The method was not run.
     *
     * @param reason {@code already_started}, {@code busy}, {@code outdated} or {@code store_error}
     */
    void skipped(String job, String reason);
}
