package dev.highlander.app.controller;

import dev.highlander.app.controller.config.WorkloadSupply;
import dev.highlander.ownership.EpochRegression;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.controller.WorkloadController;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Starts and stops reconciling as leadership is gained and lost, and records both. */
record LeaderCallbacks(WorkloadController workloads, WorkloadSupply supply, Runnable stepDown,
        Optional<ActiveClusterWatch> clusters, LeadershipHistory history,
        Optional<StepDownNotice> notice, Consumer<String> announce, Runnable changed)
        implements
            OwnershipListener {
    @Override
    public void gained(Ownership ownership) {
        if (supply.beginTerm()) {
            clusters.ifPresentOrElse(watch -> watch.gained(ownership), () -> workloads.lead(Authority.of(ownership)));
        } else {
            stepDown.run();
        }
        history.gained(ownership.epoch().value())
                .ifPresent(before -> notice.ifPresent(it -> it.read(before, history)));
        announce.accept("leads with epoch " + ownership.epoch());
        changed.run();
    }

    @Override
    public void lost(Ownership ownership, Loss loss) {
        CompletableFuture<Void> written = notice.filter(_ -> loss.planned())
                .map(it -> it.write(ownership.epoch().value()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        clusters.ifPresentOrElse(ActiveClusterWatch::lost, workloads::standDown);
        supply.endTerm();
        written.join();
        history.lost(ownership.epoch().value(), loss);
        announce.accept("leads no longer: epoch " + ownership.epoch() + " " + describe(loss));
        changed.run();
    }

    @Override
    public void degraded(Ownership ownership, String reason) {
        announce.accept("leads for another " + ownership.remaining().toMillis()
                + " ms at most unless the store answers: " + reason);
        changed.run();
    }

    @Override
    public void recovered(Ownership ownership) {
        announce.accept("the store answers again; leads on with epoch " + ownership.epoch());
        changed.run();
    }

    @Override
    public void regressed(EpochRegression regression) {
        history.refused();
        announce.accept(regression.message());
        changed.run();
    }

    private static String describe(Loss loss) {
        return loss.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
