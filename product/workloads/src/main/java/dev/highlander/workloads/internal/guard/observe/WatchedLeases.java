package dev.highlander.workloads.internal.guard.observe;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.guard.LeaseWatch;
import dev.highlander.workloads.internal.guard.model.GuardSnapshot;
import dev.highlander.workloads.internal.guard.model.GuardTarget;
import dev.highlander.workloads.internal.guard.model.LeaseView;
import dev.highlander.workloads.internal.guard.model.ObservedLease;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What a controller knows of Leases without a request: the watch, and its own promises as a witness. Thread-safe. */
public final class WatchedLeases {
    private final Function<String, Optional<LeaseWatch.Seen>> watch;
    private final TimeSource time;
    private volatile Optional<Promises> witness = Optional.empty();

    /** The watch gives the newest version of a Lease by {@code namespace/name}. */
    public WatchedLeases(Function<String, Optional<LeaseWatch.Seen>> watch, TimeSource time) {
        this.watch = watch;
        this.time = time;
    }

    /** This controller is a witness from now on. */
    public void witness(Promises promises) {
        witness = Optional.of(promises);
    }

    /** A snapshot for a status. It lacks the Leases that the watch has not delivered. */
    public GuardSnapshot read(GuardTarget target, Instant now) {
        List<ObservedLease> leases = new ArrayList<>();
        target.podsByLease().forEach((name, pods) -> latest(target.qualified(name))
                .ifPresent(seen -> leases.add(new ObservedLease(name, pods, LeaseView.of(seen.record(),
                        LeaseView.durationOf(seen.record()).minus(time.since(seen.at())),
                        isVouching(target.qualified(name)))))));
        return new GuardSnapshot(target, leases, now);
    }

    Optional<LeaseWatch.Seen> latest(String lease) {
        return watch.apply(lease);
    }

    /** Whether a holder runs on this controller's promise, although its Lease may be missing from a restored etcd. */
    public boolean isVouching(String lease) {
        return witness.filter(promises -> promises.isVouching(lease)).isPresent();
    }
}
