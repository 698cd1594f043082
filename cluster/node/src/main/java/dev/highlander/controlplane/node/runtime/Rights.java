package dev.highlander.controlplane.node.runtime;

import java.util.List;

/**
 * A container's privileges, from its security context.
 *
 * @param added the added capabilities, such as {@code NET_ADMIN} or {@code ALL}
 * @param dropped the dropped capabilities, or {@code ALL}
 * @param readOnlyRoot {@code readOnlyRootFilesystem}
 */
public record Rights(boolean privileged, List<String> added, List<String> dropped, boolean readOnlyRoot) {
    /** The defaults. */
    public static final Rights USUAL = new Rights(false, List.of(), List.of(), false);

    public Rights {
        added = List.copyOf(added);
        dropped = List.copyOf(dropped);
    }
}
