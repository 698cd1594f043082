package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.ProgramLock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the Lease of every server, also of removed ones, and frees one that has expired. Only then is its epoch over, and may its
 * programs' locks be freed. One for each term; thread-safe.
 */
public final class ServerLeaseFollowers {
    private static final Logger log = LoggerFactory.getLogger(ServerLeaseFollowers.class);
    private static final Duration AFTER_WRITE = Duration.ofMillis(20);

    private final Map<String, LeaseWatch.Seen> leases;
    private final BooleanSupplier synced;
    private final WatchedLeases watched;
    private final Function<String, LeaseFollower> newFollower;
    private final BiPredicate<String, LeaseRecord> writer;
    private final InstantSource clock;
    private final Map<String, LeaseFollower> followers = new ConcurrentHashMap<>();
    private final Map<String, LeaseView> views = new ConcurrentHashMap<>();
    /** The names of those that a lock names, and that are missing. */
    private final Set<String> missed = ConcurrentHashMap.newKeySet();
    private volatile Consumer<String> enqueue = _ -> {};
    private volatile Consumer<String> lockChanged = _ -> {};

    /**
     * Does nothing before {@link #feed}.
     *
     * @param leases all that the watch has, by {@code namespace/name}
     * @param synced whether it has listed the servers' Leases
     * @param writer writes a server's Lease by compare-and-swap, and returns whether it has
     */
    public ServerLeaseFollowers(Map<String, LeaseWatch.Seen> leases, BooleanSupplier synced, WatchedLeases watched,
            Function<String, LeaseFollower> newFollower,
            BiPredicate<String, LeaseRecord> writer, InstantSource clock) {
        this.leases = leases;
        this.synced = synced;
        this.watched = watched;
        this.newFollower = newFollower;
        this.writer = writer;
        this.clock = clock;
    }

    /**
     * Connects the queues.
     *
     * @param servers must have {@link #reconcile} called for the name that it is given
     * @param locks is told each lock, as {@code namespace/name}, whose server's Lease is in another state
     */
    public void feed(Consumer<String> servers, Consumer<String> locks) {
        enqueue = servers;
        lockChanged = locks;
    }

    /** Reads a server's Lease, and frees it if it has expired. Returns when to do so again. One call at a time for each name. */
    public Optional<Duration> reconcile(String name) {
        if (watched.latest(ServerEpoch.NAMESPACE + "/" + name).isEmpty() && !missed.contains(name)) {
            // Nobody needs a placeholder for it, unless a lock turns out to name it.
            followers.remove(name);
            publish(name, null);
            return Optional.empty();
        }
        Instant now = clock.instant();
        LeaseFollower.Reading reading = followers.computeIfAbsent(name, newFollower).read(ServerEpoch.durationOf(name),
                now);
        LeaseView view = reading.view();
        publish(name, view);
        LeaseRecord next = switch (view.state()) {
            case MISSING, RELEASED -> view.record();
            case EXPIRED -> view.expired(now);
            case HELD, SILENT, VOUCHED, AWAITING_WITNESSES, FREE -> null;
        };
        if (next == null) {
            missed.remove(name);
            return view.state() == LeaseView.State.FREE ? Optional.empty() : Optional.of(reading.pollAfter());
        }
        if (writer.test(name, next) && view.state() == LeaseView.State.EXPIRED) {
            log.info("a server's lease has expired lease={} epoch={}", name, view.record().epoch());
        }
        return Optional.of(AFTER_WRITE);
    }

    /** Asks the server of a lock to stop all of its programs with that lease, unless one of them is paused. */
    public void askToHandOver(LeaseRecord lock) {
        ServerEpoch epoch = LockRecords.serverOf(lock).orElseThrow();
        LeaseRecord server = watched.latest(epoch.qualifiedName()).map(LeaseWatch.Seen::record).orElse(null);
        boolean anyPaused = locksOf(epoch.lease()).values().stream()
                .anyMatch(each -> !each.get(Field.PAUSED).isEmpty());
        if (server != null && !server.isFree() && server.epoch() == epoch.number() && !anyPaused
                && server.get(Field.SWITCHOVER).isEmpty()
                && writer.test(epoch.lease(), server.with(Field.SWITCHOVER, LeaseRecord.ANYBODY))) {
            log.info("asked a silent server to hand over lease={}", epoch.lease());
        }
    }

    /** What is known of the Lease that a lock names. Makes no request. */
    Optional<LeaseView> view(ServerEpoch epoch) {
        LeaseView view = views.get(epoch.lease());
        if (view != null) {
            return Optional.of(view);
        }
        missed.add(epoch.lease());
        enqueue.accept(epoch.lease());
        return watched.view(epoch);
    }

    /** Whether the database was away so recently that a server may not have reported its runs' results yet. */
    boolean isRecovering(ServerEpoch epoch) {
        LeaseFollower follower = followers.get(epoch.lease());
        return follower == null || follower.isRecovering();
    }

    /**
     * For how long a program may outlive a mark on its server's Lease. Witnesses extend a Lease only once its marker has the
     * outage tolerance. An agent of 0.10.0 may have given the lock a marker of its own.
     */
    Duration longestLife(ProgramLock settings, String namespace) {
        String suffix = ServerEpoch.nameSuffix(settings.leaseDuration(), settings.outageTolerance());
        String serverMarkers = ServerEpoch.NAMESPACE + "/" + PodLayout.markerName("server.");
        String ownMarker = namespace + "/" + PodLayout.markerName(settings.name());
        boolean witnessed = leases.keySet().stream()
                .anyMatch(lease -> lease.equals(ownMarker)
                        || (lease.startsWith(serverMarkers) && lease.endsWith(suffix)));
        boolean mayBeWitnessed = witnessed || !synced.getAsBoolean();
        return Collections
                .max(List.of(settings.leaseDuration(), mayBeWitnessed ? settings.outageTolerance() : Duration.ZERO));
    }

    private void publish(String name, @Nullable LeaseView view) {
        LeaseView before = view == null ? views.remove(name) : views.put(name, view);
        if (!Objects.equals(withoutRenewal(before), withoutRenewal(view))) {
            locksOf(name).keySet().forEach(lockChanged);
        }
    }

    private static @Nullable List<Object> withoutRenewal(@Nullable LeaseView view) {
        return view == null
                ? null
                : List.of(view.state(), view.obstacle(), view.record().with(Field.RENEWED, "").fields());
    }

    private Map<String, LeaseRecord> locksOf(String server) {
        Map<String, LeaseRecord> locks = new HashMap<>();
        leases.forEach((lease, seen) -> {
            if (LockRecords.serverOf(seen.record()).filter(epoch -> epoch.lease().equals(server)).isPresent()) {
                locks.put(lease, seen.record());
            }
        });
        return locks;
    }
}
