package dev.highlander.controlplane.node.runtime;

import java.util.List;

/**
 * What a container may do to the machine, and to itself.
 *
 * @param privileged   everything
 * @param added        capabilities that it has besides the usual ones, such as {@code NET_ADMIN}, or {@code ALL}
 * @param dropped      usual capabilities that it does not have, or {@code ALL}
 * @param readOnlyRoot whether it may write to its volumes alone
 */
public record Rights(boolean privileged, List<String> added, List<String> dropped, boolean readOnlyRoot) {
    /** The usual ones. */
    public static final Rights USUAL = new Rights(false, List.of(), List.of(), false);

    /** Copies the lists. */
    public Rights {
        added = List.copyOf(added);
        dropped = List.copyOf(dropped);
    }
}
