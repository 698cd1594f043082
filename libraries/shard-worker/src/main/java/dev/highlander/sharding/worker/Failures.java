package dev.highlander.sharding.worker;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ring.SlotSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the objects whose last attempt failed. That includes dead letters, which have used up their attempts. When
 * slots move to another worker, their entries go with them as gzipped JSON. Thread-safe.
 */
final class Failures implements StateTransfer.SlotState {
    private static final Logger log = LoggerFactory.getLogger(Failures.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The number of failures that fit into a ConfigMap, given the longest names and reasons. */
    private static final int PER_PART = 400;

    private final Map<Key, Failure> failures = new ConcurrentHashMap<>();
    /** Slots whose worker died while it was recovering them. Written by the reporting thread alone. */
    private volatile SlotSet crashedAgain = SlotSet.NONE;

    /** The stored form, which may only gain fields. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Stored(List<Failure> failures, List<HashRange> crashedAgain) {
        Stored {
            failures = List.copyOf(failures);
            crashedAgain = List.copyOf(crashedAgain);
        }

        byte[] encode() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(bytes)) {
                JSON.writeValue(out, this);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }
    }

    @Nullable
    Failure get(Key key) {
        return failures.get(key);
    }

    void put(Failure failure) {
        failures.put(failure.key(), failure);
    }

    void remove(Key key) {
        failures.remove(key);
    }

    void removeIf(Predicate<Failure> obsolete) {
        failures.values().removeIf(obsolete);
    }

    /** The objects that may have killed a worker, or did. */
    List<Failure> suspects() {
        return failures.values().stream().filter(Failure::suspected).toList();
    }

    int deadLetterCount() {
        return (int) failures.values().stream().filter(Failure::dead).count();
    }

    /** A sample of the dead letters, the latest first. */
    List<DeadLetter> deadLetters() {
        return failures.values().stream().filter(Failure::dead)
                .sorted(Comparator.comparingLong(Failure::atMillis).reversed())
                .limit(ShardInstanceStatus.SAMPLE).map(Failure::letter).toList();
    }

    /**
     * Resets the attempts of the dead letter with this key, or of all for {@link ShardNames#RETRY_ALL}. Returns their
     * keys.
     */
    List<Key> retry(String wanted) {
        List<Key> retried = new ArrayList<>();
        failures.forEach((key, failure) -> {
            if (failure.dead() && (wanted.equals(ShardNames.RETRY_ALL) || wanted.equals(failure.letter().key()))
                    && failures.replace(key, failure, failure.retried())) {
                retried.add(key);
            }
        });
        return retried;
    }

    boolean hasCrashedAgain(int slot) {
        return crashedAgain.contains(slot);
    }

    void recovered(SlotSet slots) {
        crashedAgain = crashedAgain.minus(slots);
    }

    @Override
    public byte[] release(SlotSet slots) {
        List<Failure> part = failures.values().stream().filter(failure -> slots.contains(failure.slot()))
                .limit(PER_PART).toList();
        SlotSet crashed = crashedAgain.and(slots);
        part.forEach(failure -> failures.remove(failure.key(), failure));
        crashedAgain = crashedAgain.minus(slots);
        return part.isEmpty() && crashed.isEmpty() ? new byte[0] : new Stored(part, crashed.ranges()).encode();
    }

    @Override
    public boolean releasesInParts() {
        return true;
    }

    @Override
    public void adopt(SlotSet slots, byte[] state) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(state))) {
            Stored stored = JSON.readValue(in, Stored.class);
            stored.failures().stream().filter(failure -> slots.contains(failure.slot())).forEach(this::put);
            crashedAgain = crashedAgain.plus(SlotSet.of(stored.crashedAgain()).and(slots));
        } catch (IOException e) {
            log.warn("the saved failures of {} slots are unreadable, so their objects get new attempts: {}",
                    slots.size(), e.toString());
        }
    }
}
