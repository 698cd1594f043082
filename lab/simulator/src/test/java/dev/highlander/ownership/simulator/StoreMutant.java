package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.ownership.raft.membership.Admission;
import dev.highlander.ownership.raft.membership.Founding;
import dev.highlander.ownership.raft.membership.GroupReport;
import dev.highlander.ownership.raft.state.GroupClock;
import dev.highlander.ownership.raft.state.Stamp;
import dev.highlander.ownership.simulator.Violation.Rule;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Mutants of each store's protocol, each with one known kind of bug, run under the production elector. */
// The fields are stateless functions and an immutable set, which the checker cannot see.
@SuppressWarnings("ImmutableEnumChecker")
enum StoreMutant implements Candidates {
    /** An unconditional {@code DEL}, which can delete a successor's lease. */
    DELETE_WITHOUT_COMPARE(redis(() -> new RedisScripts() {
        @Override
        LeaseAnswer release(Hash hash, LeaseRequest.Release request, long now, Session session) {
            hash.released = true;
            return new LeaseAnswer.Released(true);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** {@code SET} without {@code NX}, so every acquisition succeeds. */
    SET_WITHOUT_NX(redis(() -> new RedisScripts() {
        @Override
        LeaseAnswer acquire(Hash hash, LeaseRequest.Acquire request, long now, Session session) {
            return request.holder().equals(hash.holder)
                    ? super.acquire(hash, request, now, session)
                    : grant(hash, request, millis(now));
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.OWNER_STAYS),

    /** An unconditional {@code PEXPIRE}, which extends a successor's lease and reports success to the old holder. */
    RENEWAL_WITHOUT_COMPARE(redis(() -> new RedisScripts() {
        @Override
        LeaseAnswer renew(Hash hash, LeaseRequest.Renew request, long now, Session session) {
            hash.until = Math.max(hash.until, millis(now) + ceiling(request.ttl()));
            return new LeaseAnswer.Renewed();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** The epoch is stored in the expiring key, so it restarts after each expiry. */
    EPOCH_EXPIRES(redis(() -> new RedisScripts() {
        @Override
        LeaseAnswer acquire(Hash hash, LeaseRequest.Acquire request, long now, Session session) {
            if (!hash.isHeld(millis(now))) {
                hash.epoch = Epoch.NONE;
            }
            return super.acquire(hash, request, now, session);
        }
    }), Rule.EPOCHS_GROW, Rule.NO_FALSE_ALARM),

    /** Expiry is set and checked with the client's wall clock. */
    EXPIRY_BY_THE_CLIENTS_CLOCK(redis(() -> new RedisScripts() {
        @Override
        LeaseAnswer acquire(Hash hash, LeaseRequest.Acquire request, long now, Session session) {
            return super.acquire(hash, request, session.client().wall(), session);
        }

        @Override
        LeaseAnswer renew(Hash hash, LeaseRequest.Renew request, long now, Session session) {
            return super.renew(hash, request, session.client().wall(), session);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.SOMEBODY_OWNS),

    /** The client's wall clock is used in SQL: {@code where expires_at < ?}. */
    CLIENT_CLOCK_IN_SQL(postgres(() -> new PostgresStatements() {
        @Override
        long micros(long now, Session session) {
            return session.client().wall() / 1_000;
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.SOMEBODY_OWNS),

    /** {@code now()} returns the start of a transaction that has been open since the previous request. */
    TIME_OF_AN_OPEN_TRANSACTION(postgres(() -> new PostgresStatements() {
        private final Map<Session, Long> begun = new WeakHashMap<>();

        @Override
        long micros(long now, Session session) {
            Long before = begun.put(session, now);
            return super.micros(before == null ? now : before, session);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** An ended session counts as a dead holder, even after a server restart. */
    RESTART_COUNTED_AS_DEATH(postgres(() -> new PostgresStatements() {
        @Override
        boolean provesDeath(LeaseRow row, DatabaseServer<?> server) {
            return super.provesDeath(row, server) || (isGone(row) && row.restart != server.lastRestart());
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** Only the server's start time is compared, which a reset after a backend crash does not change. */
    SWEEP_COUNTED_AS_DEATH(postgres(() -> new PostgresStatements() {
        @Override
        boolean provesDeath(LeaseRow row, DatabaseServer<?> server) {
            return isGone(row) && row.restart == server.lastRestart() && row.kills == server.killsCounted();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** A session killed by an administrator counts as a dead holder. */
    KILL_COUNTED_AS_DEATH(postgres(() -> new PostgresStatements() {
        @Override
        boolean provesDeath(LeaseRow row, DatabaseServer<?> server) {
            return isGone(row) && row.run == server.run();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** A lease is taken as soon as its advisory lock is free, before the statistics show how the session ended. */
    COUNTS_READ_TOO_EARLY(postgres(() -> new PostgresStatements() {
        @Override
        boolean isGone(LeaseRow row) {
            return row.session != null && !row.session.isOpen();
        }

        @Override
        boolean provesDeath(LeaseRow row, DatabaseServer<?> server) {
            return isGone(row) && row.run == server.run() && row.kills == server.killsCounted();
        }

        @Override
        long grace() {
            return 0;
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** Only the count of abandoned sessions is checked, not the count of killed ones. */
    DEATH_OF_ANOTHER_COUNTED(postgres(() -> new PostgresStatements() {
        @Override
        boolean provesDeath(LeaseRow row, DatabaseServer<?> server) {
            return isGone(row) && row.run == server.run() && row.abandoned < server.abandonedCounted();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** {@code renewTime} is compared with the client's wall clock. */
    RENEW_TIME_BY_THE_OWN_CLOCK(kubernetes(() -> new KubernetesProtocol() {
        @Override
        boolean isExpired(LeaseRequest.Acquire request, Observation seen, long now, long wall) {
            return wall >= seen.object().renewTime() + seen.object().duration().toNanos();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.SOMEBODY_OWNS),

    /** Expiry is counted from when the holder was first observed, not from its last observed renewal. */
    OBSERVED_TIME_NOT_RESET(kubernetes(() -> new KubernetesProtocol() {
        private final Map<LeaseObject, Observation> firsts = new HashMap<>();

        @Override
        Observation observe(LeaseObject seen, long now) {
            Observation real = super.observe(seen, now);
            LeaseObject tenure = new LeaseObject(seen.lease(), 0, seen.holder(), seen.released(), seen.transitions(),
                    Duration.ZERO, 0, null);
            long since = Objects.requireNonNull(firsts.computeIfAbsent(tenure, _ -> real)).since();
            return new Observation(seen, since);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.OWNER_STAYS),

    /** A conflict is treated as a successful write. */
    CONFLICT_IGNORED(kubernetes(() -> new KubernetesProtocol() {
        @Override
        boolean retriesConflicts() {
            return false;
        }
    }), Rule.ONE_OWNER, Rule.EPOCHS_GROW, Rule.NO_FALSE_ALARM, Rule.NO_ERROR),

    /** Writes have no resourceVersion precondition, so the last one wins. */
    WRITE_WITHOUT_VERSION(kubernetes(() -> new KubernetesProtocol() {
        @Override
        long precondition(LeaseObject object) {
            return KubernetesStore.ANY_VERSION;
        }
    }), Rule.ONE_OWNER, Rule.EPOCHS_GROW, Rule.NO_FALSE_ALARM),

    /** A retried acquisition succeeds without a write, so other clients' expiry timers are not reset. */
    SECOND_TRY_NOT_WRITTEN(kubernetes(() -> new KubernetesProtocol() {
        @Override
        Step acquire(LeaseRequest.Acquire request, Observation seen, long now, long wall) {
            return seen.object().isHeld() && request.holder().equals(seen.object().holder())
                    ? new Step.Respond(new LeaseAnswer.Granted(seen.object().transitions()))
                    : super.acquire(request, seen, now, wall);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** A client uses its own configured TTL for another holder's lease. */
    ANOTHERS_DURATION_IGNORED(kubernetes(() -> new KubernetesProtocol() {
        @Override
        boolean isExpired(LeaseRequest.Acquire request, Observation seen, long now, long wall) {
            return now - seen.since() >= request.ttl().toNanos();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** {@code leaseTransitions} doesn't count a holder that comes back under its own name. */
    SAME_NAME_IS_NO_TRANSITION(kubernetes(() -> new KubernetesProtocol() {
        @Override
        Epoch nextEpoch(LeaseRequest.Acquire request, LeaseObject object) {
            return object.holder() != null && object.holder().name().equals(request.holder().name())
                    ? object.transitions()
                    : super.nextEpoch(request, object);
        }
    }), Rule.EPOCHS_GROW, Rule.NO_FALSE_ALARM),

    /** A process does not notice that it has lost its session. */
    LOST_SESSION_RENEWED(sessions(store -> new BrokenConnection(store) {
        @Override
        public CompletionStage<LeaseAnswer> submit(LeaseRequest request) {
            return isSession(request) && request instanceof LeaseRequest.Renew
                    ? super.submit(request).thenApply(_ -> new LeaseAnswer.Renewed())
                    : super.submit(request);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** Leases are taken from an expired session without ending it, so its holder can still renew it. */
    EXPIRED_SESSION_NOT_ENDED(sessions(store -> new BrokenConnection(store) {
        private final Map<LeaseName, Epoch> expired = new HashMap<>();

        @Override
        public CompletionStage<LeaseAnswer> submit(LeaseRequest request) {
            Epoch epoch = expired.remove(request.lease());
            if (epoch != null && request instanceof LeaseRequest.Acquire) {
                return CompletableFuture.completedFuture(new LeaseAnswer.Granted(epoch.next()));
            }
            return super.submit(request).thenApply(answer -> {
                if (isSession(request) && answer instanceof LeaseAnswer.State(Lease lease) && lease.isFree()) {
                    expired.put(lease.name(), lease.epoch());
                }
                return answer;
            });
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** A request relies on a session renewal that was sent before the request. */
    RENEWAL_FROM_BEFORE_THE_QUESTION(sessions(store -> new BrokenConnection(store) {
        private int renewals;

        @Override
        public CompletionStage<LeaseAnswer> submit(LeaseRequest request) {
            return isSession(request) && request instanceof LeaseRequest.Renew && ++renewals % 4 != 0
                    ? CompletableFuture.completedFuture(new LeaseAnswer.Renewed())
                    : super.submit(request);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.OWNER_STAYS),

    /** A restarted node remembers its term but not its vote. */
    VOTES_NOT_KEPT(raft(() -> new RaftRules() {
        @Override
        boolean keepsVotes() {
            return false;
        }
    }), Rule.ONE_LEADER),

    /** A node votes for the first candidate, without comparing logs. */
    LOGS_NOT_COMPARED(raft(() -> new RaftRules() {
        @Override
        boolean comparesLogs() {
            return false;
        }
    }), Rule.COMMITTED_STAYS),

    /** An entry is acknowledged before it is durable. */
    ACKNOWLEDGED_BEFORE_WRITTEN(raft(() -> new RaftRules() {
        @Override
        boolean acknowledgesWhatIsWritten() {
            return false;
        }
    }), Rule.COMMITTED_STAYS, Rule.SOMEBODY_LEADS, Rule.SOMEBODY_OWNS),

    /** A leader serves reads without confirming its leadership. */
    READS_NOT_CONFIRMED(raft(() -> new RaftRules() {
        @Override
        boolean confirmsReads() {
            return false;
        }
    }), Rule.READS_ARE_NEW),

    /** A node that has lost its log votes immediately. */
    FORGETFUL_VOTES_AT_ONCE(raft(() -> new RaftRules() {
        @Override
        Admission.Step admit(String self, Founding founding, Map<String, GroupReport> reports, Set<String> without) {
            return founding instanceof Founding.Allowed allowed
                    ? new Admission.Step.Begin(allowed.members())
                    : super.admit(self, founding, reports, without);
        }
    }), Rule.ONE_LEADER, Rule.COMMITTED_STAYS),

    /** An unreachable peer is assumed to have no log. */
    SILENCE_TAKEN_FOR_NONE(raft(() -> new RaftRules() {
        @Override
        Admission.Step admit(String self, Founding founding, Map<String, GroupReport> reports, Set<String> without) {
            Map<String, GroupReport> heard = new TreeMap<>(reports);
            heard.replaceAll((_, report) -> report instanceof GroupReport.Unknown ? new GroupReport.None() : report);
            return super.admit(self, founding, heard, without);
        }
    }), Rule.ONE_LEADER, Rule.COMMITTED_STAYS),

    /** Commands are timestamped with the leader's wall clock. */
    TIME_OF_DAY(raft(() -> new RaftRules() {
        @Override
        long stamp(GroupClock clock, long term, Machine machine) {
            return machine.wall();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.SOMEBODY_OWNS),

    /** A node's group clock ignores other leaders' timestamps. */
    CLOCK_NOT_SET(raft(() -> new RaftRules() {
        @Override
        void carriedOut(GroupClock clock, Stamp stamp, boolean own, long received) {
            // Ignore the timestamp.
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM, Rule.SOMEBODY_OWNS),

    /**
     * A node treats all timestamps of the term in which it last issued one as its own. The simulator found this bug in
     * Highlander.
     */
    OWN_STAMPS_BY_TERM(raft(() -> new RaftRules() {
        private final Map<GroupClock, Long> terms = new WeakHashMap<>();

        @Override
        long stamp(GroupClock clock, long term, Machine machine) {
            terms.put(clock, term);
            return super.stamp(clock, term, machine);
        }

        @Override
        void carriedOut(GroupClock clock, Stamp stamp, boolean own, long received) {
            super.carriedOut(clock, stamp, terms.getOrDefault(clock, 0L) == stamp.term(), received);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM);

    private final Broken broken;
    private final Set<Rule> breaks;

    StoreMutant(Broken broken, Rule... breaks) {
        this.broken = broken;
        this.breaks = Set.of(breaks);
    }

    /** Broken rules for one store, and correct ones for the others. */
    private record Broken(StoreKind store, Supplier<RedisScripts> scripts, Supplier<PostgresStatements> statements,
            Supplier<KubernetesProtocol> protocol, UnaryOperator<LeaseStore> sessions, Supplier<RaftRules> raft) {}

    /** The store beneath a process's session layer. */
    private static class BrokenConnection implements LeaseStore {
        private final LeaseStore store;

        BrokenConnection(LeaseStore store) {
            this.store = store;
        }

        static boolean isSession(LeaseRequest request) {
            return request.lease().value().startsWith("session/");
        }

        @Override
        public CompletionStage<LeaseAnswer> submit(LeaseRequest request) {
            return store.submit(request);
        }

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            throw new UnsupportedOperationException("sessions ask step by step");
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return store.changes(leases, listener);
        }

        @Override
        public void close() {
            store.close();
        }
    }

    StoreKind store() {
        return broken.store;
    }

    /** The invariants that this bug can violate. */
    Set<Rule> breaks() {
        return breaks;
    }

    @Override
    public Elector start(ElectorConfig config, ElectorContext around, OwnershipListener listener) {
        return Elector.start(config, around, listener);
    }

    @Override
    public RedisScripts scripts() {
        return broken.scripts.get();
    }

    @Override
    public PostgresStatements statements() {
        return broken.statements.get();
    }

    @Override
    public KubernetesProtocol protocol() {
        return broken.protocol.get();
    }

    @Override
    public LeaseStore beneathSessions(LeaseStore connection) {
        return broken.sessions.apply(connection);
    }

    @Override
    public RaftRules raft() {
        return broken.raft.get();
    }

    private static Broken redis(Supplier<RedisScripts> scripts) {
        return new Broken(StoreKind.REDIS, scripts, PostgresStatements::new, KubernetesProtocol::new, store -> store,
                RaftRules::new);
    }

    private static Broken postgres(Supplier<PostgresStatements> statements) {
        return new Broken(StoreKind.POSTGRES, RedisScripts::new, statements, KubernetesProtocol::new, store -> store,
                RaftRules::new);
    }

    private static Broken kubernetes(Supplier<KubernetesProtocol> protocol) {
        return new Broken(StoreKind.KUBERNETES, RedisScripts::new, PostgresStatements::new, protocol, store -> store,
                RaftRules::new);
    }

    private static Broken sessions(UnaryOperator<LeaseStore> between) {
        return new Broken(StoreKind.SESSIONS, RedisScripts::new, PostgresStatements::new, KubernetesProtocol::new,
                between,
                RaftRules::new);
    }

    private static Broken raft(Supplier<RaftRules> rules) {
        return new Broken(StoreKind.RAFT, RedisScripts::new, PostgresStatements::new, KubernetesProtocol::new,
                store -> store, rules);
    }
}
