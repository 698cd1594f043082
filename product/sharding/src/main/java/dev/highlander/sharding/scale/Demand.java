package dev.highlander.sharding.scale;

import java.util.OptionalDouble;

/**
 * What is asked of the workers at one moment.
 *
 * @param shards how many there are
 * @param load their mean load, 0 to 1
 * @param queued keys that wait, of all together
 * @param metric the user's own figure; empty if there is none, or it cannot be had now
 */
public record Demand(int shards, double load, long queued, OptionalDouble metric) {}
