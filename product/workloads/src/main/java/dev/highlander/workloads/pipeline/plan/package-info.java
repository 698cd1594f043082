/**
 * Turns a workload's {@link Snapshot} into a {@link Plan}, without a client or a thread. The rules that all kinds share
 * are here; each kind adds a {@link KindStrategy}.
 */
@NullMarked
package dev.highlander.workloads.pipeline.plan;

import org.jspecify.annotations.NullMarked;
