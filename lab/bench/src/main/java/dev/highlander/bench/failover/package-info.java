/**
 * Measures whether a guarded program ever runs twice under faults, and for how long it does not run (docs/measurements/failover-benchmark.md).
 *
 * <p>In: a {@link dev.highlander.bench.failover.Testbed} and the options of {@code bench failover}. Out: a report. Real processes write heartbeats to files,
 * and only those are trusted. {@code History} and the report are pure; the rest starts processes and injects faults.
 *
 * <p>The {@code Soak} classes use the same testbed and heartbeats for {@code bench soak} (docs/internals/testing.md). Its judges are pure.
 */
@NullMarked
package dev.highlander.bench.failover;

import org.jspecify.annotations.NullMarked;
