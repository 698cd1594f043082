package dev.highlander.ownership;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of the running electors of a {@link LeaseManager}. Each lease has at most one long-running candidate, and
 * any number of one-off attempts such as {@link LeaseManager#tryTake}. Thread-safe.
 */
final class Electors {
    private static final OwnershipListener QUIET = new OwnershipListener() {
        @Override
        public void gained(Ownership ownership) {}

        @Override
        public void lost(Ownership ownership, Loss loss) {}
    };

    private final Function<LeaseName, ElectorConfig> configs;
    private final @Nullable Preference preference;
    private final ElectorContext context;
    private final EpochCache epochs;
    /** Held while a candidate is started, so that there is one for each lease. */
    private final ReentrantLock starting = new ReentrantLock();
    private final ConcurrentMap<LeaseName, Candidacy> candidacies = new ConcurrentHashMap<>();
    /** Attempts that have not ended. */
    private final Set<Candidacy> attempts = ConcurrentHashMap.newKeySet();
    /** Guarded by {@link #starting}. */
    private long begun;
    /** Written under {@link #starting}. */
    private volatile boolean closed;

    Electors(Function<LeaseName, ElectorConfig> configs, @Nullable Preference preference, ElectorContext context,
            EpochCache epochs) {
        this.configs = configs;
        this.preference = preference;
        this.context = context;
        this.epochs = epochs;
    }

    Optional<Elector> get(LeaseName lease) {
        return Optional.ofNullable(candidacies.get(lease)).map(Candidacy::elector);
    }

    NavigableMap<LeaseName, ElectorStatus> status() {
        NavigableMap<LeaseName, ElectorStatus> all = new TreeMap<>();
        candidacies.forEach((lease, candidacy) -> all.put(lease, candidacy.elector.status()));
        // A stopped one leaves the map a moment after its stop has completed.
        all.values().removeIf(status -> status.state() == ElectorState.STOPPED);
        return Collections.unmodifiableNavigableMap(all);
    }

    CompletionStage<Void> stop(LeaseName lease) {
        Candidacy candidacy = candidacies.get(lease);
        return candidacy == null ? CompletableFuture.completedFuture(null) : candidacy.stop();
    }

    /** Refuses further starts. Returns how long {@link #stopAll} may take. */
    Duration close() {
        starting.lock();
        try {
            closed = true;
        } finally {
            starting.unlock();
        }
        return all().map(candidacy -> candidacy.elector.closingTime()).max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /** Stops every elector, the latest first. */
    CompletionStage<Void> stopAll() {
        return CompletableFuture.allOf(all().sorted(Comparator.comparingLong(Candidacy::number).reversed())
                .map(Candidacy::stop).map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
    }

    private Stream<Candidacy> all() {
        return Stream.concat(candidacies.values().stream(), attempts.stream());
    }

    /** Starts a single attempt, which the store keeps apart from other attempts on the same lease. */
    LeaseLock attempt(LeaseName lease) {
        starting.lock();
        try {
            requireOpen(lease);
            LeaseLock lock = new LeaseLock(configs.apply(lease), context, epochs);
            Candidacy attempt = new Candidacy(++begun, lock.elector(), null);
            attempts.add(attempt);
            lock.elector().stopped().whenComplete((ignored, failure) -> attempts.remove(attempt));
            return lock;
        } finally {
            starting.unlock();
        }
    }

    void requireOpen(LeaseName lease) {
        if (closed) {
            throw new IllegalStateException("lease " + lease + ": the lease manager is closed");
        }
    }

    /** The elector of a lease, started if there is none. */
    Elector getOrStart(LeaseName name) {
        Candidacy present = present(name);
        if (present != null) {
            return present.elector;
        }
        starting.lock();
        try {
            present = present(name);
            return present == null ? start(name, QUIET) : present.elector;
        } finally {
            starting.unlock();
        }
    }

    Elector start(LeaseName lease, OwnershipListener listener) {
        starting.lock();
        try {
            requireOpen(lease);
            if (present(lease) != null) {
                throw new IllegalStateException("lease " + lease
                        + ": this process is a candidate already, expected one that it has left");
            }
            Candidacy candidacy = begin(lease, listener);
            candidacies.put(lease, candidacy);
            candidacy.elector.stopped().whenComplete((ignored, ignoredFailure) -> {
                candidacies.remove(lease, candidacy);
                candidacy.hide();
            });
            return candidacy.elector;
        } finally {
            starting.unlock();
        }
    }

    /** Null also if its elector has stopped, so that another may be started. */
    private @Nullable Candidacy present(LeaseName lease) {
        Candidacy candidacy = candidacies.get(lease);
        return candidacy == null || candidacy.elector.hasStopped() ? null : candidacy;
    }

    private Candidacy begin(LeaseName lease, OwnershipListener listener) {
        ElectorConfig config = configs.apply(lease);
        long number = ++begun;
        if (preference == null) {
            return new Candidacy(number, Elector.start(config, context, listener), null);
        }
        LeaseName presence = preference.presenceOf(lease);
        if (preference.holder().equals(config.holder())) {
            Elector elector = Elector.start(config, context, listener);
            return new Candidacy(number, elector,
                    Elector.start(config.on(presence), context.withFence(Fence.none()), QUIET));
        }
        PreferenceWatch watch = new PreferenceWatch(listener, presence, preference, config.renewal(), context);
        Elector elector = Elector.start(config, context, watch);
        watch.attach(elector);
        return new Candidacy(number, elector, null);
    }

    boolean isLocal(LeaseName lease, HolderId holder) {
        return Stream.concat(Stream.ofNullable(candidacies.get(lease)), attempts.stream())
                .flatMap(each -> each.elector.ownership().stream()).anyMatch(held -> held.holder().equals(holder));
    }

    /**
     * A lease that this process is a candidate for.
     *
     * @param number in the order of their starts
     * @param presence shows that the preferred holder is there; null if this is not the preferred one
     */
    private record Candidacy(long number, Elector elector, @Nullable Elector presence) {
        /** The presence lease goes first, so that nobody hands over to a process that is leaving. */
        CompletionStage<Void> stop() {
            return hide().thenCombine(elector.stop(), (_, _) -> null);
        }

        CompletionStage<Void> hide() {
            return presence == null ? CompletableFuture.completedFuture(null) : presence.stop();
        }
    }
}
