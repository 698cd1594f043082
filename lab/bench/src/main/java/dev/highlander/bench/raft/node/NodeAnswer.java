package dev.highlander.bench.raft.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node process's response to a command.
 *
 * @param began when the node started the command, by the machine's monotonic clock
 * @param ended when the command completed
 * @param wallMillis the completion time by the node's wall clock, in Unix milliseconds
 * @param done whether it succeeded; a failed write may still take effect
 * @param words the result fields (see {@link RaftProcess}), or the error message
 */
public record NodeAnswer(long began, long ended, long wallMillis, boolean done, List<String> words) {
    private static final String FIRST = "answer";
    private static final String DONE = "done";
    private static final int HEAD = 6;

    public NodeAnswer {
        words = List.copyOf(words);
    }

    /** The error message; empty on success. */
    public String reason() {
        return done ? "" : String.join(" ", words);
    }

    /** Parses a result field as a number. */
    public long number(int at) {
        return Long.parseLong(words.get(at));
    }

    /** Formats the response as a line of the node's standard output. */
    String line(long question) {
        List<String> all = new ArrayList<>(List.of(FIRST, Long.toString(question), Long.toString(began),
                Long.toString(ended), Long.toString(wallMillis), done ? DONE : "failed"));
        all.addAll(words);
        return LineCodec.join(all);
    }

    /** A response with the sequence number of its request. */
    record Numbered(long question, NodeAnswer answer) {}

    /** Parses the format of {@link #line}; empty for any other line. */
    static Optional<Numbered> parse(String line) {
        List<String> all = LineCodec.split(line);
        if (all.size() < HEAD || !all.getFirst().equals(FIRST)) {
            return Optional.empty();
        }
        return Optional.of(new Numbered(Long.parseLong(all.get(1)),
                new NodeAnswer(Long.parseLong(all.get(2)), Long.parseLong(all.get(3)), Long.parseLong(all.get(4)),
                        all.get(5).equals(DONE), all.subList(HEAD, all.size()))));
    }
}
