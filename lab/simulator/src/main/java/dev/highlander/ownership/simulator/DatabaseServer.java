package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.FailoverWait;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Models one server of a replicated database: its lease records, clock, client sessions and replication stream.
 *
 * <p>Writes reach the replica in order, after a lag. With synchronous replication, a response is sent only after that,
 * so an acknowledged write is never lost.
 *
 * @param <R> the record stored for each lease
 */
final class DatabaseServer<R> implements LeaseServer {
    /**
     * The maximum delay, in nanoseconds, until an ended session is counted in the statistics and removed from the
     * session list.
     */
    private static final long COUNTED_WITHIN = 40_000_000;

    private final SimulationContext context;
    private final World world;
    private final ServerRules<R> rules;
    private final Machine machine;
    private final Map<LeaseName, R> kept = new HashMap<>();
    private final Map<LeaseName, StoreGeneration> generations = new HashMap<>();
    private final List<Session> sessions = new ArrayList<>();
    private final Session adminSession;

    /** The replica's state, followed by the writes in flight to it. */
    private final Map<LeaseName, R> replicated = new HashMap<>();
    private final ArrayDeque<Write<R>> inFlight = new ArrayDeque<>();
    private final ArrayDeque<Waiting<R>> waiting = new ArrayDeque<>();
    /** The maximum replication lag, unless the replica is stalled. */
    private long lag;
    private long replicaStalledUntil;
    private boolean deposed;

    private long run;
    private long lastRestart;
    private long kills;
    private long abandoned;
    /** Whether this server was promoted from a replica. */
    private boolean promoted;
    /** The wall clock time of the first request after the promotion. */
    private @Nullable Long promotionNoticed;

    /** A lease's record after a write, and when it reaches the replica. */
    private static final class Write<R> {
        final LeaseName lease;
        final R left;
        long arrival;

        Write(LeaseName lease, R left, long arrival) {
            this.lease = lease;
            this.left = left;
            this.arrival = arrival;
        }
    }

    /** An action that waits for a write to be replicated. */
    private record Waiting<R>(@Nullable Write<R> write, Runnable action) {}

    /** Creates an empty server. */
    DatabaseServer(SimulationContext context, ServerRules<R> rules, String name, long wallOffset) {
        this.context = context;
        this.world = context.world();
        this.rules = rules;
        this.machine = new Machine(world, name, context.scenario().drawDrift(world), wallOffset);
        this.adminSession = new Session(this, machine, new Network.Link(), List.of(), Map.of());
        for (LeaseName lease : context.leases()) {
            kept.put(lease, rules.untouched(lease));
            replicated.put(lease, rules.untouched(lease));
            generations.put(lease, new StoreGeneration());
        }
        lag = context.scenario().servers().lag();
        run = world.now() + 1;
        lastRestart = run;
    }

