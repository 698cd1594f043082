/**
 * Adapters for the third-party libraries with which Highlander is compared.
 *
 * <p>Their contenders use the same protocol and witness as {@link dev.highlander.bench.election.Contender}. None of the
 * libraries provides a fencing token, so the monotonic time of acquisition serves as the epoch by which the checker
 * orders owners.
 */
@NullMarked
package dev.highlander.bench.peers;

import org.jspecify.annotations.NullMarked;
