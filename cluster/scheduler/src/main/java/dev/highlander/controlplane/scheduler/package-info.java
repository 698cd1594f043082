/**
 * A scheduler that behaves like kube-scheduler, as an ordinary API client.
 *
 * <p>It watches pods, nodes, namespaces and storage, and writes bindings, the {@code PodScheduled} condition and
 * events. {@code Planner} makes the decisions without a clock or I/O, and {@code Scheduler} runs it.
 */
@NullMarked
package dev.highlander.controlplane.scheduler;

import org.jspecify.annotations.NullMarked;
