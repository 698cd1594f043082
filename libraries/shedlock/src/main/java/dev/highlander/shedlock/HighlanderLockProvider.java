package dev.highlander.shedlock;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ShedLock's locks as leases, with ShedLock's rules, timed by the store's clock, and each with an {@linkplain #epoch epoch} for fencing.
 *
 * <ol>
 * <li>Locking acquires the lease {@code shedlock/<name>} for {@code lockAtMostFor}, or for 500 ms if that is longer.
 * <li>Extending renews it. A lock is never shortened.
 * <li>Unlocking releases it, and keeps it from everybody for what remains of {@code lockAtLeastFor}.
 * </ol>
 *
 * <p>Thread-safe. The store stays the caller's and is not closed.
 */
public final class HighlanderLockProvider implements ExtensibleLockProvider {
    private static final Logger log = LoggerFactory.getLogger(HighlanderLockProvider.class);
    /** A released lease is reserved for this successor, which never comes. */
    private static final String NOBODY = "lockAtLeastFor";
    private static final int TRIES = 3;
    private static final int TIMEOUT_SECONDS = 5;

    private final LeaseStore store;
    private final String holder;
    private final Map<Taken, Epoch> epochs = new ConcurrentHashMap<>();

    /** By thread, so that a run that has outlived its lock never sees the epoch of the next. */
    private record Taken(Thread thread, String name) {}

    /** A provider whose locks show {@code pid@host} as their holder. */
    public HighlanderLockProvider(LeaseStore store) {
        this(store, ManagementFactory.getRuntimeMXBean().getName());
    }

    /**
     * A provider with a name of its own.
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
        LeaseName lease = leaseOf(configuration.getName());
        HolderId claim = HolderId.of(holder, UUID.randomUUID().toString());
        if (!(submit(
                new LeaseRequest.Acquire(lease, claim, ttl(configuration))) instanceof LeaseAnswer.Granted granted)) {
            return Optional.empty();
        }
        Taken taken = new Taken(Thread.currentThread(), configuration.getName());
        epochs.put(taken, granted.epoch());
        return Optional.of(new Lock(configuration, lease, claim, granted.epoch(), taken));
    }

    /**
     * The fencing token of a lock that the calling thread has taken: higher than that of everybody who had the lock before.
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

    /** ShedLock allows any name. A byte that a lease's name cannot have becomes a colon and two hex digits. */
    private static LeaseName leaseOf(String name) {
        StringBuilder lease = new StringBuilder("shedlock/");
        for (byte each : name.getBytes(UTF_8)) {
            if (each > 0 && (Character.isLetterOrDigit(each) || "._/-".indexOf(each) >= 0)) {
                lease.append((char) each);
            } else {
                lease.append(':').append(HexFormat.of().toHexDigits(each));
            }
        }
        return LeaseName.of(lease.toString());
    }

    private static Duration ttl(LockConfiguration configuration) {
        Duration ttl = configuration.getLockAtMostFor();
        return ttl.compareTo(ElectorConfig.SHORTEST_TTL) < 0 ? ElectorConfig.SHORTEST_TTL : ttl;
    }

    /** Every request may be repeated without harm; a grant whose response was lost would otherwise block the lock until it expires. */
    private LeaseAnswer submit(LeaseRequest request) {
        // Tasks often end with their thread interrupted, and must still unlock.
        boolean interrupted = Thread.interrupted();
        try {
            for (int tried = 1;; tried++) {
                try {
                    return store.submit(request).toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                } catch (ExecutionException | TimeoutException e) {
                    String reason = e.getCause() != null
                            ? e.getCause().getMessage()
                            : "no response within " + TIMEOUT_SECONDS + " s";
                    if (tried == TRIES) {
                        throw new LockException("lease " + request.lease() + ": " + reason, e);
                    }
                    log.debug("lease={} event=request-failed reason={}", request.lease(), reason);
                }
            }
        } catch (InterruptedException e) {
            interrupted = true;
            throw new LockException("lease " + request.lease() + ": interrupted while waiting for the store", e);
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
                return Optional.of(new Lock(next, lease, claim, epoch, taken));
            }
            epochs.remove(taken, epoch);
            return Optional.empty();
        }
    }
}
