package dev.highlander.app.controller;

import dev.highlander.app.controller.LeadershipHistory.Predecessor;
import dev.highlander.ownership.Epoch;
import dev.highlander.workloads.KubernetesFence;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader's successor know, through the cluster, that the leader went on purpose: a lease that ends says nothing of why. For people and
 * metrics only; neither side waits for long.
 */
final class Farewell {
    private static final Logger LOG = LoggerFactory.getLogger(Farewell.class);
    private static final Executor ASIDE = task -> Thread.ofVirtual().name("farewell").start(task);
    private static final long PATIENCE_MILLIS = 500;

    private final KubernetesFence cluster;
    private final Duration shortest;

    /**
     * Speaks through a cluster.
     *
     * @param shortest a leader that was followed sooner than this after its last sign of life must have gone on purpose, though it may have said so
     *            in another cluster; zero where the death of an owner may be noticed at any time
     */
    Farewell(KubernetesFence cluster, Duration shortest) {
        this.cluster = cluster;
        this.shortest = shortest;
    }

    /** Says it; completes when it is said, or can't be in time. */
    CompletableFuture<Void> say(long epoch) {
        return CompletableFuture.runAsync(() -> cluster.leave(new Epoch(epoch)), ASIDE)
                .orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).exceptionally(failure -> {
                    LOG.debug("event=farewell-unsaid epoch={}", epoch, failure);
                    return null;
                });
    }

    /** Finds out whether a leader has said it, and tells the history. Returns at once. */
    void hear(Predecessor before, LeadershipHistory history) {
        ASIDE.execute(() -> {
            boolean said = before.since().compareTo(shortest) < 0;
            try {
                said = said || cluster.hasLeft(new Epoch(before.epoch()));
            } catch (KubernetesClientException e) {
                LOG.debug("event=farewell-unheard epoch={}", before.epoch(), e);
            }
            history.followed(before, said);
        });
    }
}
