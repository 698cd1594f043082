package dev.highlander.bench.raft.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An event that a node process reports on its standard output.
 *
 * @param nanos the time, by the machine's monotonic clock
 * @param wallMillis the time by the node's wall clock, in Unix milliseconds
 * @param kind the type of event
 * @param words its fields, as described at {@link Kind}
 */
public record NodeEvent(long nanos, long wallMillis, Kind kind, List<String> words) {
    private static final String FIRST = "event";
    private static final int HEAD = 4;

    public NodeEvent {
        words = List.copyOf(words);
    }

    /** The types of events. */
    public enum Kind {
        /** The node has started and is listening. */
        READY,
        /** The node failed to start. Fields: the reason. */
        FAILED,
        /** The node's role, term or leader has changed. Fields: those of {@link Place}. */
        PLACE,
        /** The node acquired the group's lease. Fields: the epoch. */
        GAINED,
        /** The ownership has a new deadline. Fields: the epoch, and the deadline by the machine's monotonic clock. */
        HOLDS,
        /** The node lost the lease. Fields: the epoch and the reason. */
        LOST
    }

    /**
     * A node's Raft state.
     *
     * @param role its role
     * @param ready whether it is the leader and accepts commands
     * @param term its current term
     * @param leader the leader's id; empty if unknown
     */
    public record Place(String role, boolean ready, long term, String leader) {
        List<String> words() {
            return List.of(role, Boolean.toString(ready), Long.toString(term), leader);
        }
    }

    /**
     * The reported Raft state.
     *
     * @throws IllegalStateException unless this is a {@link Kind#PLACE} event
     */
    public Place place() {
        if (kind != Kind.PLACE) {
            throw new IllegalStateException("an event of kind " + kind + ", expected " + Kind.PLACE);
        }
        return new Place(words.get(0), Boolean.parseBoolean(words.get(1)), Long.parseLong(words.get(2)), words.get(3));
    }

    /** Parses a field as a number. */
    public long number(int at) {
        return Long.parseLong(words.get(at));
    }

    /** Formats the event as a line of the node's standard output. */
    String line() {
        List<String> all = new ArrayList<>(
                List.of(FIRST, Long.toString(nanos), Long.toString(wallMillis), kind.name()));
        all.addAll(words);
        return LineCodec.join(all);
    }

    /** Parses the format of {@link #line()}; empty for any other line. */
    static Optional<NodeEvent> parse(String line) {
        List<String> all = LineCodec.split(line);
        if (all.size() < HEAD || !all.getFirst().equals(FIRST)) {
            return Optional.empty();
        }
        return Optional.of(new NodeEvent(Long.parseLong(all.get(1)), Long.parseLong(all.get(2)),
                Kind.valueOf(all.get(3)), all.subList(HEAD, all.size())));
    }
}
