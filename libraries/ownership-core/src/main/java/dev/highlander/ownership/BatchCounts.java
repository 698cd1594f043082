package dev.highlander.ownership;

/**
 * The counters of a {@link BatchingLeaseStore}. {@code waiting} is a gauge, and the others are running totals.
 *
 * @param batches batches sent
 * @param steps requests sent in them
 * @param merged requests that were not sent, because an identical one was still queued
 * @param failed batches that failed or timed out
 * @param refused requests rejected because the queue was full
 * @param waiting requests queued now
 */
public record BatchCounts(long batches, long steps, long merged, long failed, long refused, int waiting) {}
