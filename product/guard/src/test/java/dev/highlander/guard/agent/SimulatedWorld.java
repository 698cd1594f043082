package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.lease.CrossClusterLease;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Three nodes in virtual time, each with the real agent and lease code and a model of gate and watchdog. A request takes time before and after its effect,
 * during which everything else goes on.
 */
final class SimulatedWorld {
    static final Duration LEASE = Duration.ofSeconds(15);
    private static final long TICK_MILLIS = 100;

    final List<Node> nodes = List.of(new Node("a", 1), new Node("b", 1.004), new Node("c", 0.996));
    final List<String> violations = new ArrayList<>();
    /** The time of each start of the program. */
    final List<Long> starts = new ArrayList<>();
    private final Store kind;
    private final Mistake mistake;
    private final Random random;
    private final InstantSource clock;
    private long millis;
    private long highestEpoch;
    private int gates;
    private int versions;
    private final List<Cluster> clusters = List.of(new Cluster(), new Cluster());
    private InProcessLeaseStore store = new InProcessLeaseStore(time(1));

    enum Store {
        KUBERNETES, LEASE_STORE,
        /** A Lease in each of two clusters, and a store that they share. */
        ACROSS_CLUSTERS
    }

    private static final class Cluster {
        Optional<LeaseRecord> record = Optional.empty();
    }

    /** A trap of the design, planted to show that the simulation finds it. */
    enum Mistake {
        NONE, RELEASES_WHILE_STOPPING, TAKES_OVER_FROM_A_DEAD_AGENT, VANISHED_IS_FREE, TRUSTS_A_SHORTENED_DURATION,
        GATE_TAKES_ANY_GRANT, DEADLINE_COUNTS_FROM_THE_RESPONSE, IGNORES_THE_SHARED_STORE, NO_WATCHDOG,
        SLOW_GATE_COUNTS_AS_DEAD
    }

    SimulatedWorld(Store kind, Mistake mistake, long seed) {
        this.kind = kind;
        this.mistake = mistake;
        this.random = new Random(seed);
        this.clock = () -> Instant.parse("2027-01-01T00:00:00Z").plusMillis(millis);
    }

    long millis() {
        return millis;
    }

    Optional<Node> running() {
        return nodes.stream().filter(node -> node.alive).findFirst();
    }

    void pass(Duration span) {
        for (long end = millis + span.toMillis(); millis < end;) {
            millis += TICK_MILLIS;
            nodes.forEach(Node::tickGate);
            nodes.forEach(Node::tickAgent);
        }
    }

    void disturb() {
        Node node = running().filter(_ -> random.nextBoolean())
                .orElseGet(() -> nodes.get(random.nextInt(nodes.size())));
        Cluster cluster = node.cluster();
        switch (random.nextInt(13)) {
            case 0 -> node.cutOff = !node.cutOff;
            case 1 -> node.frozen = !node.frozen;
            case 2 -> node.slow = !node.slow;
            case 3 -> node.agent = Optional.empty();
            case 4 -> node.stop(random.nextInt(40_000));
            case 5 -> node.restartGate();
            case 6 -> vanish(cluster);
            case 7 -> cluster.record = cluster.record.map(old -> stored(old.with(Field.DURATION_SECONDS, "1")));
            case 8 -> cluster.record = cluster.record.map(old -> stored(old.with(Field.HOLDER, "")));
            case 9 -> {
                node.agent = Optional.empty();
                node.frozen = true;
                if (mistake == Mistake.TAKES_OVER_FROM_A_DEAD_AGENT) {
                    cluster.record = cluster.record.map(old -> old.get(Field.HOLDER).equals(node.name)
                            ? stored(old.expired(clock.instant()))
                            : old);
                }
            }
            case 10 -> node.starved = !node.starved;
            case 11 -> node.crash(random.nextInt(20_000));
            default -> heal();
        }
        pass(Duration.ofMillis(random.nextInt(12_000)));
    }

    void heal() {
        nodes.forEach(node -> {
            node.cutOff = false;
            node.frozen = false;
            node.slow = false;
            node.starved = false;
        });
    }

