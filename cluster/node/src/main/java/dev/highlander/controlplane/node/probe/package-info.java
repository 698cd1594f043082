/**
 * Startup, liveness and readiness probes, and lifecycle hooks. Their results are combined into a
 * {@link dev.highlander.controlplane.node.plan.Health}.
 */
@NullMarked
package dev.highlander.controlplane.node.probe;

import org.jspecify.annotations.NullMarked;
