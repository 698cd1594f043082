package dev.highlander.workloads.guard.lease;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadMemory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The leader's last {@link GuardReport} of every workload, and the nodes that new guarded pods should avoid. Empty on a standby. Thread-safe. */
public final class GuardCache {
    private final Map<WorkloadKey, Entry> entries;
    private final SuspectNodes suspects;
    private final TimeSource time;

    private record Entry(GuardReport report, long at, Duration validity) {}

    public GuardCache(InstantSource clock, TimeSource time, WorkloadMemory memory) {
        this.entries = memory.newMap();
        this.suspects = new SuspectNodes(clock);
        this.time = time;
    }

    /** The last report, however old. */
    public GuardReport of(WorkloadKey key) {
        Entry entry = entries.get(key);
        return entry == null ? GuardReport.NONE : entry.report;
    }

    /** Empty if the Leases have not been read for a whole lease, as during an outage of the API server, or by another shard. */
    public Optional<GuardReport> recent(WorkloadKey key) {
        return Optional.ofNullable(entries.get(key)).filter(entry -> time.since(entry.at).compareTo(entry.validity) < 0)
                .map(Entry::report);
    }

    /** Replaces the report of a workload atomically, and notes the nodes on which a lease has expired or is about to. */
    public GuardReport update(GuardSnapshot snapshot, UnaryOperator<GuardReport> next) {
        for (ObservedLease lease : snapshot.leases()) {
            lease.view().holder().filter(_ -> lease.view().liveHolder().isEmpty())
                    .ifPresent(silent -> suspects.suspect(silent.node(), snapshot.now().plus(lease.duration())));
            lease.view().loss().filter(loss -> loss.isRecent(snapshot.now()))
                    .ifPresent(loss -> suspects.suspect(loss.node(), loss.at().plus(Timings.AVOIDANCE)));
        }
        entries.compute(snapshot.target().key(), (_, last) -> {
            GuardReport report = next.apply(last == null ? GuardReport.NONE : last.report);
            Duration validity = snapshot.leases().stream().map(ObservedLease::duration).min(Comparator.naturalOrder())
                    .orElse(Duration.ZERO);
            return report.equals(GuardReport.NONE) ? null : new Entry(report, time.nanos(), validity);
        });
        return of(snapshot.target().key());
    }

    /** Whether any holder is silent, or runs on its witnesses alone. */
    public boolean hasSilentHolder() {
        return entries.keySet().stream().flatMap(key -> recent(key).stream())
                .anyMatch(report -> report.status().protection().equals(Protection.State.OnWitnesses.name())
                        || report.failover().filter(now -> now.phase() == FailoverPhase.Silent).isPresent());
    }

    public List<String> suspectNodes() {
        return suspects.names();
    }

    public void remove(WorkloadKey key) {
        entries.remove(key);
    }

    public void clear() {
        entries.clear();
    }
}
