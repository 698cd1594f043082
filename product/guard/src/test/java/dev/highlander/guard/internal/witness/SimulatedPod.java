package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;

import dev.highlander.guard.agent.Agent;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.Witnessing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The real agent, with a model of its gate. The program ignores the stop signal, and counts as running for as long as a grant allows it to. */
final class SimulatedPod extends Host implements Gate, LeaseObject, Holder.Memory, AgentWitnessing.Pods {
    private static final long WARNING = LEASE.toMillis() / 100;
    private static final Set<Field> NEW_FIELDS = Set.of(Field.WITNESS_TERMS, Field.WITNESSES, Field.WITNESS_OFFERS,
            Field.SETTLED, Field.FORCE_FAILOVER, Field.RECORDED_UID, Field.WITNESS_QUORUM, Field.WRITE_INTERVAL,
            Field.RELEASE_HASHES);

    final List<String> log = new ArrayList<>();
    /** The gate does not run, so it misses its deadline and may later take a grant that revives the program. */
    boolean gatePaused;
    /** Requests to the API server time out, instead of failing at once. */
    boolean hangs;
    boolean outOfService;
    /** The API server no longer has the pod, whether or not it runs. */
    boolean removed;
    /** What the API server shows, whether or not a kubelet has reported it. */
    boolean failedPhase;
    /** Its watch of the Lease works, so it does not have to wait for its next request to see a change. */
    boolean watches = true;
    /** Runs before a write is sent. */
    Consumer<LeaseRecord> beforeWrite = _ -> {};
    /** Runs between a write and its response. */
    Consumer<LeaseRecord> afterWrite = _ -> {};
    private final Kind kind;
    private boolean terminated;
    private boolean stepping;
    private Optional<Agent> agent = Optional.empty();
    private Optional<AgentWitnessing> witnessing = Optional.empty();
    private String saved = "";
    private long maintainAt;
    private String id = "";
    private State state = State.DONE;
    private boolean signalled;
    private long clock;
    private long epoch;
    private long deadline;
    private long restartAt;
    private long exitAt = Long.MAX_VALUE;
    private State afterExit = State.DONE;
    private Optional<Grant> grant = Optional.empty();

    enum Kind {
        CURRENT,
        /** With an outage tolerance of zero. */
        NO_WITNESSES,
        /** A taker that knows no witnesses, and neither reads nor changes their annotations. */
        RELEASED
    }

    SimulatedPod(World world, String name, double rate, Kind kind) {
        super(world, name, rate);
        this.kind = kind;
    }

    boolean runs() {
        return state == State.RUNNING && now() < deadline;
    }

    /** The machine has started again: its memory volume is empty. */
    void reboot() {
        saved = "";
        bootId = world.unique();
        restartGate();
        restart();
    }

    /** The program ends after so long, and its gate reports that state. Until then it is stopping. */
    void exit(Duration after, State reported) {
        exitAt = state == State.RUNNING ? world.millis() + after.toMillis() : Long.MAX_VALUE;
        afterExit = reported;
    }

    /** The agent restarts beside a gate that has the claim of an ended one, and runs the program if it is granted. */
    void reviveClaim(String claim, long claimedEpoch) {
        id = claim;
        epoch = claimedEpoch;
        state = State.RUNNING;
        gatePaused = true;
        grant = Optional.empty();
        deadline = 0;
        restart();
    }

    /** Its kubelet has stopped every container, and the agent has not released the lease. */
    void terminate() {
        terminated = true;
        failedPhase = true;
        frozen = true;
        state = State.DONE;
    }

    /** A restored etcd has the pod again, and its kubelet starts it. */
    void reappear() {
        terminated = false;
        failedPhase = false;
        removed = false;
        frozen = false;
        saved = "";
        restartGate();
        restart();
    }

    @Override
    String newId() {
        return Witness.agentId(world.unique());
    }

    @Override
    public boolean isOutOfService(String holder, String uid) {
        return world.pods.stream().anyMatch(pod -> pod.name.equals(holder) && pod.outOfService);
    }

