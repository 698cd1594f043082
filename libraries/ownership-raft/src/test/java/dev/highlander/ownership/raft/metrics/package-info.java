@NullMarked
package dev.highlander.ownership.raft.metrics;

import org.jspecify.annotations.NullMarked;
