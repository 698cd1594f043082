package dev.highlander.controlplane.node.runtime.process;

import java.util.regex.MatchResult;

/**
 * How an attempt has ended, as its supervisor writes it: {@code CODE}, and below a gate {@code CODE FLAGS}.
 *
 * @param flags the bits of {@link Flag}
 */
record GateExit(int code, int flags) {
    /** In the order of their bits in {@code host.h}. */
    enum Flag {
        /** It did not end by itself. */
        STOPPED,
        /** It had not ended after its grace period. */
        KILLED,
        /** A process's command has exited with 0, and others had to be killed. */
        LEFTOVERS,
        /** Its server's lease or its lock has ended. */
        LEASE_LOST,
        /** The reaper has killed it, because its gate was gone. */
        GATE_DIED
    }

    /** Groups 1 and 2 are the code and the flags, which may be missing. */
    static GateExit of(MatchResult match) {
        return new GateExit(Integer.parseInt(match.group(1)),
                match.group(2) == null ? 0 : Integer.parseInt(match.group(2)));
    }

    @SuppressWarnings("EnumOrdinal")
    boolean has(Flag flag) {
        return (flags & (1 << flag.ordinal())) != 0;
    }
}
