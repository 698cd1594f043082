package dev.highlander.ownership;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stored state of a scheduled task's latest run.
 *
 * <p>A lease store has no general-purpose values, but an epoch is a durable number that only grows. So each value is
 * stored as the epoch of a companion lease that nobody holds.
 *
 * @param started {@code <lease>/last-run}: the latest scheduled time that was started, in milliseconds since 1970
 * @param runEpoch {@code <lease>/run-by}: the lease's epoch when that run started
 * @param ended {@code <lease>/last-end}: twice the latest scheduled time whose task ended, plus one if it succeeded
 * @param lease the lease itself
 */
record RunRecord(Epoch started, Epoch runEpoch, Epoch ended, Lease lease) {
    /** The names of a lease and its companions. */
    record Names(LeaseName lease, LeaseName started, LeaseName runEpoch, LeaseName ended) {
        static Names of(String lease) {
            return new Names(LeaseName.of(lease), LeaseName.of(lease + "/last-run"), LeaseName.of(lease + "/run-by"),
                    LeaseName.of(lease + "/last-end"));
        }

        /** The end is read last: a run that ends during these reads then does not look abandoned. */
        List<LeaseRequest> read() {
            return List.of(new LeaseRequest.Read(started), new LeaseRequest.Read(runEpoch),
                    new LeaseRequest.Read(lease), new LeaseRequest.Read(ended));
        }

        List<LeaseRequest> recordStart(Instant time, Epoch epoch) {
            return List.of(new LeaseRequest.Advance(runEpoch, epoch),
                    new LeaseRequest.Advance(started, new Epoch(time.toEpochMilli())));
        }

        LeaseRequest.Advance recordEnd(Instant time, boolean succeeded) {
            return new LeaseRequest.Advance(ended, new Epoch(2 * time.toEpochMilli() + (succeeded ? 1 : 0)));
        }
    }

    /** Parses the responses to {@link Names#read}. */
    static RunRecord of(List<LeaseAnswer> responses) {
        List<Lease> leases = responses.stream().map(response -> ((LeaseAnswer.State) response).lease()).toList();
        return new RunRecord(leases.get(0).epoch(), leases.get(1).epoch(), leases.get(3).epoch(), leases.get(2));
    }

    /** The highest values that this process has seen. */
    static RunRecord cached(Names names, EpochCache cache) {
        return new RunRecord(cache.highest(names.started()), cache.highest(names.runEpoch()),
                cache.highest(names.ended()), Lease.untouched(names.lease()));
    }

    void addTo(EpochCache cache, Names names) {
        cache.observe(names.started(), started);
        cache.observe(names.runEpoch(), runEpoch);
        cache.observe(names.ended(), ended);
        cache.observe(names.lease(), lease.epoch().max(runEpoch));
    }

    /** The writes that restore what the store has lost since {@code earlier} was seen; usually none. */
    List<LeaseRequest> repairs(RunRecord earlier, Names names) {
        List<LeaseRequest> repairs = new ArrayList<>();
        if (earlier.ended.isAfter(ended)) {
            repairs.add(new LeaseRequest.Advance(names.ended(), earlier.ended));
        }
        if (earlier.runEpoch.isAfter(runEpoch)) {
            repairs.add(new LeaseRequest.Advance(names.runEpoch(), earlier.runEpoch));
        }
        if (earlier.started.isAfter(started)) {
            repairs.add(new LeaseRequest.Advance(names.started(), earlier.started));
        }
        return repairs;
    }

    /**
     * Why a time needs no run, if it needs none.
     *
     * @param repeatAbandoned whether a run that has not ended counts only while it holds the lease
     */
    Optional<RunOutcome> settled(Instant time, boolean repeatAbandoned) {
        if (time.toEpochMilli() < started.value()) {
            return Optional.of(RunOutcome.OUTDATED);
        }
        boolean due = time.toEpochMilli() > started.value()
                || (repeatAbandoned && status() == LastRun.Status.ABANDONED);
        return due ? Optional.empty() : Optional.of(RunOutcome.ALREADY_STARTED);
    }

    Optional<LastRun> lastRun() {
        if (started.equals(Epoch.NONE)) {
            return Optional.empty();
        }
        HolderId holder = lease.holder();
        return Optional.of(new LastRun(Instant.ofEpochMilli(started.value()), runEpoch, status(),
                holder != null && status() == LastRun.Status.RUNNING ? holder.name() : null));
    }

    LastRun.Status status() {
        if (ended.value() / 2 >= started.value()) {
            return ended.value() % 2 == 1 ? LastRun.Status.SUCCEEDED : LastRun.Status.FAILED;
        }
        if (runEpoch.equals(Epoch.NONE)) {
            return LastRun.Status.UNKNOWN;
        }
        return lease.holder() != null && lease.epoch().equals(runEpoch)
                ? LastRun.Status.RUNNING
                : LastRun.Status.ABANDONED;
    }
}
