/**
 * Commands that run one control plane component each. The shard manager and the shared code are here, the others in
 * {@code cluster/app}.
 *
 * <p>Each is an ordinary client of the API server. Those that must not run twice use leader election.
 */
@NullMarked
package dev.highlander.app.roles;

import org.jspecify.annotations.NullMarked;
