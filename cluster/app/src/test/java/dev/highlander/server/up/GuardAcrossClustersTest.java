package dev.highlander.server.up;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.SingletonController;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters with real agents and processes, and a real store. The controller of the east stops while its pod runs on, and the west replaces it. */
@Tag("long")
@Timeout(600)
class GuardAcrossClustersTest {
    private static final String NO_WORKLOADS = "{tenant: other, workloads: {}}";

    @AutoClose
    private final SystemTime time = new SystemTime("test-time");

    @TempDir
    Path folder;

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void onRedis() throws Exception {
        try (RedisServer redis = RedisServer.start(folder)) {
            theWestWaitsUntilTheEastHasStopped(Map.of("HIGHLANDER_REDIS_URI", redis.uri()), Map.of());
        }
    }

    @Test
    void onPostgresWithAUserFromTheSecret() throws Exception {
        try (PostgresServer postgres = PostgresServer.start()) {
            String server = "@127.0.0.1:" + postgres.port() + "/postgres?sslmode=disable";
            theWestWaitsUntilTheEastHasStopped(
                    Map.of("HIGHLANDER_STORAGE_TYPE", "db", "HIGHLANDER_DATABASE_URL",
                            "postgres://postgres:controllers-own" + server),
                    Map.of("HIGHLANDER_DATABASE_URL", "postgres://postgres:agents-own" + server));
        }
    }

    private void theWestWaitsUntilTheEastHasStopped(Map<String, String> store, Map<String, String> secret)
            throws Exception {
        try (RunningWorld east = RunningWorld.start(Files.createDirectory(folder.resolve("east")), NO_WORKLOADS);
                RunningWorld west = RunningWorld.start(Files.createDirectory(folder.resolve("west")), NO_WORKLOADS,
                        TestServices.SECOND_RANGE)) {
            for (RunningWorld world : secret.isEmpty() ? List.<RunningWorld>of() : List.of(east, west)) {
                world.kubectl().resource(new SecretBuilder().withNewMetadata().withName("highlander-guard-store")
                        .withNamespace("default").endMetadata().withStringData(secret).build()).create();
            }
            try (AutoCloseable _ = controller("east", east, store)) {
                awaitLong().until(() -> !beats().isEmpty());
            }
            try (AutoCloseable _ = controller("west", west, store)) {
                awaitLong().ignoreExceptions()
                        .until(() -> agentLog(west).contains("waiting for the lease holder=east/p-pod"));
                assertThat(beats()).allMatch(beat -> beat.startsWith("east"));
                assertThat(west.kubectl().pods().inNamespace("default").withName("p-pod").get().toString())
                        .doesNotContain("controllers-own", "***");

                east.kubectl().pods().inNamespace("default").withName("p-pod").withGracePeriod(0).delete();
                awaitLong().until(() -> beats().stream().filter(beat -> beat.startsWith("west")).count() > 20);
            }
        }
        assertThat(beats()).as("no beat of the east after one of the west").isSorted();
        assertThat(beats().stream().map(beat -> Long.parseLong(beat.substring("east ".length()))).distinct().toList())
                .as("epochs").isSorted().hasSizeGreaterThan(1);
    }

    private AutoCloseable controller(String cluster, RunningWorld world, Map<String, String> store) throws Exception {
        Map<String, String> environment = new HashMap<>(store);
        environment.put("HIGHLANDER_LEADER_LOCK_TTL", "5s");
        HighlanderConfig config = ConfigReader.read("config.yaml", """
                id: %1$s
                cluster: {name: %1$s, lossPolicy: replace, lossTimeout: 20s}
                workloads:
                  processes:
                    - name: p
                      image: none
                      guard: {}
                      script: {commands: ['while :; do echo %1$s $HIGHLANDER_EPOCH >>%2$s; sleep 0.1; done']}
                """.formatted(cluster, folder.resolve("beats")),
                new ConfigSources(Optional.empty(), environment, Map.of(), "host")).config();
        OwnershipStore leases = OwnershipStores.open(config, world::kubectl, time, InstantSource.system());
        SingletonController controller = SingletonController.start(config, false, world.kubectl(), leases, time,
                InstantSource.system(), new HighlanderMetrics(false), System.out::println, () -> {});
        return () -> {
            controller.close();
            leases.close();
        };
    }

    private static String agentLog(RunningWorld world) {
        return world.kubectl().pods().inNamespace("default").withName("p-pod").inContainer("highlander-guard").getLog();
    }

    private List<String> beats() throws IOException {
        Path file = folder.resolve("beats");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }
}
