package dev.highlander.controlplane.node.pressure;

/** The available and total amounts of a resource, in bytes. */
public record Reserve(long available, long total) {}
