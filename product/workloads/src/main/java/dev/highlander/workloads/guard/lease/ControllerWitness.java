package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers a controller as a witness in the Leases of its tenant's guarded pods, or in all if it is alone in its cluster. It depends on the watch of Leases
 * only, so it works whether or not the controller leads, is ready, or reaches its store. Thread-safe.
 */
public final class ControllerWitness implements LeaseWatch.Listener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ControllerWitness.class);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);
    private static final int WRITERS = 4;

    private final BiFunction<String, String, LeaseObject> leaseObjects;
    private final LeaseWatch leases;
    private final Predicate<String> serves;
    private final TimeSource time;
    private final Promises promises;
    private final ExecutorService writers = Executors.newFixedThreadPool(WRITERS,
            Thread.ofVirtual().name("witness-offers-", 0).factory());
    /** The Leases of which the promises know. Each of their later versions must reach them too. */
    private final Set<String> observed = ConcurrentHashMap.newKeySet();
    private final Set<String> queued = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> failedAt = new ConcurrentHashMap<>();

    /** Offers itself in the Leases that {@code serves} accepts, by {@code namespace/name}. Does nothing before {@link #start}. */
    public ControllerWitness(BiFunction<String, String, LeaseObject> leaseObjects, LeaseWatch leases,
            Predicate<String> serves, Promises promises,
            TimeSource time) {
        this.leaseObjects = leaseObjects;
        this.leases = leases;
        this.serves = serves;
        this.promises = promises;
        this.time = time;
    }

    /** Keeps the promises up to date until it is closed. */
    public void start() {
        leases.subscribeAndReplay(this);
    }

    /** An offer that fails or is overtaken is made again at the Lease's next renewal. */
    @Override
    public void changed(String lease, Optional<LeaseRecord> record, boolean renewal) {
        if (record.isEmpty()) {
            observed.remove(lease);
        } else if (needs(lease, WitnessedLease.LISTS.stream().map(record.get()::get).toList())) {
            observed.add(lease);
        } else {
            return;
        }
        promises.observe(lease, record);
        failedAt.computeIfPresent(lease,
                (_, at) -> record.isPresent() && time.since(at).compareTo(AFTER_FAILURE) < 0 ? at : null);
        if (record.flatMap(this::offering).isPresent() && !failedAt.containsKey(lease) && queued.add(lease)) {
            try {
                writers.execute(() -> offer(lease));
            } catch (RejectedExecutionException _) {
                log.debug("no offer as a witness, because the controller stops lease={}", lease);
            }
        }
    }

    /** A Lease that names an earlier process in this place needs this one's clearance. */
    @Override
    public boolean needs(String lease, List<String> witnesses) {
        return observed.contains(lease) || serves.test(lease)
                || witnesses.stream().flatMap(list -> Witness.parse(list).stream())
                        .anyMatch(witness -> witness.place().equals(promises.self().place()));
    }

    @Override
    public void close() {
        leases.unsubscribe(this);
        writers.shutdownNow();
    }

    private void offer(String lease) {
        queued.remove(lease);
        Optional<LeaseRecord> next = leases.latest(lease).flatMap(seen -> offering(seen.record()));
        if (next.isEmpty() || !serves.test(lease)) {
            return;
        }
        int slash = lease.indexOf('/');
        try {
            Optional<LeaseRecord> _ = leaseObjects
                    .apply(lease.substring(0, slash), lease.substring(slash + 1)).write(next.get());
        } catch (IOException e) {
            if (writers.isShutdown()) {
                log.debug("the controller stopped during an offer as a witness lease={}", lease);
                return;
            }
            failedAt.put(lease, time.nanos());
            log.warn("cannot offer this controller as a witness lease={} error=\"{}\"", lease, e.getMessage());
        }
    }

    private Optional<LeaseRecord> offering(LeaseRecord record) {
        return new WitnessedLease(record).offering(promises.self());
    }
}
