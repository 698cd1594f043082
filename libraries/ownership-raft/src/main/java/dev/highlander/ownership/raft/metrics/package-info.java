/** A minimal implementation of Ratis' metrics interfaces. */
@NullMarked
package dev.highlander.ownership.raft.metrics;

import org.jspecify.annotations.NullMarked;
