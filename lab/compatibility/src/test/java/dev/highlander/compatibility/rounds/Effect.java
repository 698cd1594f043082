package dev.highlander.compatibility.rounds;

import java.util.Optional;

/**
 * A replica's reconciliation of an object, ending in a write that the API server accepted.
 *
 * @param replica the replica's name
 * @param key the object
 * @param round the number of the update that it reconciled
 * @param begin the start time, in milliseconds of the machine's clock, which all replicas share
 * @param sent the time just before the write
 * @param end the time of the response
 * @param revision the write's resourceVersion, which orders writes independently of clocks
 */
record Effect(String replica, String key, long round, long begin, long sent, long end, long revision) {
    private static final String FIRST = "did";
    private static final int WORDS = 8;

    /** The line that a replica prints to its standard output. */
    String line() {
        return String.join(" ", FIRST, replica, key, Long.toString(round), Long.toString(begin),
                Long.toString(sent), Long.toString(end), Long.toString(revision));
    }

    /** Parses the format of {@link #line()}; empty for any other line. */
    static Optional<Effect> parse(String line) {
        String[] words = line.split(" ", -1);
        return words.length == WORDS && words[0].equals(FIRST)
                ? Optional.of(new Effect(words[1], words[2], Long.parseLong(words[3]), Long.parseLong(words[4]),
                        Long.parseLong(words[5]), Long.parseLong(words[6]), Long.parseLong(words[7])))
                : Optional.empty();
    }

    /** Whether another replica wrote the same object after this reconciliation began and before its write. */
    boolean ignores(Effect other) {
        return !replica.equals(other.replica) && key.equals(other.key) && other.revision < revision
                && begin < other.sent;
    }
}
