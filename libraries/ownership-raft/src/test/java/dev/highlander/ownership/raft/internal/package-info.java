@NullMarked
package dev.highlander.ownership.raft.internal;

import org.jspecify.annotations.NullMarked;
