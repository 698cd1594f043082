/**
 * Derives the guard's part of a status from a snapshot, for the leader, a standby and the CLI alike. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.guard.status;

import org.jspecify.annotations.NullMarked;