    @Override
    public Optional<AgentWitnessing.Location> locate() {
        boolean anyNode = world.mistake == Mistake.REMOVED_POD_IS_EVIDENCE
                || world.mistake == Mistake.OTHER_NODES_BOOT_ID_COUNTS;
        return Optional.of(new AgentWitnessing.Location(anyNode ? world.pods.getFirst().node : node,
                world.mistake == Mistake.REMOVED_POD_IS_EVIDENCE ? "" : bootId,
                world.mistake == Mistake.NEIGHBOR_HAS_NO_GRACE_PERIOD ? Duration.ZERO : World.GRACE_PERIOD));
    }

    @Override
    public Map<String, String> read(String podName) throws IOException {
        return request(() -> world.pods.stream().filter(pod -> pod.name.equals(podName) && !pod.removed).findFirst()
                .map(SimulatedPod::fields).orElse(Map.of()));
    }

    private Map<String, String> fields() {
        return Map.of("/metadata/uid", name, "/status/phase", failedPhase ? "Failed" : "Running",
                "/spec/containers/0/name", "main",
                terminated || world.mistake == Mistake.PHASE_ALONE_COUNTS
                        ? "/status/containerStatuses/0/state/terminated/exitCode"
                        : "/status/containerStatuses/0/restartCount",
                "0");
    }

    @Override
    boolean isWitness() {
        return kind == Kind.CURRENT;
    }

    @Override
    void start() throws IOException {
        Duration tolerance = isWitness()
                ? TOLERANCE.multipliedBy(world.mistake == Mistake.NO_LIMIT ? 10 : 1)
                : Duration.ZERO;
        AgentWitnessing current = new AgentWitnessing(
                new WitnessSettings("default", "lease", name, LEASE, tolerance, world.work),
                new AgentWitnessing.Ports(remote(world.lease), marker(), this, this,
                        () -> world.mistake == Mistake.RELEASE_OUTLIVES_ITS_CLAIM ? "constant" : world.unique(),
                        this, log::add),
                time);
        promises.filter(_ -> kind == Kind.CURRENT).ifPresent(current::listenTo);
        witnessing = Optional.of(current).filter(_ -> kind != Kind.RELEASED);
        agent = Optional.of(new Agent(this,
                new KubernetesGuardLease(this, new LeaseRecord.Candidate(name, name, node, LEASE), world.work,
                        () -> true,
                        kind == Kind.RELEASED ? new Witnessing() {} : current, time, world.clock),
                LEASE, Duration.ZERO, time, new Agent.Listener() {}));
    }

    @Override
    void step() throws IOException {
        // One tick later, so that witnesses have seen a new holder's key. The real network sends a ping again instead.
        boolean woken = witnessing.filter(AgentWitnessing::needsMaintenance).isPresent();
        stepping = true;
        Duration _ = agent.orElseThrow().step();
        stepping = false;
        if (witnessing.isPresent() && (world.millis() >= maintainAt || woken)) {
            maintainAt = world.millis() + LEASE.toMillis() / 6;
            witnessing.get().maintain(promises.map(Promises::self));
        }
    }

    @Override
    void heal() {
        super.heal();
        gatePaused = false;
        hangs = false;
    }

    @Override
    void travel() throws IOException {
        if (hangs && !reachesApi()) {
            awaitResponse(agent.orElseThrow().requestTimeout());
            throw new IOException("timed out");
        }
        super.travel();
    }

    @Override
    void awaitResponse(Duration span) throws IOException {
        for (long end = world.millis() + span.toMillis(); world.millis() < end;) {
            world.pass(Duration.ofMillis(Math.min(end - world.millis(), LEASE.toMillis() / 30)));
            if (stepping && kind == Kind.CURRENT) {
                agent.orElseThrow().whileWaiting();
            }
        }
    }

    @Override
    public Optional<LeaseRecord> read() throws IOException {
        return request(() -> world.lease.record).map(this::understood);
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord next) throws IOException {
        proposed = new WitnessedLease(next).witnesses();
        beforeWrite.accept(next);
        Optional<LeaseRecord> written = request(() -> {
            Optional<LeaseRecord> stored = world.lease.write(sent(next));
            stored.ifPresent(afterWrite);
            return stored;
        });
        written.ifPresent(record -> confirmed = new WitnessedLease(record).witnesses());
        return written.map(this::understood);
    }

