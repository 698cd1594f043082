package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The chart with each store, and with the values that change what the controllers may do. */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
class HelmChartTest {
    private final Cluster cluster;

    HelmChartTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void emptyCluster() {
        cluster.reset();
    }

    /** The cluster's DNS server answers SERVFAIL for names outside the cluster. */
    @Test
    void raft() {
        Workloads.assertRunAcrossHandOver(Release.install(cluster, "raft", "storageType: raft").controllers());
    }

    @Test
    void redis() throws IOException {
        try (StoreServer _ = StoreServer.redis(cluster)) {
            assertRunsWithStore("redis",
                    "redis: {addr: '%s', password: %s}".formatted(StoreServer.REDIS_ADDRESS, StoreServer.PASSWORD));
        }
    }

    @Test
    void postgres() throws IOException {
        try (StoreServer _ = StoreServer.postgres(cluster)) {
            assertRunsWithStore("db", "databaseURL: " + StoreServer.POSTGRES_URL);
        }
    }

    @Test
    void writesLimitedToOneNamespace() {
        Controllers controllers = Release.install(cluster, "limited", "rbac: {namespaces: [limited]}").controllers();

        Workloads.assertRunAcrossHandOver(controllers);
        Workloads.assertCronJobRuns(controllers, "first-cron");
    }

    @Test
    void allNamespaces() {
        Release release = Release.install(cluster, "everywhere", "{allNamespaces: true, replicaCount: 1}");
        cluster.createNamespace("elsewhere");

        cluster.apply("elsewhere", Workloads.process("unlabelled"));

        release.controllers().awaitHealthy("unlabelled");
        assertThat(cluster.workloadPodUids("elsewhere")).containsOnlyKeys("unlabelled-pod");
        release.controllers().assertNoCrashOrDenial();
    }

    private void assertRunsWithStore(String type, String values) {
        Controllers controllers = Release.install(cluster, type, values).controllers();
        Workloads.assertRunAcrossHandOver(controllers);
        assertThat(controllers.get("/api/dbinfo")).contains(Cluster.NODE_ADDRESS).doesNotContain(StoreServer.PASSWORD);
        assertThat(cluster.kubectl("logs -n " + controllers.namespace() + " " + controllers.leader()))
                .doesNotContain(StoreServer.PASSWORD);
    }
}
