package dev.highlander.bench.election.witness;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;

/**
 * One request in the witness's history.
 *
 * @param nanos when it was received, by the machine's monotonic clock
 * @param kind the type of request
 * @param holder the sender
 * @param epoch the sender's epoch
 * @param sequence the write's number for that holder, from 1; 0 for raising the fence
 * @param accepted false if the witness had seen a higher epoch, or the same epoch from another holder
 */
public record Sighting(long nanos, Kind kind, HolderId holder, Epoch epoch, long sequence, boolean accepted) {
    /** The types of requests. */
    public enum Kind {
        /** A write by the owner. */
        EFFECT,
        /** A new owner raises the fence to its epoch before it writes. */
        RAISE
    }

    /** Formats the entry as one line, for {@link #parse}. */
    String line() {
        return nanos + " " + kind + " " + holder + " " + epoch + " " + sequence + " "
                + (accepted ? "accepted" : "refused");
    }

    /**
     * Parses the format of {@link #line()}.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    static Sighting parse(String line) {
        String[] words = line.split(" ", -1);
        if (words.length != 6) {
            throw new IllegalArgumentException("sighting: '" + line + "', expected six words");
        }
        return new Sighting(Long.parseLong(words[0]), Kind.valueOf(words[1]), HolderId.parse(words[2]),
                new Epoch(Long.parseLong(words[3])), Long.parseLong(words[4]), words[5].equals("accepted"));
    }
}
