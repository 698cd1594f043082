/** What Ratis measures of itself, as far as anybody here asks for it. */
@NullMarked
package dev.highlander.ownership.raft.metrics;

import org.jspecify.annotations.NullMarked;
