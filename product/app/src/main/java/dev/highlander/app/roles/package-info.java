/**
 * The parts of a control plane as commands of their own. The shard manager and what all share are here, the others in {@code cluster/app}.
 *
 * <p>Each is an ordinary client of the API server. Of those that must not act twice, one acts and the others stand by.
 */
@NullMarked
package dev.highlander.app.roles;

import org.jspecify.annotations.NullMarked;
