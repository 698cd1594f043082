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
 * This process's own session of one length: taken when it is first needed, renewed as often as somebody asks, replaced when it is lost.
 *
 * <p>It is the first free one of a row of leases. So there are never many more of them than processes that use sessions at the same time, and
 * none has to be deleted.
 */
final class SessionKeeper {
    private final LeaseStore store;
    private final SessionClaims claims;
    private final TimeSource time;
    private final Duration ttl;
    private final Rounds<Session> rounds;
    private final AtomicReference<Tenancy> tenancy;

    /**
     * What it has.
     *
     * @param claim made for one session, and for no other after it
     * @param session null until it is granted
     */
    private record Tenancy(HolderId claim, @Nullable Session session) {}

    /**
     * Has no session yet.
     *
     * @param ttl how long a session lasts: whole milliseconds
     * @param window how long a renewal that has time waits for others
     */
    SessionKeeper(SessionClaims claims, TimeSource time, Duration ttl, Duration window) {
        this.store = claims.store();
        this.claims = claims;
        this.time = time;
        this.ttl = ttl;
        this.rounds = new Rounds<>(this::renew, time, window, ttl.dividedBy(3));
        this.tenancy = new AtomicReference<>(new Tenancy(claims.next(), null));
    }

    /** The session, which now lasts until at least a time to live from this call. */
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
     * Frees the sessions below this one whose holders have died without a word. Where expiry is a matter of observation, whoever comes next would
     * have to wait to see it, and take another.
     */
    private void tidy(int own) {
        for (int i = 0; i < own; i++) {
            var ignored = claims.end(Session.lease(ttl, i), ttl);
        }
    }
}
