package dev.highlander.console.model;

import java.util.List;

/**
 * Keys that are divided among workers.
 *
 * @param trouble why nothing is known of them; empty if all is
 * @param divisions one for each ShardConfig, in the order of their names
 * @param history what became of them since this began to look, the newest first; at most a few hundred
 */
public record ShardsView(String trouble, List<DivisionView> divisions, List<EventView> history) {
    /** There are none. */
    public static final ShardsView NONE = new ShardsView("", List.of(), List.of());

    /** Copies the lists. */
    public ShardsView {
        divisions = List.copyOf(divisions);
        history = List.copyOf(history);
    }
}
