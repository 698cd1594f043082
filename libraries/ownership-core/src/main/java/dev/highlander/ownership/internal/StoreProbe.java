package dev.highlander.ownership.internal;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Checks at startup that a store works, by taking and releasing a lease. With a wrong address, a wrong login or a
 * read-only server, the program then fails at once instead of running without a leader.
 */
public final class StoreProbe {
    private static final LeaseName LEASE = LeaseName.of("highlander-probe");
    /** Likely to reach another node of a Redis cluster, if the user may not ask for its slots. */
    private static final int NAMES_READ = 8;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Pattern KEY_REFUSED = Pattern.compile("NOPERM.* keys?\\b");

    private StoreProbe() {}

    /**
     * Tries until the store grants the lease or says that it is held. An interrupt only ends the wait.
     *
     * @param keyPrefix the store's own. Without one, a Redis user may be confined to the application's names, so a refused key is no failure
     * @throws LeaseStoreException with the last failure, if the time is over first
     */
    public static void await(LeaseStore store, TimeSource time, Duration timeout, String keyPrefix) {
        await(store, time, timeout, keyPrefix, LEASE, keyPrefix.isEmpty());
    }

    /** The same with a lease among the application's own, whose key the store must not refuse. */
    public static void await(LeaseStore store, TimeSource time, Duration timeout, String keyPrefix, LeaseName lease) {
        await(store, time, timeout, keyPrefix, lease, false);
    }

    private static void await(LeaseStore store, TimeSource time, Duration timeout, String keyPrefix, LeaseName lease,
            boolean mayBeRefused) {
        List<LeaseRequest> reads = IntStream.range(0, NAMES_READ)
                .<LeaseRequest>mapToObj(i -> new LeaseRequest.Read(LeaseName.of(lease + "-" + i))).toList();
        HolderId claim = newClaim();
        long start = time.nanos();
        Throwable last = null;
        try {
            for (Duration left = timeout; left.isPositive(); left = timeout.minus(time.since(start))) {
                try {
                    takeAndRelease(store, lease, claim, ElectorConfig.DEFAULT_TTL)
                            .thenCompose(response -> store.submit(reads))
                            .thenCompose(responses -> readOnAnotherNode(store, lease)).toCompletableFuture()
                            .get(left.toNanos(), TimeUnit.NANOSECONDS);
                    return;
                } catch (TimeoutException e) {
                    break;
                } catch (ExecutionException e) {
                    last = Objects.requireNonNullElse(e.getCause(), e);
                    if (mayBeRefused && isKeyRefused(last)) {
                        return;
                    }
                }
                CountDownLatch paused = new CountDownLatch(1);
                time.after(PAUSE, paused::countDown);
                paused.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        String message = "cannot use the lease store within " + timeout.toMillis() + " ms: ";
        if (last == null) {
            throw new LeaseStoreException(message + "no response; check its address");
        }
        String advice = isKeyRefused(last) ? "; the user needs ~" + keyPrefix + "* and ~{" + keyPrefix + "*" : "";
        throw new LeaseStoreException(message + last.getMessage() + advice, last);
    }

    /** Tries once, and completes with the response to the acquisition. */
    public static CompletionStage<LeaseAnswer> takeAndRelease(LeaseStore store, LeaseName lease, Duration ttl) {
        return takeAndRelease(store, lease, newClaim(), ttl);
    }

    private static CompletionStage<LeaseAnswer> takeAndRelease(LeaseStore store, LeaseName lease, HolderId claim,
            Duration ttl) {
        return store.acquire(lease, claim, ttl).thenCompose(response -> {
            if (response instanceof LeaseAnswer.Granted(Epoch epoch)) {
                return store.release(lease, claim, epoch).thenApply(released -> response);
            }
            if (response instanceof LeaseAnswer.Held(Lease held) && held.holder() == null) {
                // A store that waits after a restart or a failover has only read, so it has yet to show that it takes writes.
                return store.advance(lease, Epoch.NONE.next()).thenApply(advanced -> response);
            }
            return CompletableFuture.completedFuture(response);
        });
    }

    private static CompletionStage<?> readOnAnotherNode(LeaseStore store, LeaseName lease) {
        return store instanceof PartitionedStore partitioned
                ? partitioned.nameOnAnotherNode(lease)
                        .thenCompose(
                                name -> store.submit(name.stream().<LeaseRequest>map(LeaseRequest.Read::new).toList()))
                : CompletableFuture.completedFuture(null);
    }

    private static HolderId newClaim() {
        return HolderId.of("probe", UUID.randomUUID().toString());
    }

    private static boolean isKeyRefused(Throwable failure) {
        return KEY_REFUSED.matcher(String.valueOf(failure.getMessage())).find();
    }
}
