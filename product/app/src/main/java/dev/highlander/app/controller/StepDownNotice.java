package dev.highlander.app.controller;

import dev.highlander.app.controller.LeadershipHistory.Predecessor;
import dev.highlander.ownership.Epoch;
import dev.highlander.workloads.base.api.KubernetesFence;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a leader's successor, through the fence's ConfigMap, that the step-down was planned, which a lease does not show. It serves only the
 * leadership history and metrics, so neither side waits long for it.
 */
final class StepDownNotice {
    private static final Logger LOG = LoggerFactory.getLogger(StepDownNotice.class);
    private static final Executor BACKGROUND = task -> Thread.ofVirtual().name("step-down-notice").start(task);
    private static final long TIMEOUT_MILLIS = 500;

    private final KubernetesFence fence;
    private final Duration shortest;

    /**
     * A takeover sooner than {@code shortest} after the last renewal counts as planned even without a notice, which may be in another cluster. It is
     * zero for stores that may notice a crash at any time.
     */
    StepDownNotice(KubernetesFence fence, Duration shortest) {
        this.fence = fence;
        this.shortest = shortest;
    }

    /** Completes when the notice is written, or has timed out. */
    CompletableFuture<Void> write(long epoch) {
        return CompletableFuture.runAsync(() -> fence.leave(new Epoch(epoch)), BACKGROUND)
                .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).exceptionally(failure -> {
                    LOG.debug("event=step-down-notice-not-written epoch={}", epoch, failure);
                    return null;
                });
    }

    /** Reads the predecessor's notice in the background, and updates the history. */
    void read(Predecessor before, LeadershipHistory history) {
        BACKGROUND.execute(() -> {
            boolean planned = before.since().compareTo(shortest) < 0;
            try {
                planned = planned || fence.hasLeft(new Epoch(before.epoch()));
            } catch (KubernetesClientException e) {
                LOG.debug("event=step-down-notice-not-read epoch={}", before.epoch(), e);
            }
            history.followed(before, planned);
        });
    }
}