    /** Creates a server by promoting another server's replica. */
    DatabaseServer(DatabaseServer<R> before, String name, long wallOffset) {
        this(before.context, before.rules, name, wallOffset);
        promoted = true;
        before.deliver();
        for (LeaseName lease : context.leases()) {
            R has = Objects.requireNonNull(before.replicated.get(lease));
            kept.put(lease, rules.copy(has));
            replicated.put(lease, rules.copy(has));
            generations.put(lease, Objects.requireNonNull(before.generations.get(lease)));
        }
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public void execute(List<LeaseRequest> batch, Session session, Consumer<List<LeaseAnswer>> answer) {
        if (rules.bindsSessions() && session.isSevered()) {
            return;
        }
        List<LeaseAnswer> answers = new ArrayList<>(batch.size());
        boolean wrote = false;
        long now = machine.wall();
        FailoverWait wait = failoverWait(now);
        for (LeaseRequest request : wait.restrict(batch)) {
            endGenerationIfRevoked(request, now);
            LeaseAnswer said = rules.apply(recordOf(request.lease()), request, now, session);
            answers.add(wait.answer(batch.get(answers.size()), said));
            world.note(() -> machine.name() + "    " + request + " -> " + said);
            if (changed(request, said)) {
                wrote = true;
                replicate(request.lease());
                if (said instanceof LeaseAnswer.Released || request instanceof LeaseRequest.Advance) {
                    wake(request.lease());
                }
            }
        }
        List<StoreGeneration> generationsThen = batch.stream().map(request -> generationOf(request.lease())).toList();
        Runnable leave = () -> {
            for (int i = 0; i < batch.size(); i++) {
                context.checker().answered(batch.get(i), answers.get(i), generationsThen.get(i));
            }
            answer.accept(answers);
        };
        if (context.scenario().servers().synchronous() && (wrote || rules.readsWhatIsReplicated())) {
            whenReplicated(inFlight.peekLast(), leave);
        } else {
            leave.run();
        }
    }

    @Override
    public void open(Session session) {
        sessions.add(session);
    }

    @Override
    public void closed(Session session) {
        if (sessions.remove(session)) {
            session.close();
            delist(session, () -> abandoned++);
            notifySessionEnded();
        }
    }

    @Override
    public void moved(Session from, Session to) {
        if (rules.bindsSessions() && machine.isUp() && to.isOpen()) {
            long now = machine.wall();
            kept.forEach((lease, row) -> {
                rules.moved(row, from, to, now);
                replicate(lease);
            });
        }
    }

    /** Identifies the server's current run. It changes on each restart, and whenever all sessions are reset. */
    long run() {
        return run;
    }

    /** The time of the last full restart. */
    long lastRestart() {
        return lastRestart;
    }

    /** The server's count of sessions killed by an administrator, which may lag. */
    long killsCounted() {
        return kills;
    }

    /** The server's count of sessions whose clients disconnected, which may lag. */
    long abandonedCounted() {
        return abandoned;
    }

    /** Whether each client has a dedicated session, as opposed to one from a shared pool. */
    boolean keepsSessions() {
        return context.scenario().servers().sessions();
    }

    /** Records that a lease is about to be taken over before it expires, because its holder's session has ended. */
    void recordSessionTakeover(LeaseName lease, @Nullable Session session) {
        world.count(Occurrence.SESSION_TAKEOVERS);
        if (session != null && session.isMistakenForDead()) {
            generations.compute(lease,
                    (_, generation) -> context.checker().expiringEarly(lease, Objects.requireNonNull(generation)));
        }
    }

    void advance(LeaseName lease, Epoch atLeast) {
        if (machine.isUp()) {
            execute(List.of(new LeaseRequest.Advance(lease, atLeast)), adminSession, _ -> {});
        }
    }

    /** Steps the wall clock. A forward step makes leases expire early. */
    void jump(long ahead) {
        machine.jump(ahead);
        if (ahead > 0) {
            generations.replaceAll(context.checker()::expiringEarly);
            generations.keySet().forEach(context.checker()::excused);
        }
    }

    void stallReplica(long duration) {
        deliver();
        replicaStalledUntil = Math.max(replicaStalledUntil, world.now() + duration);
        for (Write<R> write : inFlight) {
            write.arrival = Math.max(write.arrival, replicaStalledUntil);
        }
    }

    /** Ends a replication stall, and limits the lag to 1 ms. */
    void healReplica() {
        lag = Math.min(lag, 1_000_000);
        replicaStalledUntil = 0;
        for (Write<R> write : inFlight) {
            write.arrival = Math.min(write.arrival, world.now());
        }
        answerReplicated();
    }

    /** Crashes the server, which ends all sessions. */
    void crash() {
        machine.crash();
        waiting.clear();
        endSessions();
    }

    /** Restarts the server with its data. */
    void comeUp() {
        machine.start();
        run = world.now() + 1;
        lastRestart = run;
    }

    /** Ends all sessions without a full restart, as PostgreSQL does after a backend crashes. */
    void sweepSessions() {
        run = world.now() + 1;
        endSessions();
    }

    void killSession(Session session) {
        sessions.remove(session);
        session.close();
        delist(session, () -> kills++);
        notifySessionEnded();
    }

    void cutSession(Session session) {
        sessions.remove(session);
        session.cutOff();
        delist(session, () -> abandoned++);
        notifySessionEnded();
    }

    /** Makes this server a deposed primary: it keeps running, but its writes are no longer replicated. */
    void depose() {
        deposed = true;
        generations.replaceAll((_, generation) -> generation.expiringEarly());
    }

    /**
     * Tells the invariant checker which writes the failover has lost, and whether this server's clock is ahead.
     *
     * @param from the previous primary
     * @param goesOn whether the previous primary still serves clients (split brain), and so may make grants unknown to
     *     this one
     */
    void takeOver(DatabaseServer<R> from, boolean goesOn) {
        long ahead = machine.wall() - from.machine.wall();
        boolean synchronous = context.scenario().servers().synchronous();
        for (LeaseName lease : context.leases()) {
            StoreGeneration generation = generationOf(lease);
            boolean behind = from.inFlight.stream().anyMatch(write -> write.lease.equals(lease));
            if (!synchronous && (behind || goesOn)) {
                Epoch has = rules.read(recordOf(lease), 0).epoch();
                generation = goesOn
                        ? context.checker().split(lease, generation, has)
                        : context.checker().rolledBack(lease, generation, has);
                if (!goesOn && context.scenario().leaseSpecs().stream()
                        .anyMatch(leaseSpec -> leaseSpec.lease().equals(lease) && leaseSpec.ttlsAlike())) {
                    context.checker().failedOver(lease);
                }
            } else if (ahead > 0) {
                generation = context.checker().expiringEarly(lease, generation);
            } else if (behind || goesOn) {
                // An unacknowledged grant has no owner, but readers may have seen its epoch.
                context.checker().unheard(lease);
            }
            generations.put(lease, generation);
        }
    }

    /** Loses all data, on the replica too. */
    void forget() {
        inFlight.clear();
        for (LeaseName lease : context.leases()) {
            kept.put(lease, rules.untouched(lease));
            replicated.put(lease, rules.untouched(lease));
        }
        generations.replaceAll((lease, generation) -> context.checker().rolledBack(lease, generation, Epoch.NONE));
    }

    /** The most that any lease outlasts {@code ttl} because the clock was set back. */
    long overhang(long ttl) {
        long now = machine.wall();
        long most = 0;
        for (R each : kept.values()) {
            most = Math.max(most, rules.read(each, now).remaining().toNanos() - ttl);
        }
        // Setting the clock back also extends the wait after a failover.
        return promotionNoticed == null ? most : Math.max(most, promotionNoticed - now);
    }

    private FailoverWait failoverWait(long now) {
        if (!promoted) {
            return FailoverWait.NONE;
        }
        if (promotionNoticed == null) {
            promotionNoticed = now;
        }
        return new FailoverWait(Duration.ofNanos(now - promotionNoticed));
    }

    /**
     * Starts a new store generation if the request advances the epoch past a current holder's, which revokes the lease
     * before it expires.
     */
    private void endGenerationIfRevoked(LeaseRequest request, long now) {
        if (request instanceof LeaseRequest.Advance(LeaseName lease, Epoch atLeast)) {
            Lease held = rules.read(recordOf(lease), now);
            if (held.holder() != null && atLeast.isAfter(held.epoch())) {
                generations.put(lease, context.checker().expiringEarly(lease, generationOf(lease)));
            }
        }
    }

    private void endSessions() {
        sessions.forEach(Session::sever);
        sessions.clear();
    }

    /** Counts how a session ended and then removes it from the list, some time after its locks were released. */
    private void delist(Session session, Runnable count) {
        world.schedule(world.now() + world.between(0, COUNTED_WITHIN), machine, machine.incarnation(), () -> {
            count.run();
            session.delisted();
        });
    }

    /** Notifies waiting candidates that a session has ended, since it may have been the holder's. */
    private void notifySessionEnded() {
        if (rules.bindsSessions() && keepsSessions()) {
            context.leases().forEach(this::wake);
        }
    }

    private void wake(LeaseName lease) {
        for (Session session : sessions) {
            session.wake(lease, context.network());
        }
    }

    private void replicate(LeaseName lease) {
        deliver();
        Write<R> last = inFlight.peekLast();
        long arrival = Math.max(Math.max(world.now() + world.between(0, lag), replicaStalledUntil),
                last == null ? 0 : last.arrival);
        inFlight.addLast(new Write<>(lease, rules.copy(recordOf(lease)), arrival));
    }

    private void deliver() {
        while (!deposed && !inFlight.isEmpty() && inFlight.getFirst().arrival <= world.now()) {
            Write<R> write = inFlight.removeFirst();
            replicated.put(write.lease, write.left);
        }
    }

    /** Runs an action once a write has been replicated and the actions for all earlier writes have run. */
    private void whenReplicated(@Nullable Write<R> write, Runnable action) {
        if (deposed) {
            return;
        }
        waiting.addLast(new Waiting<>(write, action));
        if (write == null) {
            answerReplicated();
        } else {
            world.schedule(write.arrival, machine, machine.incarnation(), this::answerReplicated);
        }
    }

    private void answerReplicated() {
        while (!deposed && !waiting.isEmpty()) {
            Write<R> write = waiting.getFirst().write;
            if (write != null && write.arrival > world.now()) {
                // Replication stalled after this check was scheduled.
                world.schedule(write.arrival, machine, machine.incarnation(), this::answerReplicated);
                return;
            }
            waiting.removeFirst().action.run();
        }
    }

    private static boolean changed(LeaseRequest request, LeaseAnswer answer) {
        return answer instanceof LeaseAnswer.Granted || answer instanceof LeaseAnswer.Renewed
                || (answer instanceof LeaseAnswer.Released(boolean byThis) && byThis)
                // In some stores, a late renewal ends the claim, which is a write.
                || answer instanceof LeaseAnswer.Lost
                || request instanceof LeaseRequest.Advance;
    }

    private R recordOf(LeaseName lease) {
        return Objects.requireNonNull(kept.get(lease));
    }

    private StoreGeneration generationOf(LeaseName lease) {
        return Objects.requireNonNull(generations.get(lease));
    }
}