    /** The Lease and the store are lost, or, where there are both, either. */
    private void vanish(Cluster cluster) {
        int lost = kind == Store.ACROSS_CLUSTERS ? random.nextInt(3) : 0;
        if (lost != 1) {
            cluster.record = mistake == Mistake.VANISHED_IS_FREE
                    ? cluster.record.map(old -> stored(old.expired(clock.instant())))
                    : Optional.empty();
        }
        if (lost != 2) {
            store = new InProcessLeaseStore(time(1));
        }
    }

    private LeaseRecord stored(LeaseRecord next) {
        return new LeaseRecord(Integer.toString(++versions), next.fields());
    }

    private TimeSource time(double rate) {
        return new TimeSource() {
            @Override
            public long nanos() {
                return (long) (millis * rate * 1_000_000);
            }

            @Override
            public Cancellable after(Duration delay, Runnable action) {
                return () -> {}; // wake-ups are hints, and may be lost
            }
        };
    }

    /** A pod: its agent, its gate and the program, and their way to the store. */
    final class Node implements Gate, LeaseObject, LeaseStore {
        boolean cutOff;
        private Optional<LeaseRecord> watched = Optional.empty();
        /** The gate gets no CPU while its program runs. */
        boolean starved;
        private final String name;
        private final TimeSource time;
        private boolean frozen;
        private boolean slow;
        private boolean inRequest;
        private Optional<Agent> agent = Optional.empty();
        private Optional<Grant> grant = Optional.empty();
        private String id = "";
        private State state = State.DONE;
        private boolean alive;
        private boolean crashed;
        private Set<Flag> flags = Set.of();
        private long reportedClock;
        private long epoch;
        private long deadline;
        /** When the program will have stopped, or the container is restarted. */
        private long dueAt;

        Node(String name, double rate) {
            this.name = name;
            this.time = time(rate);
        }

        void stop(long takesMillis) {
            if (state == State.RUNNING) {
                state = State.STOPPING;
                dueAt = millis + takesMillis;
            }
        }

        /** Kills the whole container, which the kubelet restarts later. */
        void crash(long restartsInMillis) {
            crashed = true;
            alive = false;
            dueAt = millis + restartsInMillis;
        }

        LeaseRecord record() {
            return cluster().record.orElseThrow();
        }

        @Override
        public Optional<GateStatus> status() {
            State told = state == State.STOPPING && mistake == Mistake.RELEASES_WHILE_STOPPING ? State.DONE : state;
            boolean dead = crashed || (starved && mistake == Mistake.SLOW_GATE_COUNTS_AS_DEAD);
            // One node has the gate of version 0.2.0.
            GateStatus status = hasBashGate()
                    ? new GateStatus(id, told, epoch, reportedClock)
                    : new GateStatus(id, told, epoch, reportedClock, flags, dead ? Liveness.DEAD : Liveness.ALIVE);
            return Optional.of(status).filter(_ -> !id.isEmpty());
        }

        @Override
        public void grant(Grant given) {
            grant = Optional.of(mistake == Mistake.DEADLINE_COUNTS_FROM_THE_RESPONSE && given.deadline() > 0
                    ? new Grant(given.gate(), given.epoch(), now() + LEASE.toMillis() / 10 * 95 / 100, given.stop())
                    : given);
        }

        @Override
        public Optional<LeaseRecord> read() throws IOException {
            return request(() -> cluster().record.map(found -> mistake == Mistake.TRUSTS_A_SHORTENED_DURATION
                    ? found.with(Field.DURATION_MILLIS, Long.toString(found.number(Field.DURATION_SECONDS) * 1000))
                    : found));
        }

        @Override
        public Optional<LeaseRecord> write(LeaseRecord next) throws IOException {
            return request(() -> {
                if (!cluster().record.map(LeaseRecord::version).orElse("").equals(next.version())) {
                    return Optional.empty();
                }
                cluster().record = Optional.of(stored(next));
                return cluster().record;
            });
        }

        @Override
        public Optional<String> announcedVersion() {
            return cluster().record.map(LeaseRecord::version).filter(_ -> !cutOff);
        }

