/**
 * Runs containers as Linux process trees. Each has its own session, mount and PID namespaces if the host allows them,
 * and a shell supervisor that outlives the agent.
 *
 * <p>All state is on disk (see {@code AttemptDirectory}) and in {@code /proc}, so it survives a restart of the agent.
 */
@NullMarked
package dev.highlander.controlplane.node.runtime.process;

import org.jspecify.annotations.NullMarked;
