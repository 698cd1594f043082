package dev.highlander.controlplane.scheduler.model;

/**
 * A preferred pod affinity or anti-affinity term.
 *
 * @param weight 1 to 100 for affinity, -1 to -100 for anti-affinity
 * @param term the pods and the topology key
 */
public record AffinityPreference(int weight, AffinityTerm term) {}
