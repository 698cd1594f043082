package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.commit;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static dev.highlander.controlplane.store.contract.Samples.present;
import static dev.highlander.controlplane.store.contract.Samples.text;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import dev.highlander.testkit.FaultProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that starts or reconnects loads the newest snapshot and replays the log after it. */
@Tag("integration")
class RestartTest {
    private static final Range ALL = Range.collection("configmaps");
    private static final Duration LONG = Duration.ofSeconds(30);
    /** A snapshot after some twenty changes. */
    private static final StoreOptions SMALL = StoreOptions.defaults().writing(1 << 20, 20_000);

    private final Server server = Server.shared();
    private final String database = server.database();
    private final List<Store> opened = new ArrayList<>();

    private Store open(StoreOptions options) {
        Store store = server.open(database, config -> config.pollInterval(Duration.ofMillis(50)), options);
        opened.add(store);
        return store;
    }

    @AfterEach
    void close() {
        opened.forEach(Store::close);
    }

    /** Creates one document of about a KiB for each name, and deletes every fourth again. */
    private static void write(Store store, String names, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            Event event = commit(store,
                    Change.create(key("default", names + i), document(names + i + "x".repeat(1000))));
            if (i % 4 == 3) {
                commit(store, Change.delete(event.key(), event.revision()));
            }
        }
    }

    /** Changes the same document over and over. */
    private void writeUntilSnapshots(Store store, int count) throws Exception {
        write(store, "n", 40);
        Event last = add(store, key("default", "busy"));
        while (snapshots().size() < count) {
            for (int i = 0; i < 20; i++) {
                last = commit(store, Change.update(last.key(), last.revision(), document(i + "x".repeat(1000))));
            }
        }
    }

    private List<String> snapshots() {
        return server.query(database,
                "select revision from highlander_snapshots where finished is not null order by 1");
    }

    /** Deletes obsolete log entries and snapshots regardless of their age. */
    private void forget() {
        server.execute(database, "update highlander_log set written = written - interval '1 hour'");
        while (!server.query(database, "select highlander_forget_1(500)").getFirst().equals("0")) {
            assertThat(snapshots()).isNotEmpty();
        }
    }

    private static List<String> contents(Store store) {
        List<String> contents = new ArrayList<>();
        for (Entry entry : store.latest().range(ALL)) {
            contents.add(entry.key() + " " + entry.created() + " " + entry.modified() + " " + text(entry) + " "
                    + entry.document().index());
        }
        return contents;
    }

    @Test
    void aServerStartsFromTheNewestSnapshotAndTheLogAfterIt() throws Exception {
        Store first = open(SMALL);
        writeUntilSnapshots(first, 2);
        forget();
        add(first, key("default", "last"));
        long rows = Long.parseLong(server.query(database, "select min(revision) from highlander_log").getFirst());
        assertThat(rows).as("the oldest revision in the log").isPositive();

        Store second = open(SMALL);

        assertThat(contents(second)).isEqualTo(contents(first));
        assertThat(second.size()).isEqualTo(first.size());
        Revision snapshot = new Revision(Long.parseLong(snapshots().getLast()));
        assertThat(second.oldest()).isEqualTo(snapshot);
        try (Watch watch = second.watch(ALL, snapshot)) {
            // Later changes are still in the history, so a client can resume its watch.
            assertThat(watch.poll(Duration.ZERO, 10_000)).hasSize(
                    (int) (second.view().revision().value() - snapshot.value()));
        }
        assertThat(add(second, key("default", "more")).revision()).isEqualTo(first.latest().revision());
    }

    @Test
    void laggingServerReloadsSnapshotAndEndsItsWatches() throws Exception {
        Store first = open(SMALL);
        try (FaultProxy proxy = new FaultProxy(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))) {
            Store lagging = PostgresStore.open(Server.config(database, proxy.port())
                    .pollInterval(Duration.ofMillis(50)).build(), StoreOptions.defaults());
            opened.add(lagging);
            try (Watch watch = lagging.watch(ALL, Revision.ZERO)) {
                proxy.sever();
                writeUntilSnapshots(first, 2);
                forget();

                proxy.heal();

                assertThatThrownBy(() -> watch.poll(LONG, 10)).isInstanceOf(CompactedException.class);
            }
            assertThat(contents(lagging)).isEqualTo(contents(first));
            Event next = add(lagging, key("default", "next"));
            assertThat(present(first.latest().get(next.key())).modified()).isEqualTo(next.revision());
        }
    }

    @Test
    void lostChangesEndWatchesAndReuseNoRevision() throws Exception {
        Store one = open(StoreOptions.defaults());
        Store other = open(StoreOptions.defaults());
        write(one, "n", 8);
        Revision seen = other.latest().revision();
        try (Watch atOne = one.watch(ALL, seen); Watch atOther = other.watch(ALL, seen)) {
            // Simulate a failover to a lagging standby.
            server.execute(database, "delete from highlander_log where revision > 5");

            assertThatThrownBy(() -> atOne.poll(LONG, 10)).isInstanceOf(CompactedException.class);
            assertThatThrownBy(() -> atOther.poll(LONG, 10)).isInstanceOf(CompactedException.class);
        }

        Event next = add(one, key("default", "next"));

        assertThat(next.revision().value()).isGreaterThan(seen.value() + 1000);
        assertThat(other.latest().revision()).isEqualTo(next.revision());
        assertThat(contents(other)).isEqualTo(contents(one)).hasSize(4);
        assertThatThrownBy(() -> other.watch(ALL, seen)).isInstanceOf(CompactedException.class);
        assertThat(contents(open(StoreOptions.defaults()))).isEqualTo(contents(one));
    }

    @Test
    void changeInFlightIsRetriedAfterDatabaseLosesChanges() throws Exception {
        Store store = server.open(database, config -> config.pollInterval(Duration.ofMinutes(1)),
                StoreOptions.defaults());
        opened.add(store);
        write(store, "n", 8);
        Key lost = key("default", "n7");
        assertThat(store.view().get(lost)).isNull();
        server.execute(database, "delete from highlander_log where revision > 5");

        // The store has not detected the loss yet.
        Event event = add(store, key("default", "next"));

        assertThat(event.revision().value()).isGreaterThan(1000);
        assertThat(contents(store)).hasSize(4);
    }

    @Test
    void changesThatWereLostWhileNobodyWasUpAreMissedAtTheNextStart(@TempDir Path folder) throws Exception {
        Path memory = folder.resolve("seen");
        Store store = PostgresStore.open(server.config(database).build(), memory, StoreOptions.defaults());
        write(store, "n", 8);
        Revision seen = store.latest().revision();
        store.close();
        // No changes are missing, so restarts succeed.
        PostgresStore.open(server.config(database).build(), memory, StoreOptions.defaults()).close();

        // Simulate restoring a backup.
        server.execute(database, "delete from highlander_log where revision > 5");
        assertThatThrownBy(
                () -> PostgresStore.open(server.config(database).build(), memory, StoreOptions.defaults()).close())
                .isInstanceOf(ChangesLostException.class).hasMessageContaining("it knew revision " + seen)
                .hasMessageContaining("ends with revision 5");

        opened.add(PostgresStore.open(server.config(database).acceptLoss(true).build(), memory,
                StoreOptions.defaults()));
        assertThat(opened.getLast().latest().revision().value()).isGreaterThan(seen.value() + 1000);
        opened.removeLast().close();
        PostgresStore.open(server.config(database).build(), memory, StoreOptions.defaults()).close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRecoveryWritesBeforeClientsSeeTheOlderData(boolean restarted, @TempDir Path folder) throws Exception {
        Key record = key("default", "record");
        Key lost = key("default", "lost");
        AtomicBoolean remembered = new AtomicBoolean();
        LossRecovery recovery = (current, loss) -> {
            remembered.set(loss.known() != null && loss.known().get(lost) != null);
            Document any = requireNonNull(current.get(key("default", "kept"))).document();
            return current.get(record) == null ? Optional.of(List.of(Change.create(record, any))) : Optional.empty();
        };
        Supplier<Store> start = () -> PostgresStore.open(server.config(database).acceptLoss(true).build(),
                folder.resolve("seen"), StoreOptions.defaults(), recovery);
        opened.add(start.get());
        add(opened.getLast(), key("default", "kept"));
        add(opened.getLast(), lost);
        if (restarted) {
            opened.removeLast().close();
        }
        server.execute(database, "delete from highlander_log where revision > 1");
        if (restarted) {
            opened.add(start.get());
        }

        View first = opened.getLast().latest();
        assertThat(first.get(lost)).isNull();
        assertThat(first.get(record)).isNotNull();
        assertThat(remembered.get()).isEqualTo(!restarted);
    }

    @Test
    void serverStartsAfterItsLastChangeWasCompacted(@TempDir Path folder) throws Exception {
        Path memory = folder.resolve("seen");
        PostgresStore.open(server.config(database).build(), memory, StoreOptions.defaults()).close();
        Store other = open(SMALL);
        writeUntilSnapshots(other, 2);
        forget();

        Store late = PostgresStore.open(server.config(database).build(), memory, StoreOptions.defaults());
        opened.add(late);

        assertThat(contents(late)).isEqualTo(contents(other));
    }
}
