package dev.highlander.ownership.kubernetes;

import static dev.highlander.ownership.kubernetes.World.acquire;
import static dev.highlander.ownership.kubernetes.World.call;
import static dev.highlander.ownership.kubernetes.World.granted;
import static dev.highlander.ownership.kubernetes.World.held;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreContract;
import dev.highlander.ownership.session.SessionLeaseStore;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The contract once more, with leases held in sessions, and what a renewal costs then. */
class SessionsTest extends LeaseStoreContract {
    private final World world = new World();
    private final ManualTime time = new ManualTime();
    private final Gate gate = new Gate(world.cluster.handler());
    private final LeaseStore store = process("pod-a");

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

    @Test
    void renewalsOfAHundredLeasesWriteOneObject() {
        HolderId ann = HolderId.of("ann", "1");
        for (int i = 0; i < 100; i++) {
            granted(acquire(store, LeaseName.of("lease-" + i), "ann#1", ttl()));
        }
        int before = gate.count("PUT");
        time.advance(ttl().dividedBy(3));
        assertThat(call(store.renew(LeaseName.of("lease-0"), ann, new Epoch(1), ttl())))
                .isEqualTo(new LeaseAnswer.Renewed());
        assertThat(gate.count("PUT")).isEqualTo(before + 1);
        // client-go's candidates go by what the object says.
        assertThat(world.object(LeaseName.of("lease-0")).getSpec().getLeaseDurationSeconds()).isEqualTo(300);
    }

    @Test
    void takesSessionLeaseOnlyAfterObservingItUnchangedForTtl() {
        LeaseStore other = process("pod-b");
        LeaseName lease = LeaseName.of("orders");
        granted(acquire(store, lease, "ann#1", ttl()));
        time.advance(Duration.ofSeconds(10));
        assertThat(held(acquire(other, lease, "bob#1", ttl())).lease().remaining()).isEqualTo(ttl());

        time.advance(ttl());
        assertThat(granted(acquire(other, lease, "bob#1", ttl()))).isEqualTo(2);
        assertThat(call(store.renew(lease, HolderId.of("ann", "1"), new Epoch(1), ttl())))
                .isInstanceOf(LeaseAnswer.Lost.class);
    }

    private LeaseStore process(String name) {
        KubernetesLeaseStore objects = world.store(world.keep(gate.client()), time, time.clock());
        return new SessionLeaseStore(objects, time, name, new Random(name.hashCode()), Duration.ZERO);
    }
}
