package dev.highlander.ownership.raft;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.raft.state.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The size limits of a log entry and its reply, and upper bounds for the size of their contents, all in bytes. */
final class MessageLimits {
    /** The largest batch that Ratis appends and sends to a follower. */
    static final int ENTRY = 512 * 1024;
    /** gRPC's default maximum inbound message size, which limits the leader's reply to a forwarded command. */
    static final int REPLY = 4 * 1024 * 1024;
    /** Reserved in entries and replies for Ratis' own fields. */
    static final int ENVELOPE = 16 * 1024;

    /** UTF-8 needs up to three bytes for a Java character. */
    private static final int CHARACTER = 3;
    /** Tags, lengths and numbers of one command or reply. */
    private static final int FIELDS = 64;
    /** A lease's name, and a holder's or successor's 253 code points with a token. */
    private static final int LARGEST_LEASE_REPLY = 253 + 253 * 4 + 65 + FIELDS;

    private MessageLimits() {}

    /** The bound for the reply to a write. One whose condition fails returns the stored value, however small its own is. */
    static int replyBytes(Command write) {
        int characters = switch (write) {
            case Command.Put put -> put.key().length()
                    + (put.condition().revision() < 0 ? put.value().length() : Command.LONGEST_VALUE);
            case Command.Remove remove ->
                remove.condition().revision() < 0 ? 0 : remove.key().length() + Command.LONGEST_VALUE;
            default -> 0;
        };
        return CHARACTER * characters + FIELDS;
    }

    /** Submits lease requests in as many entries as they need, one after the other, so that their order is kept. */
    static CompletionStage<List<LeaseAnswer>> inEntries(List<LeaseRequest> batch,
            Function<List<LeaseRequest>, CompletionStage<List<LeaseAnswer>>> append) {
        List<List<LeaseRequest>> entries = split(batch);
        if (entries.size() == 1) {
            return append.apply(batch);
        }
        CompletionStage<List<LeaseAnswer>> all = CompletableFuture.completedStage(List.of());
        for (List<LeaseRequest> entry : entries) {
            all = all.thenCompose(before -> append.apply(entry)
                    .thenApply(next -> Stream.concat(before.stream(), next.stream()).toList()));
        }
        return all;
    }

    static List<List<LeaseRequest>> split(List<LeaseRequest> batch) {
        List<List<LeaseRequest>> entries = new ArrayList<>();
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < batch.size(); i++) {
            int size = requestBytes(batch.get(i));
            if (i > from
                    && (bytes + size > ENTRY - ENVELOPE || (i - from + 1) * LARGEST_LEASE_REPLY > REPLY - ENVELOPE)) {
                entries.add(List.copyOf(batch.subList(from, i)));
                from = i;
                bytes = 0;
            }
            bytes += size;
        }
        entries.add(List.copyOf(batch.subList(from, batch.size())));
        return entries;
    }

    private static int requestBytes(LeaseRequest request) {
        return FIELDS + request.lease().value().length() + switch (request) {
            case LeaseRequest.Acquire acquire -> bytes(acquire.holder(), null);
            case LeaseRequest.Renew renew -> bytes(renew.holder(), null);
            case LeaseRequest.Release release -> bytes(release.holder(), release.successor());
            case LeaseRequest.Read ignored -> 0;
            case LeaseRequest.Advance ignored -> 0;
        };
    }

    private static int bytes(HolderId holder, @Nullable String successor) {
        return holder.token().length()
                + CHARACTER * (holder.name().length() + (successor == null ? 0 : successor.length()));
    }
}
