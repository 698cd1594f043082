package dev.highlander.sharding.worker;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The failed attempts at one version of an object. Stored as JSON by {@link Failures}, so it may only gain fields.
 *
 * @param selection see {@link Key#selection}
 * @param name {@code namespace/name}, or the name alone
 * @param version {@code UID/generation}; the resourceVersion for a kind without generations, and up to 0.6.0
 * @param crashes how many workers in a row died while it was in flight
 * @param dead whether it is a dead letter
 * @param atMillis when the last attempt failed, since 1970
 * @param lastSeen null unless it is a dead letter, and up to 0.7.0
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Failure(int selection, String kind, String name, String version, int slot, int attempts, int crashes,
        boolean dead, String reason, long atMillis, @Nullable LastSeen lastSeen) {
    /** A crash repeats a whole shard's work, so an object gets fewer of them than {@code processor.attempts} may allow. */
    private static final int MAX_CRASHES = 3;
    /** Keeps a heartbeat small, whatever a processor throws. */
    private static final int MAX_REASON = 600;

    /** The history of an object's current version. A new version gets new attempts, but stays suspected of a crash. */
    static Failure of(Key key, GenericKubernetesResource object, int slot, @Nullable Failure known) {
        String version = versionOf(object.getMetadata());
        if (known != null && known.appliesTo(object)) {
            return new Failure(known.selection, known.kind, known.name, version, slot, known.attempts, known.crashes,
                    known.dead, known.reason, known.atMillis, known.dead ? known.lastSeenOrVersion() : null);
        }
        return new Failure(key.selection(), object.getKind(), key.name().toString(), version, slot, 0,
                known == null ? 0 : known.crashes, false, "", 0, null);
    }

    /** A status write changes no generation, so a processor that records its error earns no new attempts. */
    private static String versionOf(ObjectMeta object) {
        return object.getGeneration() == null
                ? Objects.requireNonNullElse(object.getResourceVersion(), "")
                : object.getUid() + "/" + object.getGeneration();
    }

    /** Whether these attempts count for the object as it is now. */
    boolean appliesTo(GenericKubernetesResource object) {
        return version.equals(versionOf(object.getMetadata()))
                || version.equals(object.getMetadata().getResourceVersion());
    }

    Key key() {
        int slash = name.indexOf('/');
        return new Key(selection, NamespacedName.of(name.substring(0, Math.max(0, slash)), name.substring(slash + 1)));
    }

    /** Whether it may have killed a worker, and so must run alone. */
    boolean suspected() {
        return crashes > 0;
    }

    /** Returns the history after a failed attempt that the worker survived. */
    Failure failed(String error, int maxAttempts, long now) {
        String shown = error.codePointCount(0, error.length()) > MAX_REASON
                ? error.substring(0, error.offsetByCodePoints(0, MAX_REASON)) + "…"
                : error;
        return new Failure(selection, kind, name, version, slot, attempts + 1, 0, attempts + 1 >= maxAttempts, shown,
                now, lastSeen);
    }

    /** Returns this dead letter with its object's state before and after the attempt that has just failed. */
    Failure seen(ObjectMeta before, ObjectMeta after) {
        LastSeen previous = lastSeen == null ? new LastSeen(before.getResourceVersion(), false, 0) : lastSeen;
        return new Failure(selection, kind, name, version, slot, attempts, crashes, dead, reason, atMillis,
                previous.attempted(before, after));
    }

    /**
     * The time from a dead letter's last attempt to its next. Empty if it is unchanged and has no resync, or if each attempt
     * would kill a worker.
     */
    Optional<Duration> retryDelay(ObjectMeta object, Optional<Duration> resyncPeriod) {
        if (suspected()) {
            return Optional.empty();
        }
        LastSeen seen = lastSeenOrVersion();
        boolean resyncIsSooner = resyncPeriod.isPresent() && resyncPeriod.get().compareTo(seen.backoff()) < 0;
        return seen.hasChanged(object) && !resyncIsSooner ? Optional.of(seen.backoff()) : resyncPeriod;
    }

    /** A dead letter of 0.7.0 has no resourceVersion, and so counts as changed. */
    private LastSeen lastSeenOrVersion() {
        return lastSeen == null ? new LastSeen(version, false, 0) : lastSeen;
    }

    /** Returns the history after an attempt during which the worker died. Only an object that ran alone is blamed. */
    Failure crashed(int maxAttempts, long now) {
        boolean blamed = suspected() && (attempts + 1 >= maxAttempts || crashes + 1 >= MAX_CRASHES);
        return new Failure(selection, kind, name, version, slot, attempts + 1, crashes + 1, blamed,
                "its worker died while processing it", now, null);
    }

    /** Returns a copy with the attempts reset. */
    Failure retried() {
        return new Failure(selection, kind, name, version, slot, 0, crashes, false, reason, atMillis, null);
    }

    DeadLetter letter() {
        return new DeadLetter(kind + "/" + name, attempts, reason, Instant.ofEpochMilli(atMillis).toString());
    }
}
