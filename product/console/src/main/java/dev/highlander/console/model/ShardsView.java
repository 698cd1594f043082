package dev.highlander.console.model;

import java.util.List;

/**
 * The status of all ShardConfigs.
 *
 * @param trouble why they cannot be read; otherwise empty
 * @param divisions one for each ShardConfig, in the order of their names
 * @param history their events since this controller started, the newest first; at most a few hundred
 */
public record ShardsView(String trouble, List<DivisionView> divisions, List<EventView> history) {
    /** No ShardConfigs. */
    public static final ShardsView NONE = new ShardsView("", List.of(), List.of());

    /** Copies the lists. */
    public ShardsView {
        divisions = List.copyOf(divisions);
        history = List.copyOf(history);
    }
}
