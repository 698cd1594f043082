package dev.highlander.app.connect.stores;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.testsupport.server.MariaDbServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MySqlStoreTest {
    @Test
    void controllersAndLocksShareTheLeasesOfAMySqlUrl(@TempDir Path folder) throws Exception {
        try (MariaDbServer server = new MariaDbServer(folder); SystemTime time = new SystemTime("test")) {
            HighlanderConfig config = ConfigReader.read("test",
                    "storageType: db\ndatabaseURL: mysql://ann:a%26b@" + server.address() + "/shop?sslMode=disable\n",
                    new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host")).config();
            try (LeaseStore controller = OwnershipStores.lookInto(config, MySqlStoreTest::noCluster, time,
                    InstantSource.system());
                    LeaseStore lock = OwnershipStores.forGuard(config, MySqlStoreTest::noCluster, time,
                            InstantSource.system())) {
                assertThat(acquire(controller, "ann")).isInstanceOf(LeaseAnswer.Granted.class);
                assertThat(acquire(lock, "bob")).isInstanceOf(LeaseAnswer.Held.class);
            }
        }
    }

    private static LeaseAnswer acquire(LeaseStore store, String holder) {
        LeaseRequest request = new LeaseRequest.Acquire(LeaseName.of("shared"), HolderId.of(holder, "1"),
                Duration.ofMinutes(1));
        return store.submit(List.of(request)).toCompletableFuture().join().getFirst();
    }

    private static KubernetesClient noCluster() {
        throw new AssertionError("a database needs no Kubernetes client");
    }
}
