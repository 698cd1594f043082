package dev.highlander.controlplane.node.plan;

import java.util.Optional;

/**
 * A running container's probe results.
 *
 * @param started whether the startup probe has succeeded
 * @param ready whether the readiness probe succeeds
 * @param verdict why the container must be restarted, if it must
 */
public record Health(boolean started, boolean ready, Optional<String> verdict) {
    /** The health of a container without probes. */
    public static final Health GOOD = new Health(true, true, Optional.empty());
    /** The health before the startup probe has succeeded. */
    public static final Health STARTING = new Health(false, false, Optional.empty());
}
