package dev.highlander.controlplane.node.runtime;

import java.util.Optional;

/**
 * A container's PID namespace settings.
 *
 * @param hostProcesses {@code hostPID}
 * @param podProcesses {@code shareProcessNamespace}
 * @param companion the running container whose PID namespace to join, if any
 */
public record Sharing(boolean hostProcesses, boolean podProcesses, Optional<Attempt> companion) {
    /** A private PID namespace. */
    public static final Sharing NOTHING = new Sharing(false, false, Optional.empty());
}
