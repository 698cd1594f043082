package dev.highlander.workloads.simulation;

import static java.util.Objects.requireNonNull;

import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One run in virtual time: its nodes and pods, the network between them, and the Leases. A request takes no time, and fails at once if it has no way. */
final class Cluster implements TimeSource {
    static final long TICK = 500;
    static final long NEVER = -1_000_000_000;
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    /** Longer than the two minutes for which the leader distrusts what it sees after an outage. */
    private static final long AFTERMATH = 150_000;

    final Scenario scenario;
    final Shape shape;
    final List<Fault> faults;
    final Mistake mistake;
    final Path folder;
    final RandomGenerator random;
    final InstantSource clock = () -> instant(now());
    final List<Machine> nodes;
    /** Also those that are gone from the API server and still run. */
    final List<PodModel> pods = new ArrayList<>();
    final List<Pod> markers = new ArrayList<>();
    final ControlPlane controlPlane;
    final Checker checker;
    /** How many faults of each kind are in progress. */
    int apiOutages;
    int webhookOutages;
    int pauses;
    /** Counts the events that make the leader reconcile. */
    int changes;
    private final Map<String, LeaseRecord> leases = new HashMap<>();
    private final TreeMap<Long, List<Runnable>> agenda = new TreeMap<>();
    private final List<String> history = new ArrayList<>();
    private long now;
    private int ids;

    Cluster(Scenario scenario, long seed, Mistake mistake, Path folder, Statistics statistics) {
        this.random = new SplittableRandom(seed);
        this.scenario = scenario;
        this.shape = scenario.shape(random);
        this.faults = scenario.faults(shape, random);
        this.mistake = mistake;
        this.folder = folder;
        this.nodes = IntStream.range(0, shape.nodes()).mapToObj(index -> new Machine(this, index)).toList();
        this.controlPlane = new ControlPlane(this);
        this.checker = new Checker(this, statistics);
        leases.put(Shape.LEASE_NAME, new LeaseRecord("0", LeaseRecord.fresh().fields(), Shape.LEASE_NAME));
        faults.forEach(fault -> in(fault.atSecond(), () -> fault.begin(this)));
    }

    /** Runs until the first violation, or until the faults are over and the program has been up for a while. */
    Optional<Checker.Violation> run() {
        long disturbedAt = 0;
        while (checker.violation().isEmpty() && (since(disturbedAt, checker.downAt()) < AFTERMATH)) {
            now += TICK;
            while (!agenda.isEmpty() && agenda.firstKey() <= now) {
                agenda.pollFirstEntry().getValue().forEach(Runnable::run);
            }
            disturbedAt = agenda.isEmpty() ? disturbedAt : now;
            nodes.forEach(Machine::tick);
            controlPlane.tick();
            pods.forEach(PodModel::tick);
            pods.removeIf(pod -> pod.removed && !pod.hasContainers());
            mistake.disturb(this);
            checker.tick(now - disturbedAt);
        }
        return checker.violation();
    }

    @Override
    public long nanos() {
        return now * 1_000_000;
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        throw new UnsupportedOperationException("the simulation has no timers");
    }

    /** In milliseconds, as are all times and spans of the model. */
    long now() {
        return now;
    }

    /** The time since the latest of these. */
    long since(long one, long other) {
        return now - Math.max(one, other);
    }

    static Instant instant(long millis) {
        return START.plusMillis(millis);
    }

    /** As Kubernetes writes a time. */
    static String timestamp(long millis) {
        return START.plusSeconds(millis / 1000).toString();
    }

    void in(int seconds, Runnable action) {
        agenda.computeIfAbsent(now + seconds * 1000L, _ -> new ArrayList<>()).add(action);
    }

    String unique() {
        return Integer.toString(++ids);
    }

    void log(String line) {
        history.add(now / 1000.0 + " " + line);
    }

    String describe() {
        return shape + "\n" + faults + "\n"
                + String.join("\n", history.subList(Math.max(0, history.size() - 50), history.size()));
    }

    Stream<GuardedPodModel> guarded() {
        return pods.stream().filter(GuardedPodModel.class::isInstance).map(GuardedPodModel.class::cast);
    }

    Stream<ControllerPod> controllers() {
        return pods.stream().filter(ControllerPod.class::isInstance).map(ControllerPod.class::cast);
    }

    Optional<GuardedPodModel> guarded(String name) {
        return guarded().filter(pod -> pod.name.equals(name)).findFirst();
    }

    Optional<Machine> node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst();
    }

    LeaseRecord lease() {
        return requireNonNull(leases.get(Shape.LEASE_NAME));
    }

    List<Witness> witnesses() {
        return new WitnessedLease(lease()).witnesses();
    }

    /** A compare-and-swap. */
    Optional<LeaseRecord> write(String name, LeaseRecord next) {
        LeaseRecord before = leases.get(name);
        if (!next.version().equals(before == null ? "" : before.version())) {
            return Optional.empty();
        }
        LeaseRecord stored = new LeaseRecord(unique(), next.fields(), name);
        leases.put(name, stored);
        if (before != null && name.equals(Shape.LEASE_NAME)
                && !before.with(Field.RENEWED, stored.get(Field.RENEWED)).fields().equals(stored.fields())) {
            changes++;
            checker.leaseChanged(before, stored);
        }
        return Optional.of(stored);
    }

    LeaseObject leaseFrom(Machine node, String name) {
        return new LeaseObject() {
            @Override
            public Optional<LeaseRecord> read() throws IOException {
                node.connect();
                return Optional.ofNullable(leases.get(name))
                        .map(found -> mistake.decorate(found, node, Cluster.this));
            }

            @Override
            public Optional<LeaseRecord> write(LeaseRecord record) throws IOException {
                node.connect();
                return Cluster.this.write(name, record);
            }
        };
    }

    Network networkFrom(Machine node) {
        return (witnesses, question, _) -> {
            Map<Witness, Boolean> responses = new HashMap<>();
            witnesses.forEach(witness -> reach(node.partitions, witness)
                    .flatMap(promises -> promises.respond(question.to(witness)))
                    .ifPresent(granted -> responses.put(witness, granted)));
            return responses;
        };
    }

    /** The process that listens at a witness's address, for somebody behind these partitions. */
    Optional<Promises> reach(Set<String> partitions, Witness witness) {
        return pods.stream().filter(pod -> pod.name.equals(witness.host()) && pod.node().partitions.equals(partitions))
                .findFirst().flatMap(PodModel::promises);
    }
}
