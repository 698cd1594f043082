package dev.highlander.sharding.worker;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Instant;
import java.util.Objects;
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
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record Failure(int selection, String kind, String name, String version, int slot, int attempts, int crashes,
        boolean dead, String reason, long atMillis) {
    /** A crash repeats a whole shard's work, so an object gets fewer of them than {@code processor.attempts} may allow. */
    private static final int MAX_CRASHES = 3;
    /** Keeps a heartbeat small, whatever a processor throws. */
    private static final int MAX_REASON = 600;

    /** The history of an object's current version. A new version gets new attempts, but stays suspected of a crash. */
    static Failure of(Key key, GenericKubernetesResource object, int slot, @Nullable Failure known) {
        String version = versionOf(object.getMetadata());
        if (known != null && known.appliesTo(object)) {
            return new Failure(known.selection, known.kind, known.name, version, slot, known.attempts, known.crashes,
                    known.dead, known.reason, known.atMillis);
        }
        return new Failure(key.selection(), object.getKind(), key.name().toString(), version, slot, 0,
                known == null ? 0 : known.crashes, false, "", 0);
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
                now);
    }

    /** Returns the history after an attempt during which the worker died. Only an object that ran alone is blamed. */
    Failure crashed(int maxAttempts, long now) {
        boolean blamed = suspected() && (attempts + 1 >= maxAttempts || crashes + 1 >= MAX_CRASHES);
        return new Failure(selection, kind, name, version, slot, attempts + 1, crashes + 1, blamed,
                "its worker died while processing it", now);
    }

    /** Returns a copy with the attempts reset. */
    Failure retried() {
        return new Failure(selection, kind, name, version, slot, 0, crashes, false, reason, atMillis);
    }

    DeadLetter letter() {
        return new DeadLetter(kind + "/" + name, attempts, reason, Instant.ofEpochMilli(atMillis).toString());
    }
}
