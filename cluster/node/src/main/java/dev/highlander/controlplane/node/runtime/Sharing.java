package dev.highlander.controlplane.node.runtime;

import java.util.Optional;

/**
 * What a container shares with others.
 *
 * @param hostProcesses whether it sees the machine's processes
 * @param podProcesses  whether all containers of its pod see each other's
 * @param companion     the running container whose processes it sees as its own, if any
 */
public record Sharing(boolean hostProcesses, boolean podProcesses, Optional<Attempt> companion) {
    /** Nothing but the pod's network. */
    public static final Sharing NOTHING = new Sharing(false, false, Optional.empty());
}
