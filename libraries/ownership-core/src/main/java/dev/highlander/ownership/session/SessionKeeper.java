package dev.highlander.ownership.session;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this process's {@link Session} for one TTL. It acquires the session on first use, renews it on demand, and
 * replaces it if it is lost.
 *
 * <p>Session leases are numbered, and a process takes the first free one. So their number stays close to the number of
 * running processes, and none needs to be deleted.
 */
final class SessionKeeper {
    private final LeaseStore store;
    private final SessionClaims claims;
    private final TimeSource time;
    private final Duration ttl;
    private final Rounds<Session> rounds;
    private final AtomicReference<Tenancy> tenancy;

    /**
     * The current session and its holder id.
     *
     * @param claim the holder id, which is never reused for another session
     * @param session null until it is granted
     */
    private record Tenancy(HolderId claim, @Nullable Session session) {}

    /**
     * Creates a keeper without a session.
     *
     * @param ttl how long a session lasts: whole milliseconds
     * @param window how long a renewal that is not urgent waits for others to join
     */
    SessionKeeper(SessionClaims claims, TimeSource time, Duration ttl, Duration window) {
        this.store = claims.store();
        this.claims = claims;
        this.time = time;
        this.ttl = ttl;
        this.rounds = new Rounds<>(this::renew, time, window, ttl.dividedBy(3));
        this.tenancy = new AtomicReference<>(new Tenancy(claims.next(), null));
    }

    /** Renews and returns the session, which then lasts at least one TTL from this call. */
    CompletionStage<Session> renewed(boolean isUrgent) {
        return rounds.ask(isUrgent);
    }

    /** Whether this is the present session, as far as is known. */
    boolean has(Session session) {
        return session.equals(tenancy.get().session());
    }

    private CompletionStage<Session> renew() {
        Tenancy present = tenancy.get();
        Session session = present.session();
        if (session == null) {
            return take(present, 0);
        }
        return store.renew(session.lease(), present.claim(), session.epoch(), ttl).thenCompose(answer -> {
            if (answer instanceof LeaseAnswer.Renewed) {
                return CompletableFuture.completedFuture(session);
            }
            // An answer that comes late must not end the session that has followed.
            tenancy.compareAndSet(present, new Tenancy(claims.next(), null));
            return renew();
        });
    }

    private CompletionStage<Session> take(Tenancy without, int number) {
        HolderId claim = without.claim();
        return store.acquire(Session.lease(ttl, number), claim, ttl).thenCompose(answer -> {
            if (!(answer instanceof LeaseAnswer.Granted granted)) {
                return take(without, number + 1);
            }
            Session session = new Session(ttl, number, granted.epoch(), claim.token());
            if (!tenancy.compareAndSet(without, new Tenancy(claim, session))) {
                // An earlier round, long given up, was faster: what it has taken must be renewed for this one.
                return renew();
            }
            if (number > 0) {
                time.after(ttl.plus(ttl.dividedBy(4)), () -> tidy(number));
            }
            return CompletableFuture.completedFuture(session);
        });
    }

    /**
     * Frees the expired sessions with a lower number. In a store such as Kubernetes, a new process must observe a lease
     * for a TTL before it counts as expired, and would take a higher number instead.
     */
    private void tidy(int own) {
        for (int i = 0; i < own; i++) {
            var ignored = claims.end(Session.lease(ttl, i), ttl);
        }
    }
}
