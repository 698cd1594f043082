/**
 * Checks recorded histories of a replicated store for linearizability, Raft safety and lease exclusivity.
 *
 * <p>{@link dev.highlander.testkit.history.HistoryCheck} takes a {@link dev.highlander.testkit.history.History} and
 * returns its {@link dev.highlander.testkit.history.Violation}s. It uses no clock or I/O.
 */
@NullMarked
package dev.highlander.testkit.history;

import org.jspecify.annotations.NullMarked;
