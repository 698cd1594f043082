/** Decisions of a node that the simulator makes too. Not for users of the library. */
@NullMarked
package dev.highlander.ownership.raft.internal;

import org.jspecify.annotations.NullMarked;
