package dev.highlander.guard.gate;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a gate reports ten times a second.
 *
 * @param id new for each start of a gate
 * @param epoch under which its program was started; 0 before that
 * @param clock the gate's boot clock when it wrote this, in hundredths of a second
 */
public record GateStatus(String id, State state, long epoch, long clock) {
    private static final Pattern LINE = Pattern
            .compile(
                    "(([0-9a-f-]{36}) (waiting|running|stopping|done|completed) ([0-9]{1,18}) ([0-9]{1,18}) [0-9]+ [0-9]+) \\1\\s*");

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

    /** Reads the status file's content; empty if the read was torn. */
    static Optional<GateStatus> parse(String text) {
        Matcher line = LINE.matcher(text);
        return line.matches()
                ? Optional.of(new GateStatus(line.group(2), State.valueOf(line.group(3).toUpperCase(Locale.ROOT)),
                        Long.parseLong(line.group(4)), Long.parseLong(line.group(5))))
                : Optional.empty();
    }

    /** Whether the gate confirms that the whole process tree is gone. */
    public boolean ended() {
        return state == State.DONE || state == State.COMPLETED;
    }
}
