package dev.highlander.shedlock;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.LruMap;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ShedLock provider that keeps its locks in a Highlander lease store. The locks follow ShedLock's rules, but expire
 * by the store's clock, and each has a fencing token ({@link #epoch}).
 *
 * <pre>{@code
 * LockProvider provider = new HighlanderLockProvider(highlander.store());
 * }</pre>
 *
 * <ol>
 * <li>Locking acquires the lease {@code shedlock/<name>} for {@code lockAtMostFor}.
 * <li>Extending a lock renews the lease. A lock is never shortened.
 * <li>Unlocking releases the lease, but nobody can take it until {@code lockAtLeastFor} has passed.
 * <li>If the store grants an epoch that this provider has seen before, it has lost data. The provider then raises the
 *     epoch, and blocks the lock until its last known holder's time has run out.
 * </ol>
 *
 * <p>Thread-safe. The caller closes the store.
 */
public final class HighlanderLockProvider implements ExtensibleLockProvider {
    private static final Logger log = LoggerFactory.getLogger(HighlanderLockProvider.class);
    /** A released lease is reserved for this successor, which never comes. */
    private static final String NOBODY = "lockAtLeastFor";
    private static final int TRIES = 3;
    private static final int TIMEOUT_SECONDS = 5;
    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final int KNOWN_LOCKS = 10_000;

    private final LeaseStore store;
    private final String holder;
    private final Map<Taken, Epoch> epochs = new ConcurrentHashMap<>();
    private final LruMap<String, KnownLock> known = new LruMap<>(KNOWN_LOCKS);
    private final String instance = UUID.randomUUID() + ".";
    private final AtomicLong claims = new AtomicLong();

    /** By thread, so that a run that has outlived its lock never sees the epoch of the next. */
    private record Taken(Thread thread, String name) {}

    /** Creates a provider whose locks show {@code pid@host} as their holder. */
    public HighlanderLockProvider(LeaseStore store) {
        this(store, ManagementFactory.getRuntimeMXBean().getName());
    }

    /**
     * Creates a provider with a name of its own.
     *
     * @param holder shown in the store; without white space or {@code #}
     */
    public HighlanderLockProvider(LeaseStore store, String holder) {
        if (holder.equals(NOBODY)) {
            throw new IllegalArgumentException("holder: '" + holder + "' is reserved, expected another name");
        }
        this.store = store;
        this.holder = HolderId.of(holder, "check").name();
    }

    /**
     * Takes the lock if it is free.
     *
     * @throws LockException if the store does not answer
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = configuration.getName();
        // Read before the request: a store that keeps its data cannot grant less.
        KnownLock before = known.get(name)
                .orElseGet(() -> new KnownLock(LockNames.leaseOf(name), Epoch.NONE, Instant.EPOCH));
        LeaseName lease = before.lease();
        HolderId claim = newClaim();
        LeaseAnswer response = submit(new LeaseRequest.Acquire(lease, claim, ttl(configuration)));
        if (response instanceof LeaseAnswer.Granted(Epoch reused) && !reused.isAfter(before.epoch())) {
            return repair(configuration, before, claim, reused);
        }
        return toLock(configuration, lease, claim, response);
    }

    private Optional<SimpleLock> repair(LockConfiguration configuration, KnownLock before, HolderId granted,
            Epoch reused) {
        LeaseName lease = before.lease();
        log.warn("lease={} event=epoch-regression granted={} known={} lockedUntil={}", lease, reused, before.epoch(),
                before.lockedUntil());
        Duration forgotten = Duration.between(ClockProvider.now(), before.lockedUntil());
        HolderId claim = newClaim();
        LeaseRequest release = new LeaseRequest.Release(lease, granted, reused, null, Duration.ZERO);
        LeaseRequest advance = new LeaseRequest.Advance(lease, before.epoch());
        LeaseRequest acquire = new LeaseRequest.Acquire(lease, claim,
                forgotten.isPositive() ? forgotten : ttl(configuration));
        // PostgreSQL ends a first grant when its process dies, but lets a repeated one last for its TTL (see LeaseRequest.Acquire). The
        // forgotten holder may outlive this process, so the acquisition is sent twice, in one transaction. Other stores just grant it again.
        LeaseAnswer response = submit(List.of(release, advance, acquire, acquire)).getLast();
        if (forgotten.isPositive() && response instanceof LeaseAnswer.Granted(Epoch blocking)) {
            remember(configuration, lease, blocking, before.lockedUntil());
            return Optional.empty();
        }
        return toLock(configuration, lease, claim, response);
    }

    private Optional<SimpleLock> toLock(LockConfiguration configuration, LeaseName lease, HolderId claim,
            LeaseAnswer response) {
        if (response instanceof LeaseAnswer.Held(Lease held)) {
            remember(configuration, lease, held.epoch(), ClockProvider.now().plus(held.remaining()));
        }
        if (!(response instanceof LeaseAnswer.Granted granted)) {
            return Optional.empty();
        }
        remember(configuration, lease, granted.epoch(), configuration.getLockAtMostUntil());
        Taken taken = new Taken(Thread.currentThread(), configuration.getName());
        epochs.put(taken, granted.epoch());
        return Optional.of(new Lock(configuration, lease, claim, granted.epoch(), taken));
    }

    /**
     * Returns the fencing token of a lock that the calling thread has taken: higher than that of everybody who had the
     * lock before.
     *
     * @param name as in {@code @SchedulerLock}
     * @throws IllegalStateException if this thread has not taken the lock, or it has been unlocked
     */
    public Epoch epoch(String name) {
        Epoch epoch = epochs.get(new Taken(Thread.currentThread(), name));
        if (epoch == null) {
            throw new IllegalStateException(
                    "lock '" + name + "' is not held by thread " + Thread.currentThread().getName()
                            + "; ask for the epoch inside the locked method");
        }
        return epoch;
    }

