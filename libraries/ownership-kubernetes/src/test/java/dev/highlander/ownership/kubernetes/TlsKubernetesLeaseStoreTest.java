package dev.highlander.ownership.kubernetes;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreContract;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** The contract, over TLS and HTTP/2 with the JDK's client. */
@Tag("integration")
class TlsKubernetesLeaseStoreTest extends LeaseStoreContract {
    private final World world = new World();
    private final ManualTime time = new ManualTime();
    private final KubernetesLeaseStore store;

    TlsKubernetesLeaseStoreTest() throws IOException {
        // The first TLS handshake of a JVM can take longer than the default request timeout.
        store = world.keep(new KubernetesLeaseStore(world.client(world.network()),
                KubernetesLeaseOptions.in(World.NAMESPACE).withRequestTimeout(Duration.ofSeconds(25)), time,
                time.clock()));
    }

    @Override
    protected LeaseStore store() {
        return store;
    }

    @Override
    protected void pass(Duration duration) {
        time.advance(duration);
    }

    @AfterEach
    void close() {
        world.close();
    }
}
