package dev.highlander.sharding.worker;

import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.RetryResult;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.resources.shard.ShardPhase;
import dev.highlander.sharding.internal.InstanceConditions;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds the ShardInstance status that a worker reports. It does no I/O. */
final class WorkerStatuses {
    private WorkerStatuses() {}

    /**
     * The contents of a heartbeat.
     *
     * @param self this process and its state
     * @param progress what it has released
     * @param lease how long it may keep working after this heartbeat
     * @param figures its work statistics
     * @param now its wall clock time, for display only
     */
    record Report(WorkerProcess self, Releases.Progress progress, Duration lease, Membership.Figures figures,
            SlotSet recovered, List<RetryResult> retries, String now) {}

    /** The status of a shard whose holder this process is. */
    static ShardInstanceStatus holder(ShardInstanceSpec spec, ShardInstanceStatus before, Report report) {
        WorkerProcess other = before.candidate();
        String token = report.self().token();
        boolean again = before.holder() != null && before.holder().token().equals(token);
        Membership.Figures figures = report.figures();
        ShardPhase phase = phase(spec, report.self());
        List<Condition> conditions = figures.readError()
                .map(error -> InstanceConditions.cannotRead(error, before.conditions(), report.now()))
                .orElseGet(() -> InstanceConditions.of(phase, before.conditions(), report.now()));
        return new ShardInstanceStatus(phase, report.progress().epoch(), report.self(),
                other == null || other.token().equals(token) ? null : other, (again ? before.heartbeat() : 0) + 1,
                report.lease().toMillis(), report.now(), Math.round(figures.load() * 100) / 100.0, figures.capacity(),
                figures.queued(), figures.keys(), figures.sample(), figures.processed(), figures.failed(),
                figures.deadLetters(), conditions, figures.deadLetterCount(), figures.oldestWaiting().orElse(null),
                figures.readError().orElse(""), report.progress().partial(), report.recovered().ranges(),
                report.retries());
    }

    private static ShardPhase phase(ShardInstanceSpec spec, WorkerProcess self) {
        if (self.state() != State.Acting) {
            return ShardPhase.Terminating;
        }
        if (spec.leaving().isEmpty() && spec.arriving().isEmpty()) {
            return ShardPhase.Running;
        }
        return spec.hashRanges().isEmpty() && spec.arriving().isEmpty() ? ShardPhase.Draining : ShardPhase.Migrating;
    }

    /**
     * Returns the status that registers this process as the shard's candidate.
     *
     * @return empty if it is the candidate already, or another pod's process is and {@code displace} is false
     */
    static Optional<ShardInstanceStatus> candidate(ShardInstanceStatus before, WorkerProcess self, boolean displace) {
        WorkerProcess other = before.candidate();
        if (other != null && !displace && (other.equals(self) || !other.podUid().equals(self.podUid()))) {
            return Optional.empty();
        }
        return Optional.of(new ShardInstanceStatus(before.phase(), before.epoch(), before.holder(), self,
                before.heartbeat(), before.leaseMillis(), before.lastHeartbeat(), before.load(), before.capacity(),
                before.queueDepth(), before.keys(), before.assignedResources(), before.processed(), before.failed(),
                before.deadLetters(), before.conditions(), before.deadLetterCount(), before.oldestWaiting(),
                before.readError(), before.release(), before.recovered(), before.retries()));
    }
}
