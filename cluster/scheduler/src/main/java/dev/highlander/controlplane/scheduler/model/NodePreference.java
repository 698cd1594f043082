package dev.highlander.controlplane.scheduler.model;

/**
 * A preferred node affinity term.
 *
 * @param weight 1 to 100
 * @param query the preferred nodes; an empty query matches none
 */
public record NodePreference(int weight, NodeQuery query) {}
