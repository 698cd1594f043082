package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.commit;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static dev.highlander.controlplane.store.contract.Samples.outcome;
import static dev.highlander.controlplane.store.contract.Samples.present;
import static dev.highlander.controlplane.store.contract.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testsupport.server.RedisServer;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One server hears nothing of another's writes, because they use different channels, and it polls only once a minute. */
@Tag("integration")
class StaleServerTest {
    private static final Key KEY = key("default", "a");

    private final String database = Server.shared().database();
    @AutoClose
    private final Store current = Server.shared().open(database, config -> config.events(RedisServer.shared().uri()),
            StoreOptions.defaults());
    @AutoClose
    private final Store stale = Server.shared().open(database, config -> config.pollInterval(Duration.ofMinutes(1)),
            StoreOptions.defaults());

    @Test
    void aLinearizableReadHasEveryAcknowledgedWrite() throws Exception {
        for (int i = 0; i < 5; i++) {
            Revision written = add(current, key("default", "n" + i)).revision();
            assertThat(stale.latest().revision()).isEqualTo(written);
        }
    }

    @Test
    void aChangeThatPassesOnlyOnTheStaleReplicaConflicts() throws Exception {
        Revision read = add(stale, KEY).revision();
        commit(current, Change.update(KEY, read, document("first")));

        assertThat(outcome(stale, Change.update(KEY, read, document("second")))).isInstanceOfSatisfying(
                Outcome.Conflict.class, conflict -> assertThat(text(present(conflict.current()))).isEqualTo("first"));
    }

    @Test
    void aChangeThatFailsOnlyOnTheStaleReplicaIsCommitted() throws Exception {
        for (int i = 0; i < 5; i++) {
            Revision created = add(current, KEY).revision();
            assertThat(outcome(stale, Change.delete(KEY, created))).isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void aWriteIsAcknowledgedOnlyWithAllThatPrecedeIt() throws Exception {
        add(stale, key("default", "first"));
        add(current, KEY);

        assertThat(add(stale, key("default", "b")).revision()).isEqualTo(new Revision(3));
        assertThat(stale.view().get(KEY)).isNotNull();
    }
}
