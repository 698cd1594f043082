package dev.highlander.guard.gate;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a gate reports at each change, and at least once a second.
 *
 * @param id new for each start of a gate
 * @param epoch under which its program was started; 0 before that
 * @param clock the gate's boot clock when it wrote this, in hundredths of a second
 * @param liveness whether its process existed just before this was read
 */
public record GateStatus(String id, State state, long epoch, long clock, Set<Flag> flags, Liveness liveness) {
    private static final Pattern LINE = Pattern
            .compile(
                    "(([0-9a-f-]{36}) (waiting|running|stopping|done|completed) ([0-9]{1,18}) ([0-9]{1,18}) [0-9]+ [0-9]+) \\1\\s*"
                            + "(?:(\\3 \\5 ([0-9]{1,9})) \\6\\s*)?");

    /** Where a gate stands. */
    public enum State {
        /** It has not started its program. */
        WAITING,
        /** Its program runs. */
        RUNNING,
        /** Its program was told to stop; processes may still be alive. */
        STOPPING,
        /** No process of its program is left, and it will start none. */
        DONE,
        /** As {@link #DONE}, and the program exited with 0 of its own accord. */
        COMPLETED
    }

    /** Details of a state, in the order of their bits in {@code gate.h}. */
    public enum Flag {
        /** The container runtime has begun to stop the container. */
        TERMINATING,
        /** The program is stopped because its deadline has come. */
        NOT_RENEWED,
        /** The program has ended by itself, and not with 0. */
        FAILED,
        /** The gate may not signal one of the program's processes. */
        UNKILLABLE,
        /** The program has exited, and the gate waits for its other processes. */
        LINGERING,
        /** Those had to be killed. */
        LEFTOVERS
    }

    /** Whether a gate's process exists, by a lock that the kernel releases when it dies. */
    public enum Liveness {
        /** It exists, though it may not be getting any CPU. */
        ALIVE,
        /** It has exited or was killed. */
        DEAD,
        /** The gate of version 0.2.0 holds no lock; only its reports show that it lives. */
        UNKNOWN
    }

    /** Copies the flags. */
    public GateStatus {
        flags = Set.copyOf(flags);
    }

    /** The report of a gate without flags or lock. */
    public GateStatus(String id, State state, long epoch, long clock) {
        this(id, state, epoch, clock, Set.of(), Liveness.UNKNOWN);
    }

    /** Reads the status file's content; empty if the read was torn. */
    static Optional<GateStatus> parse(String text, boolean locked) {
        Matcher line = LINE.matcher(text);
        if (!line.matches()) {
            return Optional.empty();
        }
        boolean extended = line.group(6) != null;
        int bits = extended ? Integer.parseInt(line.group(7)) : 0;
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        for (Flag flag : Flag.values()) {
            if ((bits & 1) != 0) {
                flags.add(flag);
            }
            bits >>= 1;
        }
        return Optional.of(new GateStatus(line.group(2), State.valueOf(line.group(3).toUpperCase(Locale.ROOT)),
                Long.parseLong(line.group(4)), Long.parseLong(line.group(5)), flags,
                !extended ? Liveness.UNKNOWN : locked ? Liveness.ALIVE : Liveness.DEAD));
    }

    /** Whether the gate confirms that the whole process tree is gone. */
    public boolean ended() {
        return state == State.DONE || state == State.COMPLETED;
    }
}
