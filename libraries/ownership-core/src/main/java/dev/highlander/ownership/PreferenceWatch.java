package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Hands a lease over to its preferred holder when the {@link PreferenceRule} says so.
 *
 * <p>While this process is the owner, it reads the preferred holder's presence lease once in each renewal interval. A
 * failed read never causes a hand-over.
 */
final class PreferenceWatch implements OwnershipListener {
    private final OwnershipListener listener;
    private final LeaseName presence;
    private final String preferred;
    private final Duration interval;
    private final ElectorContext context;
    private volatile @Nullable Elector elector;

    // Guarded by this.
    private final PreferenceRule rule;
    private @Nullable Ownership watched;
    private TimeSource.Cancellable timer = () -> {};

    PreferenceWatch(OwnershipListener listener, LeaseName presence, Preference preference, Duration interval,
            ElectorContext context) {
        this.listener = listener;
        this.presence = presence;
        this.preferred = preference.holder();
        this.interval = interval;
        this.context = context;
        this.rule = new PreferenceRule(preference.holder(), preference.stay());
    }

    void attach(Elector started) {
        elector = started;
    }

    @Override
    public void gained(Ownership ownership) {
        synchronized (this) {
            watched = ownership;
            rule.gained(context.time().nanos());
            lookLater(ownership);
        }
        listener.gained(ownership);
    }

    @Override
    public void lost(Ownership ownership, Loss loss) {
        synchronized (this) {
            watched = null;
            timer.cancel();
        }
        listener.lost(ownership, loss);
    }

    @Override
    public void degraded(Ownership ownership, String reason) {
        listener.degraded(ownership, reason);
    }

    @Override
    public void recovered(Ownership ownership) {
        listener.recovered(ownership);
    }

    @Override
    public void regressed(EpochRegression regression) {
        listener.regressed(regression);
    }

    private synchronized void lookLater(Ownership ownership) {
        if (watched == ownership) {
            timer = context.time().after(interval, () -> look(ownership));
        }
    }

    private void look(Ownership ownership) {
        context.store().read(presence).whenComplete((found, ignoredFailure) -> {
            Elector owner = elector;
            if (owner != null && found != null && yields(ownership, found)) {
                context.log().info("lease={} epoch={} event=preferred-holder-is-there successor={}", ownership.lease(),
                        ownership.epoch(), preferred);
                owner.handOver(preferred);
            } else {
                lookLater(ownership);
            }
        });
    }

    private synchronized boolean yields(Ownership ownership, Lease found) {
        return watched == ownership && rule.yields(found, context.time().nanos());
    }
}