    @Override
    public Optional<String> announcedVersion() {
        return world.lease.record.map(LeaseRecord::version).filter(_ -> watches && reachesApi());
    }

    @Override
    public String load() {
        return saved;
    }

    @Override
    public void save(String text) {
        saved = text.isEmpty() && world.mistake == Mistake.GRANT_FOLLOWS_THE_RELEASE ? saved : text;
    }

    @Override
    public Optional<GateStatus> status() {
        boolean early = exitAt != Long.MAX_VALUE && world.mistake == Mistake.RELEASE_AT_THE_STOP_SIGNAL;
        return Optional.of(new GateStatus(id, early ? afterExit : state, epoch, clock,
                signalled ? Set.of(Flag.NOT_RENEWED) : Set.of(),
                Liveness.ALIVE)).filter(_ -> !id.isEmpty());
    }

    @Override
    public void grant(Grant given) {
        grant = Optional.of(world.mistake == Mistake.DEADLINE_FROM_THE_RESPONSE && given.deadline() > 0
                ? new Grant(given.gate(), given.epoch(), now() + LEASE.toMillis() / 10 * 95 / 100, given.stop())
                : given);
    }

    void tickGate() {
        Optional<Grant> mine = grant.filter(given -> given.gate().equals(id));
        mine.filter(given -> given.epoch() == epoch)
                .ifPresent(given -> deadline = Math.max(deadline, given.deadline()));
        if (gatePaused || terminated) {
            return;
        }
        clock = now();
        if (state == State.RUNNING) {
            boolean handOver = mine.filter(given -> given.stop() && given.deadline() > 0).isPresent();
            if (!signalled && (now() >= deadline - WARNING || mine.filter(Grant::stop).isPresent())) {
                signalled = true;
                world.stops.add(world.millis());
            }
            if (now() >= deadline || handOver || world.millis() >= exitAt) {
                state = world.millis() >= exitAt ? afterExit : State.DONE;
                restartAt = world.millis() + 1000;
            }
        } else if (state == State.WAITING) {
            mine.filter(given -> !given.stop() && now() < given.deadline() - 2 * WARNING).ifPresent(given -> {
                world.started(given.epoch());
                state = State.RUNNING;
                epoch = given.epoch();
                deadline = given.deadline();
            });
        } else if (world.millis() >= restartAt) {
            restartGate();
        }
    }

    private void restartGate() {
        id = "gate-" + world.unique();
        state = State.WAITING;
        signalled = false;
        exitAt = Long.MAX_VALUE;
        epoch = 0;
        clock = now();
    }

    private LeaseRecord understood(LeaseRecord stored) {
        if (kind == Kind.NO_WITNESSES && world.mistake == Mistake.NO_WAIT_AFTER_A_WRITE) {
            return stored.with(Field.WITNESS_TERMS,
                    stored.get(Field.WITNESS_TERMS).replace("," + LEASE.toMillis() + ",", ",1,"));
        }
        if (kind != Kind.RELEASED) {
            return stored;
        }
        LeaseRecord record = world.mistake == Mistake.OLD_AGENTS_SEE_ONE_LEASE
                ? new WitnessedLease(stored).shortened()
                : stored;
        for (Field field : NEW_FIELDS) {
            record = record.with(field, "");
        }
        return record;
    }

    private LeaseRecord sent(LeaseRecord next) {
        LeaseRecord record = next.duration().compareTo(TOLERANCE) > 0 ? next.lasting(TOLERANCE) : next;
        if (world.mistake == Mistake.LIST_OF_THREE_LASTS_ONE_LEASE && !next.get(Field.WITNESS_QUORUM).isEmpty()) {
            record = record.lasting(LEASE);
        }
        Set<Field> unknown = switch (kind) {
            case RELEASED -> NEW_FIELDS;
            case CURRENT, NO_WITNESSES -> Set.of();
        };
        for (Field field : unknown) {
            record = record.with(field, world.lease.record.map(old -> old.get(field)).orElse(""));
        }
        return record;
    }

    private long now() {
        return time.nanos() / 10_000_000;
    }
}
