package dev.highlander.reconcile;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link WorkQueue}, without threads or a clock: callers pass in the monotonic time. Not thread-safe.
 *
 * <p>A key is <em>ready</em> (in FIFO order), <em>processing</em>, or absent. Adding a ready key does nothing. A key
 * that is added while processing goes to the back of the queue when it is done, so a busy key cannot starve the others.
 * A key may also have one alarm, which is the time of a delayed add. The earliest alarm wins, so a key may be added
 * early but never late.
 *
 * <p>Ready keys of low priority have their own queue, which gets every fifth turn while other keys wait.
 */
final class WorkQueueState<K> {
    private static final int TURNS_BEFORE_LOW_PRIORITY = 4;

    private final ArrayDeque<K> queue = new ArrayDeque<>();
    private final SequencedSet<K> lowPriorityQueue = new LinkedHashSet<>();
    private final Predicate<? super K> isLowPriority;
    /** When each ready key was added. Has exactly the keys of both queues. */
    private final Map<K, Long> readySince = new HashMap<>();
    private final Set<K> inHand = new HashSet<>();
    /** Keys that were added while processing, with the time of the first add. */
    private final Map<K, Long> addedWhileProcessing = new HashMap<>();
    /** Each key's current alarm. {@link #alarms} may also hold superseded ones. */
    private final Map<K, Alarm<K>> alarmOf = new HashMap<>();
    private final PriorityQueue<Alarm<K>> alarms = new PriorityQueue<>(Comparator
            .comparingLong((Alarm<K> a) -> a.order));
    private final long origin;
    /** The keys of low priority that are being processed ahead of other keys. */
    private final Set<K> tookTurn = new HashSet<>();
    /** How many other keys were taken while one of low priority waited, less those that a turn has used up. */
    private int turns;

    /**
     * Creates an empty queue.
     *
     * @param now the monotonic time in nanoseconds; later times must be within 292 years of it
     */
    WorkQueueState(long now) {
        this(now, ignored -> false);
    }

    WorkQueueState(long now, Predicate<? super K> isLowPriority) {
        this.origin = now;
        this.isLowPriority = isLowPriority;
    }

    private record Alarm<K>(K key, long order) {}

    record Taken<K>(K key, long waitedNanos) {}

    /** Returns whether the key was not already waiting. */
    boolean add(K key, long now) {
        if (inHand.contains(key)) {
            return addedWhileProcessing.putIfAbsent(key, now) == null;
        }
        if (readySince.putIfAbsent(key, now) != null) {
            if (lowPriorityQueue.contains(key) && !isLowPriority.test(key)) {
                lowPriorityQueue.remove(key);
                queue.addLast(key);
            }
            return false;
        }
        enqueue(key);
        return true;
    }

    private void enqueue(K key) {
        if (isLowPriority.test(key)) {
            lowPriorityQueue.addLast(key);
        } else {
            queue.addLast(key);
        }
    }

    /** Adds the key at {@code due}, unless it has an earlier alarm. Returns whether this changed anything. */
    boolean addAt(K key, long due) {
        // The monotonic clock may wrap around, so only differences are comparable.
        long order = due - origin;
        Alarm<K> known = alarmOf.get(key);
        if (known != null && known.order <= order) {
            return false;
        }
        Alarm<K> alarm = new Alarm<>(key, order);
        alarmOf.put(key, alarm);
        alarms.add(alarm);
        dropStaleAlarms();
        return true;
    }

    /** Adds every key whose alarm is due; returns how many of them were not already waiting. */
    int addDue(long now) {
        int added = 0;
        while (true) {
            Alarm<K> first = firstAlarm();
            if (first == null || first.order > now - origin) {
                return added;
            }
            alarms.remove();
            alarmOf.remove(first.key);
            added += add(first.key, now) ? 1 : 0;
        }
    }

    /** The monotonic time at which the next alarm is due. */
    OptionalLong nextAlarm() {
        Alarm<K> first = firstAlarm();
        return first == null ? OptionalLong.empty() : OptionalLong.of(first.order + origin);
    }

    @Nullable
    Taken<K> take(long now) {
        K key = next();
        if (key == null) {
            return null;
        }
        Long since = readySince.remove(key);
        if (since == null || !inHand.add(key)) {
            throw new IllegalStateException(
                    "inconsistent work queue: " + key + " was queued twice, or while being processed");
        }
        return new Taken<>(key, now - since);
    }

    private @Nullable K next() {
        if (lowPriorityQueue.isEmpty()) {
            return queue.pollFirst();
        }
        if (queue.isEmpty()) {
            turns = 0;
            return lowPriorityQueue.removeFirst();
        }
        if (turns < TURNS_BEFORE_LOW_PRIORITY) {
            turns++;
            return queue.pollFirst();
        }
        turns -= TURNS_BEFORE_LOW_PRIORITY;
        K key = lowPriorityQueue.removeFirst();
        tookTurn.add(key);
        return key;
    }

    /** See {@link Controller#passTurn}. */
    void passTurn(K key) {
        if (tookTurn.remove(key) && !lowPriorityQueue.isEmpty()) {
            turns += TURNS_BEFORE_LOW_PRIORITY;
        }
    }

    void done(K key) {
        if (!inHand.remove(key)) {
            throw new IllegalStateException(key + " is not being processed; call done() once for each taken key");
        }
        tookTurn.remove(key);
        Long added = addedWhileProcessing.remove(key);
        if (added != null) {
            enqueue(key);
            readySince.put(key, added);
        }
    }

    int ready() {
        return readySince.size();
    }

    int inHand() {
        return inHand.size();
    }

    int alarms() {
        return alarmOf.size();
    }

    private @Nullable Alarm<K> firstAlarm() {
        while (true) {
            Alarm<K> first = alarms.peek();
            if (first == null || first.equals(alarmOf.get(first.key))) {
                return first;
            }
            alarms.remove();
        }
    }

    /** Keeps the heap bounded by the number of keys, also when one key is moved to earlier times again and again. */
    private void dropStaleAlarms() {
        if (alarms.size() > 2 * alarmOf.size() + 16) {
            alarms.clear();
            alarms.addAll(alarmOf.values());
        }
    }
}
