package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.pod.PodGates;
import dev.highlander.guard.internal.witness.Holder;
import dev.highlander.guard.lease.CrossClusterLease;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a pod's agent tells its gates when the lease is lost before their deadline. In a pause, time passes everywhere but on the holder's machine. */
class PausedMachineTest {
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final Duration RENEWAL = LEASE.dividedBy(6);
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private final ManualTime machineTime = new ManualTime();
    private final ManualTime worldTime = new ManualTime();
    private final MemoryLease object = new MemoryLease();
    private final ErasableStore store = new ErasableStore();
    private final Container main = new Container("main");
    private final Container sidecar = new Container("sidecar");

    enum Kind {
        KUBERNETES, STORE, ACROSS_CLUSTERS
    }

    @ParameterizedTest
    @EnumSource
    void everyContainerIsKilledAtTheFirstRenewalThatFindsASuccessor(Kind kind) throws IOException {
        Agent agent = holder(kind);
        GuardLease _ = takeOver(kind);
        assertOrders(agent, "kill");
    }

    @Test
    void aResumedHolderKillsItsProgramEvenIfTheSuccessorsRenewTimeLooksOld() throws IOException {
        Agent agent = holder(Kind.KUBERNETES);
        GuardLease _ = takeOver(Kind.KUBERNETES);
        object.stored = object.stored.map(record -> record.with(LeaseRecord.Field.RENEWED, "2026-01-01T00:00:00Z"));
        assertOrders(agent, "kill");
    }

    @ParameterizedTest
    @EnumSource
    void aResumedHolderKillsItsProgramIfASuccessorHasReleasedTheLease(Kind kind) throws IOException {
        Agent agent = holder(kind);
        takeOver(kind).release("successor", false, Duration.ZERO);
        assertOrders(agent, "kill");
    }

    @ParameterizedTest
    @EnumSource
    void aResumedHolderStopsGracefullyIfTheLeaseRecordIsLost(Kind kind) throws IOException {
        Agent agent = holder(kind);
        object.stored = Optional.empty();
        store.data = new InProcessLeaseStore(worldTime);
        assertThat(successor(kind).hold("successor", true)).isInstanceOf(GuardLease.Result.Denied.class);
        assertOrders(agent, "stop");
    }

    /** The order must come with the next renewal, and no later step may replace it. */
    private void assertOrders(Agent agent, String order) {
        for (int i = 0; i < 2; i++) {
            machineTime.pass(RENEWAL);
            Duration _ = agent.step();
            assertThat(main.orders).containsExactly("run", order);
            assertThat(sidecar.orders).containsExactly("run", order);
        }
    }

    private Agent holder(Kind kind) throws IOException {
        InstantSource clock = () -> START.plusNanos(machineTime.nanos());
        KubernetesGuardLease local = new KubernetesGuardLease(object,
                new LeaseRecord.Candidate("holder", "", "", LEASE), "", machineTime, clock);
        StoreGuardLease shared = new StoreGuardLease(store, LeaseName.of("db"), "holder", LEASE, machineTime, clock);
        assertThat(local.initialize()).isTrue();
        assertThat(shared.initialize()).isTrue();
        GuardLease lease = switch (kind) {
            case KUBERNETES -> local;
            case STORE -> shared;
            case ACROSS_CLUSTERS -> new CrossClusterLease(local, shared);
        };
        Pod pod = new Pod();
        PodGates gates = new PodGates(
                new PodGates.Settings(GuardedContainer.parse("sidecar.proxy"), LEASE, PodGates.Completion.NEVER, false),
                spec -> spec.name().isEmpty() ? main : sidecar, pod, () -> "claim", () -> false, machineTime);
        Agent agent = new Agent(gates, new PodLease(lease, pod, machineTime), LEASE, Duration.ZERO, machineTime,
                new Agent.Listener() {});
        Duration _ = agent.step();
        return agent;
    }

    private GuardLease takeOver(Kind kind) throws IOException {
        GuardLease successor = successor(kind);
        assertThat(successor.hold("successor", true)).isInstanceOf(GuardLease.Result.Denied.class);
        worldTime.pass(LEASE.multipliedBy(2));
        assertThat(successor.hold("successor", true)).isInstanceOf(GuardLease.Result.Held.class);
        return successor;
    }

    /** Across clusters it is in the other one, so only the shared store shows it. */
    private GuardLease successor(Kind kind) {
        InstantSource clock = () -> START.plusNanos(worldTime.nanos());
        return kind == Kind.KUBERNETES
                ? new KubernetesGuardLease(object, new LeaseRecord.Candidate("successor", "", "", LEASE), "", worldTime,
                        clock)
                : new StoreGuardLease(store, LeaseName.of("db"), "successor", LEASE, worldTime, clock);
    }

    /** A gate that records its orders, and whose program never ends. */
    private final class Container implements Gate {
        final List<String> orders = new ArrayList<>();
        private final String name;
        private long grantedEpoch;

        Container(String name) {
            this.name = name;
        }

        @Override
        public Optional<GateStatus> status() {
            GateStatus.State state = grantedEpoch == 0 ? GateStatus.State.WAITING : GateStatus.State.RUNNING;
            return Optional.of(new GateStatus(name, state, grantedEpoch, machineTime.nanos() / 10_000_000, Set.of(),
                    GateStatus.Liveness.ALIVE));
        }

        @Override
        public void grant(Grant grant) {
            grantedEpoch = grant.epoch();
            orders.add(grant.stop() ? "stop" : "run");
        }

        @Override
        public void kill(String id, long epoch) {
            assertThat(id).isEqualTo(name);
            orders.add("kill");
        }
    }

    private static final class Pod implements PodLease.Pod, Holder.Memory {
        private String saved = "";

        @Override
        public boolean isDeleted() {
            return false;
        }

        @Override
        public boolean hasOtherPreStopHook() {
            return false;
        }

        @Override
        public String load() {
            return saved;
        }

        @Override
        public void save(String text) {
            saved = text;
        }
    }

    private static final class MemoryLease implements LeaseObject {
        Optional<LeaseRecord> stored = Optional.empty();
        private int version;

        @Override
        public Optional<LeaseRecord> read() {
            return stored;
        }

        @Override
        public Optional<LeaseRecord> write(LeaseRecord record) {
            if (!record.version().equals(stored.map(LeaseRecord::version).orElse(""))) {
                return Optional.empty();
            }
            stored = Optional.of(new LeaseRecord(Integer.toString(++version), record.fields()));
            return stored;
        }

        @Override
        public Optional<String> announcedVersion() {
            return Optional.empty();
        }
    }

    private final class ErasableStore implements LeaseStore {
        InProcessLeaseStore data = new InProcessLeaseStore(worldTime);

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            return data.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return () -> {};
        }

        @Override
        public void close() {}
    }
}
