/**
 * What clients and servers of something replicated saw, and whether it can have been: pure code, no clock, no I/O but the reading and
 * writing of a history's lines.
 *
 * <p>In: a {@link dev.highlander.testkit.history.History}. Out: the
 * {@link dev.highlander.testkit.history.Violation}s of what a linearizable store, a Raft group and an
 * ownership promise; none if all was kept.
 */
@NullMarked
package dev.highlander.testkit.history;

import org.jspecify.annotations.NullMarked;
