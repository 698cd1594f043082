package dev.highlander.app.connect.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.testsupport.server.RedisServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RedisStoreTest {
    @Test
    void aLockWaitsForReplicasUnlessTheirNumberIsSetAndTheControllerDoesNot(@TempDir Path folder) throws Exception {
        try (RedisServer server = RedisServer.start(folder); SystemTime time = new SystemTime("test")) {
            // As a primary that has had a replica stores it.
            server.raw(raw -> raw.set("highlander-replicas", "1 earlier"));
            InstantSource clock = InstantSource.system();
            HighlanderConfig byDefault = config(server, "");
            try (LeaseStore controller = OwnershipStores.lookInto(byDefault, RedisStoreTest::noCluster, time, clock);
                    LeaseStore lock = OwnershipStores.forGuard(byDefault, RedisStoreTest::noCluster, time, clock);
                    LeaseStore withZero = OwnershipStores.forGuard(config(server, ", replicas: 0"),
                            RedisStoreTest::noCluster, time, clock)) {
                // A request's timeout of a second can pass on a busy machine.
                for (LeaseStore store : new LeaseStore[]{controller, withZero}) {
                    assertThat(await().ignoreExceptions().until(() -> acquire(store), answer -> true))
                            .isInstanceOf(LeaseAnswer.Granted.class);
                }
                assertThatThrownBy(() -> acquire(lock)).hasCauseInstanceOf(LeaseStoreException.class);
            }
        }
    }

    private static HighlanderConfig config(RedisServer server, String more) throws InvalidConfigException {
        return ConfigReader.read("test", "redis: {addr: '127.0.0.1:" + server.port() + "'" + more + "}\n",
                new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host")).config();
    }

    private static LeaseAnswer acquire(LeaseStore store) {
        return store.acquire(LeaseName.of("shared"), HolderId.of("ann", "1"), Duration.ofMinutes(1))
                .toCompletableFuture().join();
    }

    private static KubernetesClient noCluster() {
        throw new AssertionError("Redis needs no Kubernetes client");
    }
}
