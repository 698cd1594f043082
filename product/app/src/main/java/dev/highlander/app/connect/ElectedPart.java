package dev.highlander.app.connect;

import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.OwnedTask;
import dev.highlander.ownership.kubernetes.KubernetesLeaseOptions;
import dev.highlander.ownership.kubernetes.KubernetesLeaseStore;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs a control plane component while this process holds its Lease. A standby takes over when that ends.
 *
 * <p>Each write carries the Lease and its epoch in two headers. The embedded API server uses them to reject the writes
 * of a replaced leader.
 */
public final class ElectedPart implements AutoCloseable {
    /** The namespace of the Leases of Kubernetes' own components. */
    static final String NAMESPACE = "kube-system";
    private static final String LEASE_HEADER = "Highlander-Lease";
    private static final String EPOCH_HEADER = "Highlander-Epoch";

    private final LeaseManager leases;

    private ElectedPart(LeaseManager leases) {
        this.leases = leases;
    }

    /**
     * Joins the election.
     *
     * @param lease for example {@code kube-scheduler}
     * @param ttl how long a standby waits after the leader's crash
     * @param id this candidate's identity
     * @param client the cluster's client; the caller closes it
     * @param part starts the component with a fenced client, and returns a handle that stops it
     * @param announce receives a line when this process gains or loses leadership
     */
    static ElectedPart start(String lease, Duration ttl, String id, KubernetesClient client,
            Function<KubernetesClient, AutoCloseable> part, TimeSource time, InstantSource clock,
            Consumer<String> announce) {
        return start(lease, ttl, id, client, headers -> acting(client.getConfiguration(), headers), part, time, clock,
                announce);
    }

    /**
     * The same with a given TTL, for clients that are not made from a configuration alone.
     *
     * @param connector creates the component's client, which must send the given headers with each request
     */
    public static ElectedPart start(String lease, Duration ttl, String id, KubernetesClient client,
            Function<Map<String, String>, KubernetesClient> connector, Function<KubernetesClient, AutoCloseable> part,
            TimeSource time, InstantSource clock, Consumer<String> announce) {
        LeaseManager leases = LeaseManager
                .over(new KubernetesLeaseStore(client, KubernetesLeaseOptions.in(NAMESPACE), time, clock), time)
                .as(id).with(election -> election.ttl(ttl)).open();
        return run(leases, lease, id, connector, part, _ -> new CountDownLatch(1).await(), announce);
    }

    /**
     * Becomes a candidate in another store, such as Redis. The Lease then only records the epoch, so that writes are fenced in the same way.
     *
     * @param election a manager over that store
     */
    static ElectedPart startOn(LeaseManager.Builder election, String lease, String id, KubernetesClient client,
            Function<KubernetesClient, AutoCloseable> part, TimeSource time, Consumer<String> announce) {
        LeaseObjectFence fence = new LeaseObjectFence(client, time);
        return run(election.as(id).fencedBy(fence).open(), lease, id,
                headers -> acting(client.getConfiguration(), headers), part, fence::monitor, announce);
    }

    private static ElectedPart run(LeaseManager leases, String lease, String id,
            Function<Map<String, String>, KubernetesClient> connector, Function<KubernetesClient, AutoCloseable> part,
            OwnedTask waiting, Consumer<String> announce) {
        leases.runWhileOwner(lease, ownership -> {
            Map<String, String> headers = Map.of(LEASE_HEADER, NAMESPACE + "/" + lease, EPOCH_HEADER,
                    ownership.epoch().toString());
            try (KubernetesClient acting = connector.apply(headers);
                    AutoCloseable _ = part.apply(acting)) {
                announce.accept(id + " acts as " + lease + " with epoch " + ownership.epoch());
                // Blocks until the end of the ownership interrupts it.
                waiting.run(ownership);
            } finally {
                announce.accept(id + " acts as " + lease + " no more");
            }
        });
        return new ElectedPart(leases);
    }

    private static KubernetesClient acting(Config config, Map<String, String> headers) {
        return KubernetesClients.open(new ConfigBuilder(config).addToCustomHeaders(headers).build());
    }

    /** Hands over and stops. */
    @Override
    public void close() {
        leases.close();
    }
}
