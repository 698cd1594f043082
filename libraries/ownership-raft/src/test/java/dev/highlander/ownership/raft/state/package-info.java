/** Unit tests of the state machine and its codecs. */
@NullMarked
package dev.highlander.ownership.raft.state;

import org.jspecify.annotations.NullMarked;
