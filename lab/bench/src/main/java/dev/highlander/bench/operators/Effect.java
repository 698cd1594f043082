package dev.highlander.bench.operators;

import java.util.Optional;

/**
 * Something that a replica did to an object, and that the API server accepted.
 *
 * @param replica which
 * @param key the object
 * @param round the object's change that it answers
 * @param begin when it began, in milliseconds by the machine's clock, which all replicas share
 * @param sent when it was about to be written
 * @param end when the answer had come that it was accepted
 * @param revision which write to the cluster it was: what was accepted first is a matter of this, and of no clock
 */
public record Effect(String replica, String key, long round, long begin, long sent, long end, long revision) {
    private static final String FIRST = "did";
    private static final int WORDS = 8;

    /** As a replica tells it on its standard output. */
    public String line() {
        return String.join(" ", FIRST, replica, key, Long.toString(round), Long.toString(begin),
                Long.toString(sent), Long.toString(end), Long.toString(revision));
    }

    /** What a line tells; nothing if it tells something else. */
    public static Optional<Effect> parse(String line) {
        String[] words = line.split(" ", -1);
        return words.length == WORDS && words[0].equals(FIRST)
                ? Optional.of(new Effect(words[1], words[2], Long.parseLong(words[3]), Long.parseLong(words[4]),
                        Long.parseLong(words[5]), Long.parseLong(words[6]), Long.parseLong(words[7])))
                : Optional.empty();
    }

    /** Whether another replica wrote to the same object while this one was at it, and this one did not notice. */
    boolean ignores(Effect other) {
        return !replica.equals(other.replica) && key.equals(other.key) && other.revision < revision
                && begin < other.sent;
    }
}
