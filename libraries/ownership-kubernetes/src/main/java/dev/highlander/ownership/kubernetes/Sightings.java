package dev.highlander.ownership.kubernetes;

import dev.highlander.ownership.internal.Observation;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Caches each Lease object, with the time at which this process first saw its current state. A lease has expired once
 * that state is older than its duration.
 *
 * <p>The time is read from the local monotonic clock <em>after</em> the object is received, so the age is never
 * overestimated. Thread-safe.
 */
final class Sightings {
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    /**
     * An object, and when its present record was first seen.
     *
     * @param object as read last
     * @param record its present record, and when that was first seen
     */
    record Sighting(LeaseObject object, Observation<Object> record) {}

    private final TimeSource time;
    private final Consumer<String> freed;
    private final ConcurrentMap<String, Sighting> sightings = new ConcurrentHashMap<>();

    /**
     * Creates an empty cache.
     *
     * @param freed called with an object's name when its lease becomes free
     */
    Sightings(TimeSource time, Consumer<String> freed) {
        this.time = time;
        this.freed = freed;
    }

    @Nullable
    Sighting get(String name) {
        return sightings.get(name);
    }

    Duration age(Sighting sighting) {
        return sighting.record().age(time.nanos());
    }

    /** Notes an object that has just been received; returns the newest that is known, which may be a later one. */
    Sighting note(LeaseObject received) {
        boolean[] isFreed = {false};
        Sighting newest = sightings.compute(received.name(), (ignored, known) -> {
            if (known != null && isOlder(received, known.object())) {
                // A watch lags behind what was read or written directly.
                return known;
            }
            Observation<Object> before = known == null ? null : known.record();
            Observation<Object> record = Observation.of(received.record(), before, time.nanos());
            isFreed[0] = !record.equals(before) && received.isReleased();
            return new Sighting(received, record);
        });
        if (isFreed[0]) {
            freed.accept(received.name());
        }
        return newest;
    }

    /**
     * Notes an object that a read has returned. A read never lags, so if it is older than what was known before it was sent, etcd was restored.
     *
     * @param before what was known then
     */
    Sighting noteRead(LeaseObject read, @Nullable Sighting before) {
        if (before != null && isOlder(read, before.object())) {
            sightings.remove(read.name());
        }
        return note(read);
    }

    /** Forgets an object that was deleted, unless another of its name is known by now. */
    void gone(LeaseObject deleted) {
        boolean[] isFreed = {false};
        sightings.computeIfPresent(deleted.name(), (ignored, known) -> {
            isFreed[0] = known.object().uid().equals(deleted.uid());
            return isFreed[0] ? null : known;
        });
        if (isFreed[0]) {
            freed.accept(deleted.name());
        }
    }

    /**
     * Compares resourceVersions as numbers, as every known server allows. If they are not numbers, an older object may
     * replace a newer one, which only makes the lease last longer.
     */
    private static boolean isOlder(LeaseObject received, LeaseObject known) {
        String ours = received.resourceVersion();
        String theirs = known.resourceVersion();
        return received.uid().equals(known.uid()) && DIGITS.matcher(ours).matches() && DIGITS.matcher(theirs).matches()
                && Long.parseLong(ours) < Long.parseLong(theirs);
    }
}
