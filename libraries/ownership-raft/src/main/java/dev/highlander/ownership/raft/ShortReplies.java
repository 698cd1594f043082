package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.raft.state.Reply;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.ClientId;

/**
 * Omits the written value from the reply to a put, and restores it on the client. Every node keeps each reply in its
 * retry cache for ten seconds, and would otherwise hold all values of that period in its heap.
 *
 * <p>A leader of 0.10.0 omits it only for a client whose id is a UUID of version 8, instead of Ratis' version 4.
 */
final class ShortReplies {
    private static final int VERSION = 8;

    private ShortReplies() {}

    /** A random id of a client that {@linkplain #restore restores} its replies. */
    static ClientId clientId() {
        UUID random = UUID.randomUUID();
        return ClientId.valueOf(
                new UUID((random.getMostSignificantBits() & ~0xF000L) | (VERSION << 12),
                        random.getLeastSignificantBits()));
    }

    /** Omits the values. */
    static List<Reply> shorten(List<Command> commands, List<Reply> replies) {
        return withValues(commands, replies, ignored -> "");
    }

    /** The whole replies, whether they were shortened or not. */
    static List<Reply> restore(List<Command> commands, List<Reply> replies) {
        return withValues(commands, replies, Command.Put::value);
    }

    private static List<Reply> withValues(List<Command> commands, List<Reply> replies,
            Function<Command.Put, String> value) {
        return IntStream.range(0, replies.size())
                .mapToObj(i -> commands.get(i) instanceof Command.Put put
                        && replies.get(i) instanceof Reply.Wrote(boolean done, MapEntry written) && done
                        && written != null
                                ? new Reply.Wrote(true,
                                        new MapEntry(written.key(), value.apply(put), written.revision()))
                                : replies.get(i))
                .toList();
    }
}
