package dev.highlander.spring;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.ownership.internal.LeaderThread;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Elects one leader among the application's replicas while the context runs, and publishes
 * {@link LeadershipAcquiredEvent} and {@link LeadershipLostEvent}. Independent of {@link RunOnce}, which runs on any
 * replica. Thread-safe.
 *
 * <p>Inject the bean to find out whether this replica leads:
 *
 * <pre>{@code
 * if (leadership.isLeader()) {
 *     refreshSharedCache();
 * }
 * }</pre>
 */
public final class Leadership implements SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(Leadership.class);

    private final LeaseManager leases;
    private final String lease;
    private final ApplicationEventPublisher events;
    private volatile @Nullable Elector elector;

    Leadership(LeaseManager leases, String lease, ApplicationEventPublisher events) {
        this.leases = leases;
        this.lease = lease;
        this.events = events;
    }

    /** Returns whether this replica is the leader at this instant. */
    public boolean isLeader() {
        return ownership().isPresent();
    }

    /** Returns the leader's lease with its epoch; empty on the other replicas. */
    public Optional<Ownership> ownership() {
        return leases.ownership(lease);
    }

    /**
     * Gives the leadership up, if this replica has it. The replica stays a candidate but lets the others go first, so
     * it leads again only if it is alone.
     *
     * @return completes when the lease is released; do not wait for it in a listener
     */
    public CompletionStage<Void> resign() {
        return leases.handOver(lease);
    }

    @Override
    public void start() {
        elector = leases.campaign(lease, new OwnershipListener() {
            private @Nullable LeaderThread announcing;

            @Override
            public void gained(Ownership ownership) {
                announcing = LeaderThread.start(ownership, () -> announce(ownership));
            }

            @Override
            public void lost(Ownership ownership, Loss loss) {
                if (announcing != null) {
                    announcing.stop(log);
                    announcing = null;
                }
                events.publishEvent(new LeadershipLostEvent(ownership, loss));
            }
        });
    }

    @Override
    public void stop() {
        Elector running = elector;
        if (running != null) {
            running.close();
            elector = null;
        }
    }

    @Override
    public boolean isRunning() {
        return elector != null;
    }

    private void announce(Ownership ownership) {
        try {
            events.publishEvent(new LeadershipAcquiredEvent(ownership));
        } catch (RuntimeException | Error e) {
            log.error("lease={} epoch={} event=gained-failed", lease, ownership.epoch(), e);
            // The leader's work has not started, so another replica is to try.
            ownership.resign();
        }
    }
}
