package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.Watch;
import dev.highlander.testsupport.SystemMessages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** During a database outage callers get accurate errors, and afterwards the store recovers by itself. */
@Tag("long")
class OutageTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void aDatabaseThatStopsAndStartsAgainStopsWritesOnly(@TempDir Path folder) throws Exception {
        try (Server server = Server.in(folder)) {
            String database = server.database();
            try (Store store = server.open(database,
                    config -> config.patience(Duration.ofMillis(500)).pollInterval(Duration.ofMillis(100)),
                    StoreOptions.defaults());
                    Watch watch = store.watch(Range.collection("configmaps"), Revision.ZERO)) {
                add(store, key("default", "before"));
                server.stop();

                assertThatThrownBy(
                        () -> store.commit(Change.create(key("default", "x"), document("x"))).get(30, TimeUnit.SECONDS))
                        .hasCauseInstanceOf(StoreException.class)
                        .hasMessageContaining("PostgreSQL at postgres://postgres@127.0.0.1");
                assertThatThrownBy(store::latest).isInstanceOf(StoreException.class)
                        .hasMessageContaining(SystemMessages.connectionRefused());
                assertThat(store.view().count(Range.collection("configmaps"))).isEqualTo(1);
                assertThat(watch.poll(Duration.ZERO, 10)).hasSize(1);
                await().atMost(LONG).until(() -> store.statistics().writes().failure() != null);

                server.startAgain();

                await().atMost(LONG).until(() -> store.statistics().writes().failure() == null);
                assertThat(store.latest().revision()).isEqualTo(new Revision(1));
                assertThat(add(store, key("default", "x")).revision()).isEqualTo(new Revision(2));
                assertThat(watch.poll(LONG, 10)).hasSize(1);
            }
        }
    }
}
