package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.witness.AgentWitnessing;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Takeover;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.guard.internal.witness.WitnessSettings;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * One version's side of the witness protocol, for two Leases. The main method runs on the classes of the latest release, so this class may use only what that
 * and the working tree both have. Its arguments are {@code holder} or {@code witness}, a kubeconfig, and the directory for the holder's state.
 */
final class WitnessPeer implements AutoCloseable {
    /** Its holder asks the witness to vouch. */
    static final String VOUCHED = "guard.process.vouched";
    /** Its holder does not, so the witness clears it for a taker. */
    static final String CLEARED = "guard.process.cleared";
    /** No promise runs out during a test. */
    static final Duration LEASE = Duration.ofMinutes(10);
    static final Duration TOLERANCE = Duration.ofHours(1);

    private static final String NAMESPACE = "default";
    private static final String CLAIM = "gate-1";
    private static final LeaseRecord.Candidate HOLDER = new LeaseRecord.Candidate("holder", "holder-uid", "node-a",
            LEASE);

    private final SystemTime time = new SystemTime("witness-peer");
    private final KubernetesClient client;
    private final Path directory;

    WitnessPeer(Path kubeconfig, Path directory) {
        this.client = new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(kubeconfig.toFile())).build();
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException {
        try (WitnessPeer peer = new WitnessPeer(Path.of(arguments[1]), Path.of(arguments[2]))) {
            if (arguments[0].equals("holder")) {
                peer.hold();
                peer.assertATakerNeedsTheWitness();
            } else {
                peer.witnessUntil(Witness.controllerId(Datagrams.random()), () -> false);
            }
        }
    }

    /** Takes both Leases, lists the witness that offers itself and responds to a ping, and lets it vouch for one of them. */
    void hold() throws IOException {
        for (String name : List.of(VOUCHED, CLEARED)) {
            AgentWitnessing agent = agent(name);
            GuardLease lease = new KubernetesGuardLease(object(name), HOLDER, "", () -> true, agent, time,
                    InstantSource.system());
            assertThat(lease.initialize()).isTrue();
            await().atMost(Stores.TIMEOUT).until(() -> {
                agent.maintain(Optional.empty());
                return lease.hold(CLAIM, true) instanceof GuardLease.Result.Held && lease.hasWitnesses(CLAIM);
            });
        }
        assertARestartedAgentIsVouchedFor();
    }

    /** Such an agent has only the state that an earlier one has saved. */
    void assertARestartedAgentIsVouchedFor() throws IOException {
        assertThat(agent(VOUCHED).extend(CLAIM)).isEqualTo(new GuardLease.Extension(read(VOUCHED).epoch(), LEASE));
    }

    void assertATakerNeedsTheWitness() throws IOException {
        assertThat(obstacle(VOUCHED)).isEqualTo(Takeover.Obstacle.VOUCHED);
        assertThat(obstacle(CLEARED)).isEqualTo(Takeover.Obstacle.NONE);
    }

    /** Offers itself in both Leases and responds on loopback. The witness stays until the returned server is closed. */
    WitnessServer witnessUntil(String id, Callable<Boolean> done) throws IOException {
        WitnessServer server = WitnessServer.bind(InetAddress.getLoopbackAddress(), 0);
        Promises promises = new Promises(new Witness("witness", "witness-uid", id, server.host(),
                server.port(), "node-b", "zone-b"), time);
        server.start(promises, e -> System.err.println("the witness cannot respond: " + e));
        await().atMost(Child.TIMEOUT).until(() -> {
            for (String name : List.of(VOUCHED, CLEARED)) {
                Optional<LeaseRecord> record = object(name).read();
                promises.observe(NAMESPACE + "/" + name, record);
                Optional<LeaseRecord> offer = record.flatMap(it -> new WitnessedLease(it).offering(promises.self()));
                if (offer.isPresent()) {
                    Optional<LeaseRecord> _ = object(name).write(offer.get());
                }
            }
            return done.call();
        });
        return server;
    }

    LeaseRecord read(String name) throws IOException {
        return object(name).read().orElseThrow();
    }

    /** How long a taker that has never seen this Lease would wait if it were deleted. */
    Duration waitAfterDeletion(String name) throws IOException {
        return takeover(name).placeholder(LeaseRecord.fresh().lasting(LEASE), marker(name)).duration();
    }

    @Override
    public void close() {
        client.close();
        time.close();
    }

    private Takeover.Obstacle obstacle(String name) throws IOException {
        Takeover takeover = takeover(name);
        LeaseRecord record = read(name);
        assertThat(record.duration()).isEqualTo(TOLERANCE);
        assertThat(takeover.observe(record).duration()).isEqualTo(LEASE);
        Duration _ = takeover.remaining(record, marker(name), LEASE);
        return takeover.obstacle();
    }

    private Takeover takeover(String name) {
        return new Takeover(NAMESPACE + "/" + name, new UdpNetwork(), time);
    }

    private AgentWitnessing agent(String name) throws IOException {
        return new AgentWitnessing(new WitnessSettings(NAMESPACE, name, HOLDER.podUid(), LEASE, TOLERANCE),
                new AgentWitnessing.Ports(object(name), marker(name), new UdpNetwork(),
                        new StateFile(directory.resolve(name)), Datagrams::random, (_, _) -> false, _ -> {}),
                time);
    }

    private Marker marker(String name) {
        return new Marker(object(PodLayout.markerName(name)));
    }

    private LeaseObject object(String name) {
        return new RemoteLeaseObject(new ClientApi(client, Stores.TIMEOUT), NAMESPACE, name);
    }

    private record StateFile(Path file) implements Holder.Memory {
        @Override
        public String load() throws IOException {
            return Files.exists(file) ? Files.readString(file) : "";
        }

        @Override
        public void save(String text) throws IOException {
            Files.writeString(file, text);
        }
    }
}
