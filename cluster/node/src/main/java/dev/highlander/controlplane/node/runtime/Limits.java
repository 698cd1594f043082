package dev.highlander.controlplane.node.runtime;

/**
 * A container's resource limits. Zero means unlimited, or no request.
 *
 * @param memoryBytes the memory limit in bytes
 * @param cpuMillis the CPU limit in millicores
 * @param cpuRequestMillis the CPU request in millicores, which sets the scheduling weight
 */
public record Limits(long memoryBytes, long cpuMillis, long cpuRequestMillis) {
    /** No limits. */
    public static final Limits NONE = new Limits(0, 0, 0);

    public Limits {
        if (memoryBytes < 0 || cpuMillis < 0 || cpuRequestMillis < 0) {
            throw new IllegalArgumentException("limits must not be negative");
        }
    }
}
