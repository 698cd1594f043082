package dev.highlander.controlplane.store;

import org.jspecify.annotations.Nullable;

/**
 * A committed change, as delivered to watchers.
 *
 * @param revision the revision of the change
 * @param key the key
 * @param previous the entry before the change, or null for a creation
 * @param current the entry after the change, or null for a deletion
 */
public record Event(Revision revision, Key key, @Nullable Entry previous, @Nullable Entry current) {}
