package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.OptionalLong;

/**
 * The user and groups of a container's processes.
 *
 * @param uid the user ID; empty for the agent's
 * @param gid the group ID; if empty, that of the user's account, or equal to a {@code uid} that has no account
 * @param groups the supplementary groups; only with {@code uid} or {@code gid}
 * @param noNewPrivileges whether to set no_new_privs, which disables setuid programs
 */
public record RunAs(OptionalLong uid, OptionalLong gid, List<Long> groups, boolean noNewPrivileges) {
    /** The agent's own user. */
    public static final RunAs AGENT = new RunAs(OptionalLong.empty(), OptionalLong.empty(), List.of(), false);

    public RunAs {
        groups = List.copyOf(groups);
    }

    /** Whether another user or group than the agent's own is asked for. */
    public boolean changesIdentity() {
        return uid.isPresent() || gid.isPresent() || !groups.isEmpty();
    }
}
