package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link SuspensionRules} to the ConfigMap of the {@link Overrides}: on each read, with each order, and by the leader's write. Thread-safe. */
public final class Suspensions {
    private static final Logger log = LoggerFactory.getLogger(Suspensions.class);
    /** Released controllers ignore and keep every key that does not begin with a kind. */
    private static final String PREFIX = "suspension.";

    private final Overrides overrides;
    private final InstantSource clock;
    private final Function<WorkloadKey, Optional<Instant>> configuredAt;
    private volatile Map<WorkloadKey, Workload> configured = Map.of();
    private volatile boolean complete = true;
    private volatile @Nullable View view;
    /** The view whose result was stored last. Guarded by this. */
    private @Nullable View stored;

    /** The ConfigMap's data before and after the rules, for one file. */
    private record View(Map<String, String> data, Map<WorkloadKey, Workload> configured, boolean complete,
            Map<String, String> result) {}

    /** That an entry is suspended although it has been out of the file, or has another name: since when, and in words. */
    public record Kept(Instant since, String message) {}

    Suspensions(Overrides overrides, InstantSource clock, Function<WorkloadKey, Optional<Instant>> configuredAt) {
        this.overrides = overrides;
        this.clock = clock;
        this.configuredAt = configuredAt;
    }

    void configure(Map<WorkloadKey, Workload> workloads) {
        configured = workloads;
    }

    /** Whether an entry that the file lacks has been removed. */
    void complete(boolean isComplete) {
        complete = isComplete;
    }

    /** The ConfigMap's data as the rules make it, from the cache. */
    Map<String, String> data() {
        return view().result;
    }

    /** Suspends a workload of the file. Returns whether it was suspended already. */
    public boolean suspend(WorkloadKey key, String author) {
        return isSuspended(order(key, state -> state.suspended.putIfAbsent(key, author)), key);
    }

    /** Resumes a workload of the file. Returns whether it was suspended. */
    public boolean resume(WorkloadKey key) {
        return isSuspended(order(key, state -> state.rules.resume(key)), key);
    }

    /** Stores what an edit has changed. Returns false if that has failed, and is to be tried again. */
    // A view stands for one version of the ConfigMap and the file.
    @SuppressWarnings("ReferenceEquality")
    public boolean save() {
        View seen = view();
        if (seen.result == seen.data) {
            return true;
        }
        synchronized (this) {
            try {
                if (seen != stored) {
                    var _ = overrides.update(data -> settle(data, configured, complete));
                    stored = seen;
                }
                return true;
            } catch (KubernetesClientException | IllegalStateException e) {
                log.warn("cannot store the suspensions of the edited file error=\"{}\"", e.getMessage());
                return false;
            }
        }
    }

