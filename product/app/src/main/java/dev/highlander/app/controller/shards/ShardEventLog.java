package dev.highlander.app.controller.shards;

import dev.highlander.console.model.EventView;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SequencedMap;

/** A bounded in-memory history of shard events, derived from changes of their objects. Thread-safe. */
final class ShardEventLog {
    private static final int LIMIT = 200;
    /** The end of a move goes unseen if its shard has been dropped from the cache. */
    private static final int MAX_DEPARTURES = 10_000;

    private final InstantSource clock;
    /** The newest first. Guarded by this. */
    private final Deque<EventView> events = new ArrayDeque<>();
    /** When each pending move was first observed. Guarded by this. */
    private final SequencedMap<Departure, Instant> departures = new LinkedHashMap<>();

    private record Departure(String shard, String to, long epoch) {}

    ShardEventLog(InstantSource clock) {
        this.clock = clock;
    }

    synchronized List<EventView> newestFirst() {
        return List.copyOf(events);
    }

    private synchronized void addEvent(boolean warning, String reason, String subject, String message) {
        events.addFirst(new EventView(clock.instant(), warning, reason, subject, message, 1));
        while (events.size() > LIMIT) {
            events.removeLast();
        }
    }

    /** Records an update of a config. */
    void changed(ShardConfig before, ShardConfig after) {
        int had = before.statusOrUnknown().desiredShards();
        int has = after.statusOrUnknown().desiredShards();
        if (had != has && had != 0) {
            addEvent(false, has > had ? "ScaledUp" : "ScaledDown", subject(after),
                    "from " + had + " to " + has + " workers, whose mean load was "
                            + percent(before.statusOrUnknown().load()));
        }
    }

    private static String percent(double part) {
        return String.format(Locale.ROOT, "%.0f %%", 100 * part);
    }

    private static String subject(ShardConfig config) {
        return "ShardConfig " + config.getMetadata().getNamespace() + "/" + config.getMetadata().getName();
    }

    private static String subject(ShardInstance shard) {
        return "ShardConfig " + shard.getMetadata().getNamespace() + "/" + shard.getSpec().config();
    }

    /** Records an update of a shard. */
    void changed(ShardInstance before, ShardInstance after) {
        String name = after.getMetadata().getName();
        if (before.isDrainAsked() != after.isDrainAsked()) {
            addEvent(false, after.isDrainAsked() ? "Drain" : "Undrain", subject(after),
                    name + (after.isDrainAsked() ? " is being drained" : " may own keys again"));
        }
        holders(before, after, name);
        for (Leaving leaving : after.getSpec().leaving()) {
            begin(new Departure(name, leaving.to(), leaving.epoch()));
        }
        for (Leaving leaving : before.getSpec().leaving()) {
            if (after.getSpec().leaving().stream()
                    .noneMatch(still -> still.epoch() == leaving.epoch() && still.to().equals(leaving.to()))) {
                arrived(after, leaving);
            }
        }
    }

    private void holders(ShardInstance before, ShardInstance after, String name) {
        String had = before.getSpec().holder();
        String has = after.getSpec().holder();
        if (had.equals(has)) {
            return;
        }
        ShardInstanceStatus.@org.jspecify.annotations.Nullable WorkerProcess last = before.statusOrSilent().holder();
        boolean ended = last != null && last.state() == ShardInstanceStatus.WorkerProcess.State.Ended;
        if (!has.isEmpty()) {
            addEvent(false, had.isEmpty() ? "Joined" : "Replaced", subject(after),
                    name + (had.isEmpty() ? " has a worker" : " has a new worker"));
        } else if (ended) {
            addEvent(false, "Ended", subject(after), name + "'s worker has ended");
        } else {
            addEvent(true, "Lost", subject(after),
                    name + "'s worker was silent for a whole lease; its keys go to others");
        }
    }

    private synchronized void begin(Departure departure) {
        departures.computeIfAbsent(departure, _ -> clock.instant());
        if (departures.size() > MAX_DEPARTURES) {
            departures.pollFirstEntry();
        }
    }

    private void arrived(ShardInstance from, Leaving leaving) {
        String name = from.getMetadata().getName();
        Instant since;
        synchronized (this) {
            since = Objects.requireNonNullElseGet(departures.remove(new Departure(name, leaving.to(), leaving.epoch())),
                    clock::instant);
        }
        SlotSet slots = SlotSet.of(leaving.hashRanges());
        boolean back = SlotSet.of(from.getSpec().hashRanges()).containsAll(slots);
        String part = percent((double) slots.size() / SlotSet.SLOTS) + " of the ring";
        long millis = Duration.between(since, clock.instant()).toMillis();
        addEvent(back, back ? "RolledBack" : "Moved", subject(from), back
                ? part + " went back to " + name + ", which did not release it in time"
                : part + " from " + name + " to " + leaving.to() + " in " + millis + " ms");
    }

    /** Records the deletion of a shard. */
    void gone(ShardInstance last) {
        String name = last.getMetadata().getName();
        synchronized (this) {
            departures.keySet().removeIf(departure -> departure.shard().equals(name));
        }
        boolean owned = !last.getSpec().hashRanges().isEmpty();
        addEvent(owned, "Removed", subject(last), name + (owned ? " was removed while it owned keys" : " is removed"));
    }
}
