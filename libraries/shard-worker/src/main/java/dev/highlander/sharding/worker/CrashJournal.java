package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies an object whose processing crashes its worker, so that the object cannot crash one worker after another.
 * The journal is a checkpoint of what the {@link Failures} would be if this process died now, which the slots' next
 * owner adopts like any saved state.
 *
 * <ol>
 * <li>Normally there is no journal. After a death, the manager marks the worker's slots as recovering.
 * <li>The tasks in flight in those slots are written in the background, so an ordinary recovery waits for no write.
 * <li>If that worker dies too, those tasks' objects are suspects. Each task of the slots is now written before it
 *     starts, which also catches an object that kills at once.
 * <li>A suspect runs alone, and only a death then can make it a dead letter. It stays in the journal, to outlast other
 *     deaths.
 * </ol>
 *
 * <p>Say that slots 1 and 2 are {@link #recovering}, and a suspect lies in slot 7. The {@link #requiredSlots} are then 1, 2
 * and 7. Once slot 1 has recovered they are 2 and 7, but the {@code storedSlots} have slot 1 until the next write.
 *
 * <p>{@link #begin} and {@link #end} are thread-safe; the rest is for the reporting thread.
 */
final class CrashJournal {
    private static final Logger log = LoggerFactory.getLogger(CrashJournal.class);
    private static final Duration WRITE_DELAY = Duration.ofMillis(200);

    /** Storage for the journal. */
    @FunctionalInterface
    interface Store {
        /** Replaces the journal, or deletes it if there are no slots. Throws on a retryable failure. */
        void write(SlotSet slots, Failures.Stored state);
    }

    private final Failures failures;
    private final Store store;
    private final TimeSource time;
    private final Map<Key, Failure> inFlight = new ConcurrentHashMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong requests = new AtomicLong();
    /** The slots in which every task is recorded. Elsewhere only suspects are. */
    private volatile SlotSet recovering = SlotSet.NONE;
    /** What the stored journal may cover. After a failed write, that is the slots of both the old and the new journal. */
    private volatile SlotSet storedSlots = SlotSet.NONE;
    /** The last request that a write has served. Guarded by this. */
    private long served;

    CrashJournal(Failures failures, Store store, TimeSource time) {
        this.failures = failures;
        this.store = store;
        this.time = time;
    }

    /** The slots whose tasks are recorded. */
    SlotSet recovering() {
        return recovering;
    }

    /** What the journal should cover: the recovering slots and the slots of suspects. */
    SlotSet requiredSlots() {
        return recovering.plus(SlotSet.of(failures.suspects().stream().mapToInt(Failure::slot)));
    }

    /** Records the tasks of these slots from now on. */
    void recover(SlotSet slots) {
        recovering = recovering.plus(slots);
        if (!storedSlots.containsAll(requiredSlots())) {
            write();
        }
    }

    /** Whether the next attempt at an object needs {@link #begin} and {@link #end}. */
    boolean records(Failure history) {
        return history.suspected() || recovering.contains(history.slot());
    }

    /** Records that a task is about to start. If this throws, the task must not start. */
    void begin(Key key, Failure ifCrashed, boolean suspect) {
        inFlight.put(key, ifCrashed);
        changed(suspect || failures.hasCrashedAgain(ifCrashed.slot()));
    }

    /** The worker has survived a task. A suspect is cleared before any other task can kill the worker. */
    void end(Key key, boolean suspect) {
        inFlight.remove(key);
        changed(suspect);
    }

    /** Removes slots that are handed over gracefully, so that their next owner does not find them in the journal. */
    void release(SlotSet slots) {
        recovering = recovering.minus(slots);
        if (storedSlots.intersects(slots)) {
            write();
        }
    }

    /** Ends the recovery of some slots, if any, and removes from the journal what is obsolete. Does not block. */
    void trim(SlotSet recovered) {
        recovering = recovering.minus(recovered);
        failures.recovered(recovered);
        if (!storedSlots.equals(requiredSlots())) {
            writeSoon();
        }
    }

    private void changed(boolean urgent) {
        if (urgent) {
            write();
        } else {
            writeSoon();
        }
    }

    private void writeSoon() {
        if (scheduled.compareAndSet(false, true)) {
            var ignored = time.after(WRITE_DELAY,
                    () -> Thread.ofVirtual().name("shard-crash-journal").start(this::writeInBackground));
        }
    }

    private void writeInBackground() {
        scheduled.set(false);
        try {
            write();
        } catch (KubernetesClientException e) {
            log.warn("cannot write the crash journal, and tries again at its next change: {}", e.getMessage());
        }
    }

    /** Writes the journal. Concurrent callers share one write (group commit). */
    private void write() {
        long request = requests.incrementAndGet();
        synchronized (this) {
            if (served >= request) {
                return;
            }
            long upTo = requests.get();
            // A later entry replaces an earlier one of its object.
            List<Failure> entries = Stream.concat(failures.suspects().stream(), inFlight.values().stream()).toList();
            SlotSet recorded = recovering;
            SlotSet slots = recorded.plus(SlotSet.of(entries.stream().mapToInt(Failure::slot)));
            storedSlots = storedSlots.plus(slots);
            store.write(slots, new Failures.Stored(entries, recorded.ranges()));
            storedSlots = slots;
            served = upTo;
        }
    }
}
