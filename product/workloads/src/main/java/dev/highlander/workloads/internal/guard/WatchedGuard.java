package dev.highlander.workloads.internal.guard;

import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.LeaseWatch;
import dev.highlander.workloads.internal.ControllerContext;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A guard's status by the watch of Leases alone. A standby controller has no other for an entry of the config file, whose status is not stored. */
public final class WatchedGuard {
    private WatchedGuard() {}

    public static GuardStatus status(ControllerContext context, Snapshot snapshot) {
        List<Pod> pods = snapshot.observed().pods();
        List<LeaseWatch.Seen> leases = pods.stream().flatMap(pod -> GuardedPod.lease(pod).stream()).distinct().sorted()
                .flatMap(name -> context.leases.latest(snapshot.key().namespace() + "/" + name).stream()).toList();
        List<String> holders = leases.stream()
                .filter(seen -> context.time.since(seen.at())
                        .compareTo(new WitnessedLease(seen.record()).shortened().duration()) < 0)
                .map(seen -> seen.record().get(Field.HOLDER)).filter(holder -> !holder.isEmpty()).toList();
        Optional<LeaseRecord> failover = leases.stream().map(LeaseWatch.Seen::record)
                .filter(record -> !record.get(Field.CLAIM).isEmpty()
                        && GuardSupervisor.isFailover(snapshot.key(), record))
                .max(Comparator.comparing(record -> record.time(Field.ACQUIRED)));
        GuardStatus status = new GuardStatus(String.join(",", holders),
                leases.stream().mapToLong(seen -> seen.record().epoch()).max().orElse(0),
                GuardState.standbys(pods, leases.stream().map(LeaseWatch.Seen::record).toList()),
                failover.map(record -> record.get(Field.ACQUIRED)).orElse(""),
                failover.map(record -> record.get(Field.CAUSE)).orElse(""),
                failover.map(record -> record.number(Field.GAP_MILLIS)).orElse(0L));
        return GuardCoverage.of(snapshot, status.holder()).addTo(status);
    }
}
