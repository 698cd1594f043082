package dev.highlander.console.access;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Opens, checks and ends browser sessions. Thread-safe.
 *
 * <ol>
 * <li>A session is valid at every console that has its token and shares its {@link SignOutStore}, also after a restart.
 * <li>Each console merges its {@link SignOuts} with the stored ones every few seconds, and at a sign-out.
 * <li>A console that has not read them for {@link #MAX_AGE} may have missed one, so it accepts none of those sessions.
 * <li>Its users can sign in all the same. They get a session that only this process accepts, and so can end by itself.
 * </ol>
 */
final class Sessions {
    static final Duration LIFETIME = Duration.ofHours(12);
    static final Duration MAX_AGE = Duration.ofSeconds(10);

    private final InstantSource clock;
    private final @Nullable SignOutStore store;
    private final String ownRealm = UUID.randomUUID().toString();
    // Guarded by this.
    private SignOuts signOuts = SignOuts.NONE;
    private String storeRealm = "";
    private Instant readAt = Instant.MIN;
    private long lastStamp;

    enum State {
        VALID, ENDED,
        /** It may have been ended at another console. */
        UNKNOWN
    }

    /** Without a store, every session is this process's own. */
    Sessions(InstantSource clock, @Nullable SignOutStore store) {
        this.clock = clock;
        this.store = store;
    }

    /** Returns the cookie of a new session. */
    synchronized String open(Credential credential) {
        long expiresAt = clock.instant().plus(LIFETIME).getEpochSecond();
        return new Session(expiresAt, stamp(), UUID.randomUUID().toString(), isCurrent() ? storeRealm : ownRealm)
                .cookie(credential.digest());
    }

    synchronized State check(Session session, Credential credential) {
        if (clock.instant().getEpochSecond() >= session.expiresAt() || signOuts.ends(session.id(), session.openedAt())
                || signOuts.ends(keyOf(credential), session.openedAt())) {
            return State.ENDED;
        }
        if (isOwn(session)) {
            return State.VALID;
        }
        if (store != null && !isCurrent()) {
            return State.UNKNOWN;
        }
        return session.realm().equals(storeRealm) ? State.VALID : State.ENDED;
    }

    boolean isOwn(Session session) {
        return session.realm().equals(ownRealm);
    }

    /** Ends a session here. The next {@link #sync} records that. */
    synchronized void end(Session session) {
        signOuts = signOuts.with(Map.of(session.id(), session.openedAt()));
    }

    /** The same for all present sessions of some tokens. */
    synchronized void endAllOf(List<Credential> credentials) {
        long now = stamp();
        Map<String, Long> ended = new HashMap<>();
        credentials.forEach(credential -> ended.put(keyOf(credential), now));
        signOuts = signOuts.with(ended);
    }

    /** Reads the stored sign-outs, and adds those that they lack. It blocks, and throws what the store throws. */
    void sync() {
        if (store != null) {
            Instant began = clock.instant();
            store.update((id, text) -> merge(id, SignOuts.parse(text), began).text());
        }
    }

    /** Whether the stored sign-outs were read lately. A clock that was set back does not prolong that. */
    synchronized boolean isCurrent() {
        return Duration.between(readAt, clock.instant()).abs().compareTo(MAX_AGE) < 0;
    }

    private synchronized SignOuts merge(String storeId, SignOuts stored, Instant began) {
        signOuts = signOuts.with(stored.times());
        storeRealm = storeId;
        readAt = began;
        return signOuts;
    }

    /** The time, but later than every known one, so that a sign-in after a sign-out is valid although clocks differ. */
    private synchronized long stamp() {
        lastStamp = Math.max(clock.millis(), Math.max(lastStamp, signOuts.latest()) + 1);
        return lastStamp;
    }

    /** Too short to confirm a guess of the token. If two tokens share it, the other's users only sign in again. */
    private static String keyOf(Credential credential) {
        return "token-" + HexFormat.of().formatHex(credential.digest(), 0, 2);
    }
}