        /** A watch that falls behind: for two seconds in three it delivers what it saw before. */
        @Override
        public Optional<LeaseRecord> watchedRecord() {
            if (!cutOff && millis / 1000 % 3 == 0) {
                watched = cluster().record;
            }
            return watched;
        }

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            try {
                return request(() -> store.submit(batch));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return () -> {};
        }

        @Override
        public void close() {}

        private Cluster cluster() {
            return clusters.get(kind == Store.ACROSS_CLUSTERS && name.equals("c") ? 1 : 0);
        }

        private <T> T request(Supplier<T> effect) throws IOException {
            travel();
            T result = effect.get();
            travel();
            return result;
        }

        private void travel() throws IOException {
            if (slow && random.nextInt(4) == 0) {
                pass(Duration.ofMillis(random.nextInt(8000)));
            }
            if (cutOff) {
                throw new IOException("cut off");
            }
        }

        private void tickAgent() {
            if (frozen || inRequest) {
                return;
            }
            if (agent.isEmpty()) {
                KubernetesGuardLease local = new KubernetesGuardLease(this,
                        new LeaseRecord.Candidate(name, name, name, LEASE), "", time, clock);
                StoreGuardLease shared = new StoreGuardLease(this, LeaseName.of("lock"), name, LEASE, time, clock);
                GuardLease lease = switch (kind) {
                    case KUBERNETES -> local;
                    case LEASE_STORE -> shared;
                    case ACROSS_CLUSTERS ->
                        mistake == Mistake.IGNORES_THE_SHARED_STORE ? local : new CrossClusterLease(local, shared);
                };
                agent = Optional.of(new Agent(this, lease, LEASE, Duration.ZERO, time, new Agent.Listener() {}));
            }
            inRequest = true;
            Duration _ = agent.orElseThrow().step();
            inRequest = false;
        }

        private void restartGate() {
            id = "gate-" + ++gates;
            state = State.WAITING;
            alive = false;
            crashed = false;
            flags = Set.of();
            epoch = 0;
            reportedClock = now();
        }

        private boolean hasBashGate() {
            return name.equals("c");
        }

        private void tickGate() {
            Optional<Grant> mine = grant
                    .filter(given -> given.gate().equals(id) || mistake == Mistake.GATE_TAKES_ANY_GRANT);
            long warning = LEASE.toMillis() / 100;
            if (crashed && millis < dueAt) {
                return;
            }
            mine.filter(given -> alive && given.epoch() == epoch)
                    .ifPresent(given -> deadline = Math.max(deadline, given.deadline()));
            // Only the watchdog acts.
            if (starved && alive && !hasBashGate() && (now() < deadline || mistake == Mistake.NO_WATCHDOG)) {
                return;
            }
            reportedClock = now();
            if (alive && now() >= deadline - warning) {
                flags = Set.of(Flag.NOT_RENEWED);
            }
            if (crashed || (state == State.DONE && millis >= dueAt)) {
                restartGate();
            } else if (alive && (now() >= deadline || (state == State.STOPPING && millis >= dueAt))) {
                alive = false;
                state = State.DONE;
                dueAt = millis + 1000;
            } else if (alive) {
                if (now() >= deadline - warning
                        || mine.filter(given -> given.stop() || given.epoch() != epoch).isPresent()) {
                    stop(30_000);
                }
            } else if (state == State.WAITING) {
                mine.filter(given -> !given.stop() && now() < given.deadline() - 2 * warning).ifPresent(this::start);
            }
        }

        private void start(Grant given) {
            running().ifPresent(
                    other -> violations.add(millis + " ms: " + name + " starts while " + other.name + " runs"));
            if (given.epoch() <= highestEpoch) {
                violations.add(
                        millis + " ms: " + name + " starts with epoch " + given.epoch() + " after " + highestEpoch);
            }
            highestEpoch = given.epoch();
            starts.add(millis);
            alive = true;
            state = State.RUNNING;
            epoch = given.epoch();
            deadline = given.deadline();
        }

        private long now() {
            return time.nanos() / 10_000_000;
        }
    }
}
