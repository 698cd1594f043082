/** A member's files in Ratis' formats: reading, checking, repairing and writing them durably. This is no API. */
@NullMarked
package dev.highlander.ownership.raft.internal.storage;

import org.jspecify.annotations.NullMarked;
