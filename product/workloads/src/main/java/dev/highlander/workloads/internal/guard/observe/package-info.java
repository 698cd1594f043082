/**
 * Reads Leases, witnesses, nodes, volumes and rollouts into a snapshot. It writes nothing to the API server. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.guard.observe;

import org.jspecify.annotations.NullMarked;
