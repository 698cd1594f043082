package dev.highlander.bench.election;

import dev.highlander.ownership.Epoch;
import java.util.Optional;

/**
 * An event that a contender process reports on its standard output.
 *
 * @param nanos the time, by the machine's monotonic clock
 * @param kind the type of event
 * @param epoch the ownership's epoch; {@link Epoch#NONE} if not applicable
 * @param detail further information; may be empty
 */
public record ContenderEvent(long nanos, Kind kind, Epoch epoch, String detail) {
    private static final String FIRST_WORD = "contender";
    private static final int WORDS = 5;

    /** The types of events. */
    public enum Kind {
        /** The store responded for the first time. */
        READY,
        /** The contender became the owner. */
        GAINED,
        /** The contender lost the ownership and has stopped writing. */
        LOST,
        /** The store is not responding. The ownership lasts until its deadline. */
        DEGRADED,
        /** The store is responding again. */
        RECOVERED,
        /** The contender detected an epoch regression: the store has lost data. */
        REGRESSED,
        /** The witness rejected a write. */
        REFUSED,
        /** The contender had a fatal error. */
        FAILED
    }

    /** Formats the event as one line. */
    public String line() {
        return FIRST_WORD + " " + nanos + " " + kind + " " + epoch + " " + detail.replaceAll("\\s+", " ");
    }

    /** Parses the format of {@link #line()}; empty for any other line. */
    static Optional<ContenderEvent> parse(String line) {
        String[] words = line.split(" ", WORDS);
        if (words.length < WORDS || !words[0].equals(FIRST_WORD)) {
            return Optional.empty();
        }
        return Optional.of(new ContenderEvent(Long.parseLong(words[1]), Kind.valueOf(words[2]),
                new Epoch(Long.parseLong(words[3])), words[4]));
    }
}
