/** Reads, validates, repairs and durably writes a member's files in Ratis' formats. Not part of the API. */
@NullMarked
package dev.highlander.ownership.raft.internal.storage;

import org.jspecify.annotations.NullMarked;
