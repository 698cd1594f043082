@NullMarked
package dev.highlander.ownership.raft.internal.storage;

import org.jspecify.annotations.NullMarked;
