package dev.highlander.ownership.session;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a store so that one renewal keeps all of a process's leases alive. Use it to hold thousands of leases in a
 * store where each renewal is a write, such as Kubernetes. Thread-safe; never blocks.
 *
 * <pre>{@code
 * LeaseStore store = SessionLeaseStore.over(new KubernetesLeaseStore(client, options, time, clock), time, "pod-a");
 * LeaseManager leases = LeaseManager.over(store, time).as("pod-a").open();
 * }</pre>
 *
 * <h2>The protocol</h2>
 *
 * <ol>
 * <li>Each process holds one lease of its own, its {@linkplain Session session}, and renews that whenever one of its
 *     electors renews.
 * <li>Other leases are acquired with a claim that names the session, for {@value #LONG} times their TTL, so they are
 *     written only every few minutes.
 * <li>A candidate that finds a lease held checks its session. If that has expired, the candidate ends it by acquiring
 *     the session's lease, and then releases the wanted lease on the dead holder's behalf.
 * <li>A process itself releases a lease that its elector has stopped renewing.
 * </ol>
 *
 * <h2>Why it is safe</h2>
 *
 * <p>An elector gets a grant or renewal only after a renewal of the session that was sent after its request. So the
 * session outlasts the elector's deadline. Nobody releases another process's lease before that session has been granted
 * to somebody else, after which the store refuses to renew it. Delayed requests are harmless: a late {@code acquire}
 * puts a lease into an ended session, where anybody may take it, and a late {@code release} names its holder and epoch.
 *
 * <h2>Limits</h2>
 *
 * <p>All candidates for a lease should use sessions. Others are still excluded, but after a crash they wait
 * {@value #LONG} times the TTL.
 *
 * <p>Losing a session loses all of its leases. That happens to a paused process, and after an {@link #advance} of one
 * of its leases by another process. Deleting a session's lease is data loss for all leases in it. If the store loses a
 * lease but not its session, the owner notices only at the next write, after up to 14 times the TTL. Until then only
 * the fence protects the target.
 */
public final class SessionLeaseStore implements LeaseStore {
    /** The factor by which a lease's duration in the underlying store exceeds its TTL. */
    static final int LONG = 20;
    /** The limit of attempts to acquire a lease, which other processes may keep taking between two requests. */
    private static final int TRIES = 8;
    private static final Duration LONGEST_WINDOW = Duration.ofMillis(50);
    /** A renewal waits for at most the TTL divided by this number. */
    private static final int WINDOWS = 100;
    /** A name that no holder has. A revoked session is reserved for it, so that nobody can take it. */
    private static final String NOBODY = "-";
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final LeaseStore store;
    private final TimeSource time;
    private final SessionClaims claims;
    private final Duration longestWindow;
    private final ConcurrentMap<Duration, SessionKeeper> own = new ConcurrentHashMap<>();
    private final Holds holds;
    /** The shared reads of other processes' sessions. */
    private final ConcurrentMap<Session, Rounds<Duration>> looks = new ConcurrentHashMap<>();
    private final ConcurrentMap<LeaseName, Subscription> watched = new ConcurrentHashMap<>();

    /** Who holds a lease in a session. */
    private record Tenant(HolderId claim, Session session) {
        /** Returns the holder of a lease and its session, or null if the lease is free or is held without a session. */
        static @Nullable Tenant of(Lease lease) {
            HolderId claim = lease.holder();
            Session session = claim == null ? null : Session.of(claim);
            return claim == null || session == null ? null : new Tenant(claim, session);
        }
    }

    /**
     * Wraps a store so that its leases are held in sessions.
     *
     * @param store the underlying store, which is closed with this one
     * @param time an exact clock, not a coarse one
     * @param holder this process's holder name
     */
    public static SessionLeaseStore over(LeaseStore store, TimeSource time, String holder) {
        return new SessionLeaseStore(store, time, holder, new SecureRandom(), LONGEST_WINDOW);
    }

    /**
     * Like {@link #over}, with a custom random generator and batching window.
     *
     * @param random generates unique tokens; must be thread-safe
     * @param longestWindow how long a renewal may wait to be combined with others, or zero; capped at a hundredth of
     *     the TTL
     */
    public SessionLeaseStore(LeaseStore store, TimeSource time, String holder, RandomGenerator random,
            Duration longestWindow) {
        this.store = store;
        this.time = time;
        this.claims = new SessionClaims(store, holder, random);
        this.longestWindow = longestWindow;
        this.holds = new Holds(time);
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        Map<LeaseName, CompletableFuture<LeaseAnswer>> newest = new HashMap<>();
        List<CompletableFuture<LeaseAnswer>> answers = new ArrayList<>(batch.size());
        for (LeaseRequest request : batch) {
            // Each step sees those before it.
            CompletableFuture<LeaseAnswer> before = newest.get(request.lease());
            CompletableFuture<LeaseAnswer> answer = (before == null
                    ? submit(request)
                    : before.thenCompose(ignored -> submit(request))).toCompletableFuture();
            newest.put(request.lease(), answer);
            answers.add(answer);
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(ignored -> answers.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public CompletionStage<LeaseAnswer> submit(LeaseRequest request) {
        return switch (request) {
            case LeaseRequest.Acquire acquire -> acquire(acquire, TRIES);
            case LeaseRequest.Renew renew -> renew(renew);
            case LeaseRequest.Release release -> release(release);
            case LeaseRequest.Read(LeaseName lease) -> seen(lease).thenApply(LeaseAnswer.State::new);
            case LeaseRequest.Advance advance -> advance(advance);
        };
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return store.changes(leases, listener);
    }

    @Override
    public void close() {
        watched.values().forEach(Subscription::close);
        store.close();
    }

    // ---- One's own leases

    private CompletionStage<LeaseAnswer> acquire(LeaseRequest.Acquire request, int tries) {
        long asked = time.nanos();
        return renewed(request.ttl(), true).thenCompose(session -> {
            Hold hold = holds.ask(request.lease(), request.holder(), session, asked);
            if (hold.isOver() || tries == 0) {
                // Its own epoch, and not what is there by now: the elector would take a later grant of its own for another's.
                return CompletableFuture.completedFuture(new LeaseAnswer.Spent(
                        new Lease(request.lease(), hold.epoch(), null, null, Duration.ZERO)));
            }
            if (!hold.epoch().equals(Epoch.NONE)) {
                // Granted before, and as the session stands, nobody has taken it since.
                return kept(hold).thenApply(answer -> answer instanceof LeaseAnswer.Lost(Lease lease)
                        ? new LeaseAnswer.Spent(lease)
                        : new LeaseAnswer.Granted(hold.epoch()));
            }
            return store.acquire(request.lease(), hold.claim(), session.ttl().multipliedBy(LONG))
                    .thenCompose(answer -> acquired(request, hold, answer, tries));
        });
    }

    private CompletionStage<LeaseAnswer> acquired(LeaseRequest.Acquire request, Hold hold, LeaseAnswer answer,
            int tries) {
        return switch (answer) {
            case LeaseAnswer.Granted(Epoch epoch) -> holds.granted(hold, epoch)
                    ? CompletableFuture.completedFuture(answer)
                    // It has been given up in the meantime, perhaps for another hold of the same elector.
                    : store.release(request.lease(), hold.claim(), epoch)
                            .thenCompose(ignored -> acquire(request, tries - 1));
            case LeaseAnswer.Held(Lease lease) -> {
                holds.refused(hold);
                yield contest(request, lease, tries);
            }
            case LeaseAnswer.Spent ignored -> {
                holds.returned(hold);
                yield acquire(request, tries - 1);
            }
            default ->
                throw new IllegalStateException("answer of the lease store to an acquire: " + answer);
        };
    }

    private CompletionStage<LeaseAnswer> renew(LeaseRequest.Renew request) {
        if (!holds.knows(request.lease(), request.holder())) {
            return store.submit(request).thenCompose(this::shown);
        }
        long asked = time.nanos();
        return renewed(request.ttl(), false).thenCompose(session -> {
            Hold hold = holds.renew(request.lease(), request.holder(), request.epoch(), session, asked);
            if (hold == null) {
                return seen(request.lease()).thenApply(LeaseAnswer.Lost::new);
            }
            return kept(hold);
        });
    }

    /** Responds to a renewal once the session has been renewed, and extends the lease in the store if that is due. */
    private CompletionStage<LeaseAnswer> kept(Hold hold) {
        if (!holds.isToBeWritten(hold)) {
            return CompletableFuture.completedFuture(new LeaseAnswer.Renewed());
        }
        long sent = time.nanos();
        return store.renew(hold.lease(), hold.claim(), hold.epoch(), hold.session().ttl().multipliedBy(LONG))
                .thenCompose(answer -> {
                    if (answer instanceof LeaseAnswer.Renewed) {
                        holds.written(hold, sent);
                    } else {
                        holds.returned(hold);
                    }
                    return shown(answer);
                });
    }

    private CompletionStage<LeaseAnswer> release(LeaseRequest.Release request) {
        Hold hold = holds.end(request.lease(), request.holder(), request.epoch());
        if (hold == null) {
            return store.submit(request);
        }
        return store.submit(new LeaseRequest.Release(request.lease(), hold.claim(), request.epoch(),
                request.successor(), request.successorGracePeriod())).thenApply(answer -> {
                    holds.returned(hold);
                    return answer;
                });
    }

    /** Renews and returns this process's session. */
    private CompletionStage<Session> renewed(Duration ttl, boolean isUrgent) {
        Duration length = Duration.ofMillis(Math.ceilDiv(ttl.toNanos(), 1_000_000));
        SessionKeeper keeper = own.computeIfAbsent(length,
                ignored -> new SessionKeeper(claims, time, length, window(length)));
        return keeper.renewed(isUrgent).thenApply(session -> {
            holds.neglected(session.ttl()).forEach(this::giveBack);
            return session;
        });
    }

    private Duration window(Duration ttl) {
        Duration share = ttl.dividedBy(WINDOWS);
        return share.compareTo(longestWindow) < 0 ? share : longestWindow;
    }

    /** Releases a lease that no elector renews. After a failure, a later renewal tries again. */
    private void giveBack(Hold hold) {
        // Of a claim whose grant was never heard of, only the store knows the epoch.
        var ignored = store.read(hold.lease())
                .thenCompose(lease -> store.release(hold.lease(), hold.claim(), lease.epoch()))
                .thenAccept(_ -> holds.returned(hold));
    }

    // ---- Others' leases

    private CompletionStage<LeaseAnswer> contest(LeaseRequest.Acquire request, Lease lease, int tries) {
        Tenant tenant = Tenant.of(lease);
        if (tenant == null) {
            return CompletableFuture.completedFuture(new LeaseAnswer.Held(lease));
        }
        HolderId claim = tenant.claim();
        if (Session.bare(claim).equals(request.holder()) && holds.left(lease.name(), claim) != null) {
            // An earlier try of the same elector hears of what a later one was granted.
            return acquire(request, tries - 1);
        }
        CompletionStage<Duration> left = isPresent(tenant.session())
                ? CompletableFuture.completedFuture(holds.contest(lease.name(), claim))
                : look(tenant.session()).ask(true);
        return left.thenCompose(lasts -> lasts.isPositive() || tries <= 1
                ? CompletableFuture.completedFuture(new LeaseAnswer.Held(shown(lease, lasts)))
                // "Gives up, in the name of the dead, what he wants to have."
                : store.release(lease.name(), claim, lease.epoch())
                        .thenCompose(ignored -> acquire(request, tries - 1)));
    }

    /** Whether this process holds that session now. */
    private boolean isPresent(Session session) {
        SessionKeeper keeper = own.get(session.ttl());
        return keeper != null && keeper.has(session);
    }

    private Rounds<Duration> look(Session session) {
        if (!watched.containsKey(session.lease())) {
            // Who judges by what he has seen must see each renewal.
            Subscription watch = store.changes(List.of(session.lease()), ignored -> {});
            if (watched.putIfAbsent(session.lease(), watch) != null) {
                watch.close();
            }
        }
        return looks.computeIfAbsent(session,
                ignored -> new Rounds<>(() -> judge(session), time, Duration.ZERO, session.ttl().dividedBy(3)));
    }

    /** How long a session will last unless it is renewed. One that has expired is ended: then it is over for good. */
    private CompletionStage<Duration> judge(Session session) {
        return store.read(session.lease()).thenCompose(read -> {
            Duration left = session.left(read);
            return left.isPositive() || session.isOver(read)
                    ? CompletableFuture.completedFuture(left)
                    : end(session, read);
        }).thenApply(left -> {
            if (!left.isPositive()) {
                looks.remove(session);
            }
            return left;
        });
    }

    private CompletionStage<Duration> end(Session session, Lease read) {
        if (session.epoch().isAfter(read.epoch())) {
            // The store has lost its newest data. Were this epoch granted again, nobody could tell that the session is over.
            return store.advance(session.lease(), session.epoch()).thenCompose(raised -> end(session, raised));
        }
        return claims.end(session.lease(), session.ttl()).thenApply(answer -> switch (answer) {
            case LeaseAnswer.Released ignored -> Duration.ZERO;
            // Its holder was faster and goes on, or somebody else has ended it.
            case LeaseAnswer.Held(Lease lease) -> session.left(lease);
            default -> throw new IllegalStateException("answer of the lease store to the end of a session: " + answer);
        });
    }

    /** Raises a lease's epoch. Its holder must notice the loss, although it renews only its session. */
    private CompletionStage<LeaseAnswer> advance(LeaseRequest.Advance request) {
        return store.read(request.lease()).thenCompose(found -> {
            Tenant tenant = request.atLeast().isAfter(found.epoch()) ? Tenant.of(found) : null;
            return tenant == null || holds.revoke(found.name(), tenant.claim()) ? DONE : dissolve(tenant.session());
        }).thenCompose(ignored -> store.submit(request)).thenCompose(this::shown);
    }

    /** Revokes the session of a live holder, and keeps it reserved until that holder's deadline has passed. */
    private CompletionStage<Void> dissolve(Session session) {
        return store.read(session.lease()).thenCompose(read -> {
            HolderId claim = read.holder();
            return claim == null || !claim.token().equals(session.token())
                    ? DONE
                    : store.submit(new LeaseRequest.Release(session.lease(), claim, session.epoch(), NOBODY,
                            session.ttl())).thenAccept(ignored -> {});
        });
    }

    // ---- What others see

    private CompletionStage<LeaseAnswer> shown(LeaseAnswer answer) {
        return switch (answer) {
            case LeaseAnswer.Held(Lease lease) -> seen(lease).thenApply(LeaseAnswer.Held::new);
            case LeaseAnswer.Spent(Lease lease) -> seen(lease).thenApply(LeaseAnswer.Spent::new);
            case LeaseAnswer.Lost(Lease lease) -> seen(lease).thenApply(LeaseAnswer.Lost::new);
            case LeaseAnswer.State(Lease lease) -> seen(lease).thenApply(LeaseAnswer.State::new);
            case LeaseAnswer.Granted ignored ->
                CompletableFuture.completedFuture(answer);
            case LeaseAnswer.Renewed ignored ->
                CompletableFuture.completedFuture(answer);
            case LeaseAnswer.Released ignored ->
                CompletableFuture.completedFuture(answer);
        };
    }

    private CompletionStage<Lease> seen(LeaseName lease) {
        return store.read(lease).thenCompose(this::seen);
    }

    /** Returns a lease as it would look without sessions. */
    private CompletionStage<Lease> seen(Lease lease) {
        Tenant tenant = Tenant.of(lease);
        if (tenant == null) {
            return CompletableFuture.completedFuture(lease);
        }
        Duration relied = holds.left(lease.name(), tenant.claim());
        return relied == null
                ? store.read(tenant.session().lease()).thenApply(read -> shown(lease, tenant.session().left(read)))
                : CompletableFuture.completedFuture(shown(lease, relied));
    }

    private static Lease shown(Lease lease, Duration lasts) {
        HolderId claim = lease.holder();
        Duration left = lasts.compareTo(lease.remaining()) < 0 ? lasts : lease.remaining();
        return claim == null || !left.isPositive()
                ? new Lease(lease.name(), lease.epoch(), null, null, Duration.ZERO)
                : new Lease(lease.name(), lease.epoch(), Session.bare(claim), null, left);
    }
}
