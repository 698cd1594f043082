package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.raft.state.ReplyCodec;
import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The largest batches, encoded by the real codecs, fit an entry and a reply. */
class MessageLimitsTest {
    private static final String KEY = "€".repeat(Command.LONGEST_KEY);
    private static final String VALUE = "€".repeat(Command.LONGEST_VALUE);

    @Test
    void smallConditionalWritesThatLoseAgainstTheLargestValueFitOneReply() {
        Reply lost = new Reply.Wrote(false, new MapEntry(KEY, VALUE, 1));
        for (Command write : List.of(new Command.Put(KEY, "mine", Command.Condition.ABSENT),
                new Command.Remove(KEY, Command.Condition.unchangedSince(7)))) {
            List<List<Command>> entries = batched(write, KEY.length(), 60);

            assertThat(entries).anyMatch(entry -> entry.size() > 10).allSatisfy(
                    entry -> assertThat(ReplyCodec.encodeAll(Collections.nCopies(entry.size(), lost)).length)
                            .isLessThan(MessageLimits.REPLY - MessageLimits.ENVELOPE));
        }
    }

    @Test
    void writesOfEverySizeFitOneEntry() {
        for (int length : new int[]{0, 269, 49_000, Command.LONGEST_VALUE}) {
            Command write = new Command.Put(KEY, VALUE.substring(0, length), Command.Condition.NONE);

            assertThat(batched(write, KEY.length() + length, 140))
                    .allSatisfy(entry -> assertThat(CommandCodec.encodeAll(entry, CommandCodec.BATCHES).length)
                            .isLessThan(MessageLimits.ENTRY - MessageLimits.ENVELOPE));
        }
    }

    @Test
    void theLargestBatchOfLeaseRequestsIsSplitAndAnsweredInOrder() {
        HolderId holder = HolderId.of("😀".repeat(253), "t".repeat(64));
        LeaseName name = LeaseName.of("n".repeat(253));
        List<LeaseRequest> batch = IntStream.range(0, 10_000).<LeaseRequest>mapToObj(i -> i < 2_000
                ? new LeaseRequest.Release(name, holder, new Epoch(i), holder.name(), Duration.ZERO)
                : new LeaseRequest.Read(LeaseName.of("n" + i))).toList();
        LeaseAnswer largest = new LeaseAnswer.State(new Lease(name, Epoch.NONE, holder, null, Duration.ZERO));
        List<LeaseRequest> sent = new ArrayList<>();

        List<LeaseAnswer> answers = MessageLimits.inEntries(batch, entry -> {
            sent.addAll(entry);
            List<LeaseAnswer> replies = Collections.nCopies(entry.size(), largest);
            assertThat(CommandCodec.encode(new Command.Leases(entry)).length).isLessThan(MessageLimits.ENTRY);
            assertThat(ReplyCodec.encode(new Reply.Leases(replies)).length).isLessThan(MessageLimits.REPLY);
            return CompletableFuture.completedStage(replies);
        }).toCompletableFuture().join();

        assertThat(sent.equals(batch)).isTrue();
        assertThat(answers.size()).isEqualTo(batch.size());
    }

    private static List<List<Command>> batched(Command write, int characters, int count) {
        List<List<Command>> entries = new ArrayList<>();
        CompletableFuture<Void> committed = new CompletableFuture<>();
        WriteBatcher batcher = new WriteBatcher(commands -> {
            entries.add(commands);
            return committed.thenApply(ignored -> Collections.nCopies(commands.size(), new Reply.Wrote(true, null)));
        }, new ManualTime());
        for (int i = 0; i < count; i++) {
            batcher.write(write, characters);
        }
        committed.complete(null);
        assertThat(entries.stream().mapToInt(List::size).sum()).isEqualTo(count);
        return entries;
    }
}
