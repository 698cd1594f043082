package dev.highlander.controlplane.store;

import org.jspecify.annotations.Nullable;

/** The result of committing a {@link Change}. */
public sealed interface Outcome {
    /**
     * The change was applied and is durable.
     *
     * @param event the change with its assigned revision
     */
    record Committed(Event event) implements Outcome {}

    /**
     * The precondition failed, and nothing was changed.
     *
     * @param current the key's current entry, or null if it does not exist
     */
    record Conflict(@Nullable Entry current) implements Outcome {}
}
