package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.time.ManualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteBatcherTest {
    private record Entry(List<String> keys, CompletableFuture<List<Reply>> replies) {
        void commit() {
            replies.complete(keys.stream().map(WriteBatcherTest::reply).toList());
        }
    }

    private final ManualTime time = new ManualTime();
    private final List<Entry> log = new CopyOnWriteArrayList<>();
    private final WriteBatcher batcher = new WriteBatcher(commands -> {
        Entry entry = new Entry(commands.stream().map(command -> ((Command.Remove) command).key()).toList(),
                new CompletableFuture<>());
        log.add(entry);
        return entry.replies();
    }, time);

    @Test
    void writesShareAnEntryOnlyWhileThePipelineIsFullAndEachGetsItsOwnReply() {
        List<CompletableFuture<Reply>> replies = write(1, "a", "b", "c", "d");
        assertThat(log).extracting(Entry::keys).containsExactly(List.of("a"), List.of("b"));

        log.getFirst().commit();
        log.getLast().commit();

        assertThat(log.getLast().keys()).containsExactly("c", "d");
        assertThat(replies.get(1)).isNotDone();
        assertThat(replies.get(2)).isCompletedWithValue(reply("c"));
        assertThat(replies.get(3)).isCompletedWithValue(reply("d"));
    }

    @Test
    void entriesThatHangDelayNobodyBeyondTheLinger() throws Exception {
        write(1, "a", "b", "c", "d");

        time.pass(WriteBatcher.LINGER);

        assertThat(TestGroup.await("sent", () -> log.size() == 3 ? log.getLast().keys() : null))
                .containsExactly("c", "d");
    }

    @Test
    void aFailedEntryFailsItsWritesAloneAndFreesThePipeline() {
        List<CompletableFuture<Reply>> replies = write(1, "a", "b", "c");

        log.getFirst().replies().completeExceptionally(new RaftException("no leader"));
        log.getLast().commit();

        assertThat(replies.getFirst()).isCompletedExceptionally();
        assertThat(replies.getLast()).isCompletedWithValue(reply("c"));
    }

    @Test
    void aBatchIsBoundedInCountAndSize() {
        write(1, IntStream.range(0, WriteBatcher.PIPELINE + WriteBatcher.MAX_WRITES + 1).mapToObj(Integer::toString)
                .toArray(String[]::new));
        write(WriteBatcher.MAX_CHARACTERS * 2 / 3, "large", "larger");

        for (int i = 0; i < log.size(); i++) {
            log.get(i).commit();
        }

        assertThat(log).extracting(entry -> entry.keys().size()).containsExactly(1, 1, WriteBatcher.MAX_WRITES, 2, 1);
    }

    private List<CompletableFuture<Reply>> write(int characters, String... keys) {
        return List.of(keys).stream().map(
                key -> batcher.write(new Command.Remove(key, Command.Condition.NONE), characters).toCompletableFuture())
                .toList();
    }

    private static Reply reply(String key) {
        return new Reply.Wrote(false, new MapEntry(key, "", 1));
    }
}