    /** For the first suspended workload of an entry whose suspension has outlasted an absence or a rename, once the leader has stored that. */
    public Optional<Kept> kept(WorkloadKey key) {
        Workload workload = configured.get(key);
        Map<String, String> data = overrides.cached();
        Suspension suspension = workload == null ? null : suspensionOf(data, FileEntry.keyOf(workload));
        if (workload == null || suspension == null || suspension.keptAt().isEmpty()) {
            return Optional.empty();
        }
        FileEntry entry = new FileEntry(FileEntry.keyOf(workload), suspension.copies(), suspension.program());
        for (WorkloadKey member : entry.workloads()) {
            if (isSuspended(data, member)) {
                return member.equals(key)
                        ? Optional.of(new Kept(Timestamps.orEpoch(suspension.keptAt()), "it " + explain(entry.key())))
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** A line for each entry of these workloads that an order has suspended. One that is not new counts only if it has been out of the file. */
    public Set<String> describe(Iterable<WorkloadKey> workloads, Set<WorkloadKey> added) {
        Set<String> lines = new TreeSet<>();
        for (WorkloadKey key : workloads) {
            Workload workload = configured.get(key);
            if (workload == null || !isSuspended(data(), key)) {
                continue;
            }
            WorkloadKey entry = FileEntry.keyOf(workload);
            Suspension suspension = suspensionOf(data(), entry);
            if (suspension != null && (added.contains(key) || !suspension.keptAt().isEmpty())) {
                lines.add((suspension.whole() ? entry : key) + " " + explain(entry));
            }
        }
        return lines;
    }

    private String explain(WorkloadKey entry) {
        Suspension suspension = suspensionOf(data(), entry);
        String from = suspension == null || suspension.from().isEmpty() ? "" : ", as " + suspension.from() + " was";
        return "is still suspended" + from + "; `highlander resume " + entry.namespace() + "/" + entry.name()
                + "` ends that";
    }

    // Comparing by value would cost as much as the rules.
    @SuppressWarnings("ReferenceEquality")
    private View view() {
        Map<String, String> data = overrides.cached();
        Map<WorkloadKey, Workload> file = configured;
        boolean isComplete = complete;
        View known = view;
        if (known != null && known.data == data && known.configured == file && known.complete == isComplete) {
            return known;
        }
        Map<String, String> result = new TreeMap<>(data);
        settle(result, file, isComplete);
        View next = new View(data, file, isComplete, result.equals(data) ? data : result);
        view = next;
        return next;
    }

    private void settle(Map<String, String> data, Map<WorkloadKey, Workload> file, boolean isComplete) {
        State state = new State(data);
        if (!state.suspended.isEmpty() || !state.suspensions.isEmpty()) {
            rules(state, file, isComplete).apply();
            state.writeTo(data);
        }
    }

    /** Returns the data before the order. A standby's file may be behind the leader's, so an order takes no entry for removed. */
    private Map<String, String> order(WorkloadKey key, Consumer<Order> change) {
        Map<String, String> before = new TreeMap<>();
        var _ = overrides.update(data -> {
            State state = new State(data);
            SuspensionRules rules = rules(state, configured, false);
            rules.apply();
            state.writeTo(data);
            before.clear();
            before.putAll(data);
            change.accept(new Order(state.suspended, rules));
            rules.apply();
            state.writeTo(data);
            // An order also repairs an entry that cannot be read.
            Overrides.put(data, key, Overrides.entryOf(data, key));
        });
        return before;
    }

    private record Order(Map<WorkloadKey, String> suspended, SuspensionRules rules) {}

    private SuspensionRules rules(State state, Map<WorkloadKey, Workload> file, boolean isComplete) {
        Instant now = clock.instant();
        return new SuspensionRules(state.suspended, state.suspensions, new SuspensionRules.File(
                FileEntry.of(file.values()), isComplete, key -> configuredAt.apply(key).orElse(now)), now);
    }

    private static boolean isSuspended(Map<String, String> data, WorkloadKey key) {
        return Overrides.entryOf(data, key).suspended();
    }

    private static @Nullable Suspension suspensionOf(Map<String, String> data, WorkloadKey entry) {
        String text = data.get(PREFIX + Overrides.dataKey(entry));
        return text == null ? null : Suspension.read(text);
    }

    /** The part of the ConfigMap that the rules change. */
    private static final class State {
        private final Map<WorkloadKey, String> suspended = new TreeMap<>();
        private final Map<WorkloadKey, Suspension> suspensions = new TreeMap<>();

        State(Map<String, String> data) {
            for (String name : data.keySet()) {
                boolean isOfEntry = name.startsWith(PREFIX);
                WorkloadKey key = Overrides.keyOf(isOfEntry ? name.substring(PREFIX.length()) : name).orElse(null);
                if (key == null) {
                    continue;
                }
                Suspension suspension = isOfEntry ? suspensionOf(data, key) : null;
                if (suspension != null) {
                    suspensions.put(key, suspension);
                } else if (!isOfEntry && isSuspended(data, key)) {
                    suspended.put(key, Overrides.entryOf(data, key).suspendedBy());
                }
            }
        }

        void writeTo(Map<String, String> data) {
            Set<WorkloadKey> keys = new TreeSet<>(new State(data).suspended.keySet());
            keys.addAll(suspended.keySet());
            for (WorkloadKey key : keys) {
                Overrides.Entry old = Overrides.entryOf(data, key);
                if (old.suspended() != suspended.containsKey(key)) {
                    Overrides.put(data, key, new Overrides.Entry(suspended.containsKey(key), old.restartedAt(),
                            suspended.getOrDefault(key, "")));
                }
            }
            data.keySet().removeIf(name -> name.startsWith(PREFIX));
            suspensions.forEach((entry, suspension) -> data.put(PREFIX + Overrides.dataKey(entry), suspension.write()));
        }
    }
}
