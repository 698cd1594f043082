package dev.highlander.controlplane.node.pressure;

/**
 * What is left of something.
 *
 * @param available in bytes
 * @param total all that there is, in bytes
 */
public record Reserve(long available, long total) {}
