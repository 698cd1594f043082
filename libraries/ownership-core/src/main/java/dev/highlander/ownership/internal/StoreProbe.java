package dev.highlander.ownership.internal;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Takes and releases a lease in a new store, so that a wrong address, a wrong login or a server that refuses writes stops a program instead
 * of leaving it without a leader.
 */
public final class StoreProbe {
    private static final LeaseName LEASE = LeaseName.of("highlander-probe");
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Pattern KEY_REFUSED = Pattern.compile("NOPERM.* keys?\\b");

    private StoreProbe() {}

    /** As {@link #await(LeaseStore, TimeSource, Duration, String)}, for a store whose keys have no known prefix. */
    public static void await(LeaseStore store, TimeSource time, Duration timeout) {
        await(store, time, timeout, "");
    }

    /**
     * Tries until the store grants the lease or says that it is held. An interrupt only ends the wait.
     *
     * @param keyPrefix the store's own. Without one, a Redis user may be confined to the application's names, so a refused key is no failure
     * @throws LeaseStoreException with the last failure, if the time is over first
     */
    public static void await(LeaseStore store, TimeSource time, Duration timeout, String keyPrefix) {
        HolderId claim = HolderId.of("probe", UUID.randomUUID().toString());
        long start = time.nanos();
        Throwable last = null;
        try {
            for (Duration left = timeout; left.isPositive(); left = timeout.minus(time.since(start))) {
                try {
                    takeAndRelease(store, claim).toCompletableFuture().get(left.toNanos(), TimeUnit.NANOSECONDS);
                    return;
                } catch (TimeoutException e) {
                    break;
                } catch (ExecutionException e) {
                    last = Objects.requireNonNullElse(e.getCause(), e);
                    if (keyPrefix.isEmpty() && isKeyRefused(last)) {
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

    private static CompletionStage<LeaseAnswer> takeAndRelease(LeaseStore store, HolderId claim) {
        return store.acquire(LEASE, claim, ElectorConfig.DEFAULT_TTL)
                .thenCompose(answer -> answer instanceof LeaseAnswer.Granted(Epoch epoch)
                        ? store.release(LEASE, claim, epoch)
                        : CompletableFuture.completedFuture(answer));
    }

    private static boolean isKeyRefused(Throwable failure) {
        return KEY_REFUSED.matcher(String.valueOf(failure.getMessage())).find();
    }
}
