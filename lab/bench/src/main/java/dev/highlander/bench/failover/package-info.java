/**
 * Measures whether a guarded program ever runs twice under faults, and for how long it does not run
 * (docs/measurements/failover-benchmark.md).
 *
 * <p>Real processes on a {@link dev.highlander.bench.failover.Testbed} write heartbeats to files, which are the only
 * source of truth. {@code History} and the report do no I/O. The other classes start processes and inject faults.
 *
 * <p>The {@code Soak} classes use the same testbed and heartbeats for {@code bench soak} (docs/internals/testing.md).
 */
@NullMarked
package dev.highlander.bench.failover;

import org.jspecify.annotations.NullMarked;
