package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.witness.AgentWitnessing;
import dev.highlander.guard.internal.witness.Datagrams;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessServer;
import dev.highlander.guard.internal.witness.WitnessSettings;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Controllers as witnesses, and the leader as a taker. The test plays the agent, with its real protocol over loopback. */
@Tag("integration")
class WitnessesTest {
    private static final Duration LEASE = Duration.ofMinutes(30);
    private static final Duration TOLERANCE = Duration.ofHours(10);
    private static final String NAME = "guard.process.job";

    private final WorkloadCluster cluster = new WorkloadCluster();
    private final WitnessServer server = WitnessServer.bind(InetAddress.getLoopbackAddress(), 0);
    private final List<IOException> failures = new CopyOnWriteArrayList<>();

    WitnessesTest() throws IOException, InterruptedException {}

    @AfterEach
    void close() {
        server.close();
        cluster.close();
        assertThat(failures).isEmpty();
    }

    @Test
    void aControllerThatDoesNotLeadVouchesAndTheLeaderNeedsItsClearance() throws Exception {
        Pod pod = start();
        AgentWitnessing protocol = protocol(pod);
        KubernetesGuardLease agent = agent(pod, protocol);
        agent.hold("gate", true);
        cluster.until("it is unprotected", () -> guard().protection().equals("Unprotected"));
        assertThat(guard().protectionMessage()).contains("no standby or controller on another node");

        WorkloadController standby = cluster.standby();
        Promises promises = new Promises(
                new Witness("standby", "place", "id", server.host(), server.port(), "elsewhere", ""), cluster.time);
        server.start(promises, failures::add);
        try (AutoCloseable _ = standby.tasks().serveAsWitness(promises)) {
            cluster.until("it is offered", () -> guard().protectionMessage().contains("has not reached standby"));
            agent.hold("gate", false);
            protocol.maintain(Optional.empty());
            agent.hold("gate", false);
            cluster.until("it is protected", () -> guard().protection().equals("Protected"));
            assertThat(guard().witnesses()).containsExactly("standby");
            cluster.until("the standby shows the holder too",
                    () -> "job-pod".equals(standby.queries().reports().getFirst().details().get("holder")));
            assertThat(record().duration()).isEqualTo(TOLERANCE);

            for (int i = 0; i < 3; i++) {
                cluster.pass(LEASE.dividedBy(2));
                assertThat(agent.extend("gate").duration()).isEqualTo(LEASE);
            }
            cluster.until("it runs on witnesses", () -> guard().protection().equals("OnWitnesses"));
            assertThat(standby.queries().reports().getFirst().details()).containsEntry("protection", "OnWitnesses");
            assertThat(guard().holder()).isEqualTo("job-pod");
            assertThat(record().isFree()).isFalse();

            cluster.pass(LEASE);
            awaitRemoval(pod);
            assertThat(record().get(Field.CAUSE)).isEqualTo("expired");
        }
    }

    @Test
    void aDeletedLeaseThatHadWitnessesIsWaitedOutUntilAnOperatorForcesIt() throws Exception {
        Pod pod = start();
        assertThat(lease(PodLayout.markerName(NAME)).write(LeaseRecord.fresh().lasting(TOLERANCE))).isPresent();
        agent(pod, protocol(pod)).hold("gate", true);
        cluster.until("it holds", () -> guard().holder().equals("job-pod"));
        // The status loses its holder before the leader has read its placeholder back, which starts the wait.
        cluster.reconcileDelay = Duration.ofMillis(300);
        cluster.client.leases().inNamespace("default").withName(NAME).delete();
        cluster.until("nobody holds", () -> guard().holder().isEmpty());

        cluster.pass(LEASE.multipliedBy(2));
        cluster.reconcileDelay = Duration.ZERO;
        cluster.until("it waits", () -> guard().protection().equals("AwaitingWitnesses"));
        assertThat(record().duration()).as("for agents of 0.2.0").isEqualTo(TOLERANCE);
        assertThat(guard().protectionMessage()).endsWith(new WitnessedLease(record()).forceCommand("default", NAME));

        assertThat(lease(NAME).write(record().with(Field.FORCE_FAILOVER, record().get(Field.EPOCH)))).isPresent();
        cluster.until("it is freed a lease later", () -> {
            cluster.pass(LEASE.dividedBy(5));
            return record().isFree();
        });
    }

    @Test
    void aNodeThatIsSilentJustAfterAnOutageKeepsItsPods() throws Exception {
        Pod pod = start();
        cluster.leader().standDown();
        cluster.client.resource(new NodeBuilder().withNewMetadata().withName("other").endMetadata().withNewStatus()
                .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus().build()).create();
        cluster.client.nodes().withName("node").editStatus(node -> new NodeBuilder(node).editStatus()
                .editFirstCondition().withStatus("Unknown").endCondition().endStatus().build());
        cluster.client.pods().resource(pod).editStatus(unready -> {
            unready.getStatus().getConditions().forEach(condition -> condition.setStatus("False"));
            return unready;
        });
        cluster.lead();
        cluster.idle();
        assertThat(exists(pod)).isTrue();

        cluster.pass(LEASE.dividedBy(2));
        awaitRemoval(pod);
    }

    private Pod start() {
        cluster.configure(Workloads.process(
                "{name: job, image: busybox, command: [run], args: [job], guard: {leaseDuration: 30m, outageTolerance: 10h}}"));
        cluster.lead();
        cluster.until("the pod runs", () -> cluster.all(Pod.class).stream()
                .anyMatch(pod -> "Running".equals(pod.getStatus().getPhase())));
        return cluster.all(Pod.class).getFirst();
    }

    /** The kubelet is not run: it would count the lost program as still running. */
    private void awaitRemoval(Pod pod) {
        await().atMost(Duration.ofMinutes(1)).until(() -> !exists(pod));
    }

    private boolean exists(Pod pod) {
        return cluster.all(Pod.class).stream()
                .anyMatch(other -> other.getMetadata().getUid().equals(pod.getMetadata().getUid()));
    }

    private AgentWitnessing protocol(Pod pod) throws IOException {
        Holder.Memory none = new Holder.Memory() {
            @Override
            public String load() {
                return "";
            }

            @Override
            public void save(String text) {}
        };
        return new AgentWitnessing(new WitnessSettings("default", NAME, pod.getMetadata().getUid(), LEASE, TOLERANCE),
                new AgentWitnessing.Ports(lease(NAME), new Marker(lease(PodLayout.markerName(NAME))), new UdpNetwork(),
                        none, Datagrams::random, (_, _) -> false, _ -> {}),
                cluster.time);
    }

    private KubernetesGuardLease agent(Pod pod, AgentWitnessing protocol) {
        return new KubernetesGuardLease(lease(NAME),
                new LeaseRecord.Candidate("job-pod", pod.getMetadata().getUid(), "node", LEASE), "", () -> true,
                protocol, cluster.time, cluster.clock);
    }

    private GuardStatus guard() {
        return cluster.status("job").guard();
    }

    private LeaseRecord record() {
        try {
            return lease(NAME).read().orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RemoteLeaseObject lease(String name) {
        return new RemoteLeaseObject(new ClientApi(cluster.client, Duration.ofMinutes(1)), "default", name);
    }
}
