package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.contract.Samples;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Large batches pass through every internal size limit. */
@Tag("long")
class LargeBatchTest {
    private final Server server = Server.shared();
    private final String database = server.database();

    private Store open() {
        return server.open(database, config -> config.answerTimeout(Duration.ofMinutes(1)), StoreOptions.defaults());
    }

    private static Change large(String name, int bytes) {
        Document small = document(name);
        return Change.create(key("default", name), new Document(small.head(), new byte[bytes], small.index()));
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLogWithBatchesLargerThanOneReadOpensAndIsFollowed() throws Exception {
        try (Store writer = open(); Store follower = open()) {
            // One change, because batches of several no longer grow so large.
            Samples.commit(writer, large("first", 9 << 20));
            Samples.commit(writer, large("second", 9 << 20));
            assertThat(follower.latest().revision()).isEqualTo(new Revision(2));
            add(writer, key("default", "after"));
            assertThat(follower.latest().revision()).isEqualTo(new Revision(3));
        }
        try (Store restarted = open()) {
            assertThat(restarted.view().revision()).isEqualTo(new Revision(3));
        }
    }

    @Test
    void splitsBacklogIntoBatchesThatPreviousReleaseCanRead() throws Exception {
        try (Store store = open();
                Connection other = server.connect(database);
                Statement lock = other.createStatement()) {
            lock.execute("begin; lock highlander_log in share mode");
            List<CompletableFuture<Outcome>> writes = IntStream.range(0, 20)
                    .mapToObj(i -> store.commit(large("n" + i, 1_000_000))).toList();
            lock.execute("commit");

            assertThat(writes).allSatisfy(write -> assertThat(write.join()).isInstanceOf(Outcome.Committed.class));
        }
        assertThat(server.query(database, "select max(octet_length(payload)) < 4 << 20 from highlander_log"))
                .containsExactly("t");
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLogThatCannotBeReadOnIsAnErrorAndNoEndlessLoop() throws Exception {
        try (Store store = open()) {
            add(store, key("default", "a"));
            add(store, key("default", "b"));
        }
        server.execute(database, "delete from highlander_log where revision = 1");

        assertThatThrownBy(this::open).isInstanceOf(StoreException.class)
                .hasMessageContaining("ends with revision 2, but nothing in it follows revision 0");
    }
}