    private void remember(LockConfiguration configuration, LeaseName lease, Epoch epoch, Instant lockedUntil) {
        known.merge(configuration.getName(), new KnownLock(lease, epoch, lockedUntil), KnownLock::then);
    }

    private HolderId newClaim() {
        return HolderId.of(holder, instance + claims.incrementAndGet());
    }

    private static Duration ttl(LockConfiguration configuration) {
        Duration ttl = configuration.getLockAtMostFor();
        return ttl.compareTo(SHORTEST) < 0 ? SHORTEST : ttl;
    }

    private LeaseAnswer submit(LeaseRequest request) {
        return submit(List.of(request)).getFirst();
    }

    /** Every request may be repeated without harm; a grant whose response was lost would otherwise block the lock until it expires. */
    private List<LeaseAnswer> submit(List<LeaseRequest> requests) {
        LeaseName lease = requests.getFirst().lease();
        // Tasks often end with their thread interrupted, and must still unlock.
        boolean interrupted = Thread.interrupted();
        try {
            for (int tried = 1;; tried++) {
                try {
                    return store.submit(requests).toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                } catch (ExecutionException | TimeoutException e) {
                    String reason = e.getCause() != null
                            ? e.getCause().getMessage()
                            : "no response within " + TIMEOUT_SECONDS + " s";
                    if (tried == TRIES) {
                        throw new LockException("lease " + lease + ": " + reason, e);
                    }
                    log.debug("lease={} event=request-failed reason={}", lease, reason);
                }
            }
        } catch (InterruptedException e) {
            interrupted = true;
            throw new LockException("lease " + lease + ": interrupted while waiting for the store", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private final class Lock extends AbstractSimpleLock {
        private final LeaseName lease;
        private final HolderId claim;
        private final Epoch epoch;
        private final Taken taken;

        Lock(LockConfiguration configuration, LeaseName lease, HolderId claim, Epoch epoch, Taken taken) {
            super(configuration);
            this.lease = lease;
            this.claim = claim;
            this.epoch = epoch;
            this.taken = taken;
        }

        @Override
        protected void doUnlock() {
            epochs.remove(taken, epoch);
            remember(lockConfiguration, lease, epoch, lockConfiguration.getLockAtLeastUntil());
            Duration left = Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
            submit(left.isPositive()
                    ? new LeaseRequest.Release(lease, claim, epoch, NOBODY, left)
                    : new LeaseRequest.Release(lease, claim, epoch, null, Duration.ZERO));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration next) {
            // Some stores renew an expired lease that nobody has taken; ShedLock's contract is to refuse.
            if (ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil())
                    && submit(new LeaseRequest.Renew(lease, claim, epoch, ttl(next))) instanceof LeaseAnswer.Renewed) {
                remember(next, lease, epoch, next.getLockAtMostUntil());
                return Optional.of(new Lock(next, lease, claim, epoch, taken));
            }
            epochs.remove(taken, epoch);
            return Optional.empty();
        }
    }
}
