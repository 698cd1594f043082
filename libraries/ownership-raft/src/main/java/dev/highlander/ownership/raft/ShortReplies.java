package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.raft.state.Reply;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Omits the written value from the reply to a put, and restores it on the client. Every node keeps each reply in its
 * retry cache for ten seconds, and would otherwise hold all values of that period in its heap.
 *
 * <p>Release 0.3.0 expects the value. A client therefore opts in through its client id, which is logged with the
 * command: a UUID of version 8 instead of Ratis' version 4.
 */
final class ShortReplies {
    private static final int VERSION = 8;
    /** Where a UUID has its version: the upper half of this byte. */
    private static final int VERSION_BYTE = 6;

    private ShortReplies() {}

    /** A random id of a client that {@linkplain #restore restores} its replies. */
    static ClientId clientId() {
        UUID random = UUID.randomUUID();
        return ClientId.valueOf(
                new UUID((random.getMostSignificantBits() & ~0xF000L) | (VERSION << 12),
                        random.getLeastSignificantBits()));
    }

    /** Omits the values, if the client has opted in. */
    static List<Reply> shorten(ByteString client, List<Command> commands, List<Reply> replies) {
        boolean restores = client.size() > VERSION_BYTE && (client.byteAt(VERSION_BYTE) & 0xFF) >> 4 == VERSION;
        return restores ? withValues(commands, replies, ignored -> "") : replies;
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
