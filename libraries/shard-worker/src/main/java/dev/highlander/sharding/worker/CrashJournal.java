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
    private volatile SlotSet recovering = SlotSet.NONE;
    /** The slots that the stored journal may cover. */
    private volatile SlotSet written = SlotSet.NONE;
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

    /** The recovering slots and the slots of suspects. */
    SlotSet slots() {
        return recovering.plus(SlotSet.of(failures.suspects().stream().mapToInt(Failure::slot)));
    }

    /** Records the tasks of these slots from now on. */
    void recover(SlotSet slots) {
        recovering = recovering.plus(slots);
        if (!written.containsAll(slots())) {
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
        if (written.intersects(slots)) {
            write();
        }
    }

    /** Ends the recovery of some slots, if any, and removes from the journal what is obsolete. Does not block. */
    void trim(SlotSet recovered) {
        recovering = recovering.minus(recovered);
        failures.recovered(recovered);
        if (!written.equals(slots())) {
            changed(false);
        }
    }

    private void changed(boolean urgent) {
        if (urgent) {
            write();
        } else if (scheduled.compareAndSet(false, true)) {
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
            written = written.plus(slots);
            store.write(slots, new Failures.Stored(entries, recorded.ranges()));
            written = slots;
            served = upTo;
        }
    }
}
