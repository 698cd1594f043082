package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Measures what a client of PostgreSQL on a ReadWriteOnce volume sees. It runs only when it is named, and its methods' names are the parts that
 * {@code scripts/e2e} selects. The order puts the current chart's CRDs before those of the release.
 */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
@Tag(EndToEnd.MEASUREMENT)
@TestMethodOrder(MethodOrderer.MethodName.class)
@Timeout(value = 8, unit = TimeUnit.HOURS)
class VolumeOutageTest {
    private static final int RUNS = Integer.getInteger("e2e.runs", 1);
    /** Beyond the eviction, which comes 300 s after the node has been silent for 50 s. The pod then stays terminating. */
    private static final Duration PLAIN_WAIT = Duration.ofMinutes(7);

    private final Cluster cluster;

    VolumeOutageTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void guarded() throws Exception {
        measure(Database.guarded(cluster), "guarded");
    }

    @Test
    void shortLease() throws Exception {
        measure(Database.guarded(cluster).withLease(Duration.ofSeconds(3)), "lease of 3 s");
    }

    @Test
    void plain() throws Exception {
        try (Database database = Database.plain(cluster)) {
            database.start();
            Outage outage = database.fault("plain, node cut of " + PLAIN_WAIT.toSeconds() + " s", "cut");
            await("the plain StatefulSet does not fail over").during(PLAIN_WAIT).atMost(PLAIN_WAIT.plusMinutes(1))
                    .until(() -> !outage.hasEnded());
            outage.report();
        }
    }

    @Test
    void replacement() throws Exception {
        try (Database database = Database.plain(cluster)) {
            database.start();
            for (int run = 1; run <= RUNS; run++) {
                String name = "plain, replacement on the same node " + run;
                database.disks().onlyOn(database.node(), () -> database.deletePod(name).awaitEnd());
                database.assertIntact();
                database.drain("plain, replacement on the other node " + run);
                database.assertIntact();
            }
        }
    }

    private static void measure(Database database, String name) throws Exception {
        try (database) {
            database.start();
            for (int run = 1; run <= RUNS; run++) {
                if (run > 1) {
                    database.drain(name + ", drain before run " + run);
                    database.assertIntact();
                }
                cut(database, name + ", node cut " + run);
            }
        }
    }

    private static void cut(Database database, String name) throws Exception {
        database.fault(name, "cut").awaitEnd();
        database.disks().fault("reconnect");
        database.assertIntact();
    }
}
