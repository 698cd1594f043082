package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * One guarded workload in virtual time: pods with the real agent, controllers with the real witness and taker, and an API server. Most hosts have a node of their
 * own, and their clocks differ by up to 1 %.
 */
final class World {
    static final Duration LEASE = Duration.ofSeconds(15);
    static final Duration TOLERANCE = Duration.ofMinutes(3);
    static final Duration GRACE_PERIOD = Duration.ofSeconds(30);
    static final String NAME = "default/lease";
    private static final long TICK_MILLIS = 100;
    private static final List<Double> RATES = List.of(0.995, 1.005, 1.0, 1.003, 0.997);

    final Mistake mistake;
    final Random random;
    final InstantSource clock = () -> Instant.parse("2027-01-01T00:00:00Z").plusMillis(millis());
    final Stored lease = new Stored();
    final Stored marker = new Stored();
    final List<Host> hosts = new ArrayList<>();
    final List<SimulatedPod> pods = new ArrayList<>();
    final List<String> violations = new ArrayList<>();
    /** The time of each start of the program, and of each stop signal. */
    final List<Long> starts = new ArrayList<>();
    final List<Long> stops = new ArrayList<>();
    boolean apiDown;
    /** What the pods are to do once; empty for a program that always runs. */
    String work = "";
    private long millis;
    private long highestEpoch;
    private int names;

    /** The mistakes of the protocol's models, and the traps around it that could make a program run twice. */
    enum Mistake {
        NONE, ONE_WITNESS_IS_ENOUGH, DEADLINE_FROM_THE_RESPONSE, NO_LIMIT, OLD_LIST_UNTIL_CONFIRMED,
        WITNESS_FORGETS_A_CLEARANCE, CLEARANCE_OUTLIVES_A_RENEWAL, RESTARTED_WITNESS_CLEARS_AT_ONCE,
        RESTARTED_WITNESS_VOUCHES, OLD_AGENTS_SEE_ONE_LEASE, DELETED_IS_LIKE_NEW, RESTORED_LIST_IS_TRUSTED,
        FORGED_RESPONSE_COUNTS, NO_VETO_FOR_THE_OWN_LEASE, NO_VETO_FOR_A_FREE_LEASE, REMOVED_POD_IS_EVIDENCE,
        NEIGHBOR_HAS_NO_GRACE_PERIOD, CONTROLLER_COUNTS_AS_NEIGHBOR, EVIDENCE_OVERRULES_A_WITNESS,
        OTHER_NODES_BOOT_ID_COUNTS, PHASE_ALONE_COUNTS, ONE_CLEARANCE_OF_THREE, CLEARANCES_OF_TWO_VERSIONS_ADD_UP,
        OLD_QUORUM_IS_DROPPED,
        MAJORITY_OF_BOTH_LISTS_TOGETHER, LIST_OF_THREE_LASTS_ONE_LEASE,
        NO_WAIT_AFTER_A_WRITE, RELEASE_AT_THE_STOP_SIGNAL, GRANT_FOLLOWS_THE_RELEASE, RELEASE_OUTLIVES_ITS_CLAIM
    }

    /** One object of the API server. */
    final class Stored {
        Optional<LeaseRecord> record = Optional.empty();

        Optional<LeaseRecord> write(LeaseRecord next) {
            if (!record.map(LeaseRecord::version).orElse("").equals(next.version())) {
                return Optional.empty();
            }
            return put(next, record.map(LeaseRecord::uid).orElseGet(World.this::unique));
        }

        void edit(Field field, String value) {
            record.ifPresent(old -> put(old.with(field, value), old.uid()));
        }

        /** Creates it again from a backup. */
        void restore(LeaseRecord backup) {
            restore(backup, mistake == Mistake.RESTORED_LIST_IS_TRUSTED ? backup.uid() : unique());
        }

        /** A snapshot of etcd keeps the uid. */
        void restore(LeaseRecord backup, String uid) {
            put(backup, uid);
        }

        private Optional<LeaseRecord> put(LeaseRecord next, String uid) {
            record = Optional.of(new LeaseRecord(unique(), next.fields(), uid));
            return record;
        }
    }

    World(Mistake mistake, long seed) {
        this.mistake = mistake;
        this.random = new Random(seed);
    }

    /** Adds a pod, and lets it settle. The first one gets the lease. */
    SimulatedPod pod(SimulatedPod.Kind kind) {
        SimulatedPod pod = add(new SimulatedPod(this, "pod-" + hosts.size(), rate(), kind));
        pods.add(pod);
        pass(pods.size() == 1 ? LEASE.multipliedBy(2) : LEASE);
        return pod;
    }

    /** Adds a pod on the node of another host, and does not let it settle. */
    SimulatedPod podBeside(Host neighbor, SimulatedPod.Kind kind) {
        SimulatedPod pod = new SimulatedPod(this, "pod-" + hosts.size(), rate(), kind);
        pod.node = neighbor.node;
        pod.bootId = neighbor.bootId;
        pods.add(add(pod));
        return pod;
    }

    Host controller(boolean leads) {
        Host controller = add(new SimulatedController(this, "controller-" + hosts.size(), rate(), leads));
        pass(LEASE);
        return controller;
    }

    long millis() {
        return millis;
    }

    String unique() {
        return Integer.toString(++names);
    }

    Stream<SimulatedPod> running() {
        return pods.stream().filter(SimulatedPod::runs);
    }

    LeaseRecord record() {
        return lease.record.orElseThrow();
    }

    List<String> witnesses() {
        return new WitnessedLease(record()).witnesses().stream().map(Witness::name).toList();
    }

    void pass(Duration span) {
        for (long end = millis + span.toMillis(); millis < end;) {
            millis += TICK_MILLIS;
            pods.forEach(SimulatedPod::tickGate);
            if (running().count() > 1 && violations.isEmpty()) {
                violations.add(millis + " ms: " + running().map(pod -> pod.name).toList() + " run at once");
            }
            List.copyOf(hosts).forEach(Host::tick);
        }
    }

    /** Lets time pass until the holder has just written its Lease, from which the outage tolerance counts. */
    void passUntilWritten() {
        String before = record().get(Field.RENEWED);
        for (long end = millis + TOLERANCE.toMillis(); record().get(Field.RENEWED).equals(before);) {
            if (millis > end) {
                throw new AssertionError("the holder does not write its Lease");
            }
            pass(Duration.ofMillis(TICK_MILLIS));
        }
    }

    void started(long epoch) {
        if (epoch <= highestEpoch) {
            violations.add(millis + " ms: epoch " + epoch + " starts after " + highestEpoch);
        }
        highestEpoch = epoch;
        starts.add(millis);
    }

    /** Cuts hosts off from the API server and from all others, but not from each other. */
    void isolate(Host... some) {
        String side = unique();
        for (Host host : some) {
            host.noApi = true;
            host.side = side;
        }
    }

    void heal() {
        apiDown = false;
        hosts.forEach(Host::heal);
    }

    /** Starts a host, and does not let it settle. */
    <T extends Host> T add(T host) {
        hosts.add(host);
        host.restart();
        return host;
    }

    private double rate() {
        return RATES.get(hosts.size() % RATES.size());
    }
}
