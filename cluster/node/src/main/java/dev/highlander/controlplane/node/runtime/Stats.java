package dev.highlander.controlplane.node.runtime;

/**
 * A container's resource usage.
 *
 * @param cpuNanos the CPU time since it started, in nanoseconds
 * @param memoryBytes the resident memory in bytes
 * @param processes the number of processes
 */
public record Stats(long cpuNanos, long memoryBytes, int processes) {}
