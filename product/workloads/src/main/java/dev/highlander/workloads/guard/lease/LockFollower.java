package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.internal.witness.Takeover.Obstacle;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramLock;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.LeaseView.State;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Follows the lock of one host program, for one term. A lock does not change while it is held, so this polls nothing. Not thread-safe.
 *
 * <p>A lock that was deleted, or marked after the database lost changes, may have a holder that it does not name. It expires only when that
 * holder must have noticed, or one lease after an operator has forced it.
 */
public final class LockFollower {
    /** In case an event is lost. */
    private static final Duration RESYNC = Duration.ofMinutes(30);

    private final String namespace;
    private final String name;
    private final LeaseObject object;
    private final WatchedLeases watch;
    private final ServerLeaseFollowers servers;
    private final UnchangedTimer inDoubt;
    private final UnchangedTimer forced;

    /** A view, when to take the next, and whether a silent server may only be late after an outage of the database. */
    public record Reading(LeaseView view, Duration pollAfter, boolean recovering) {}

    public LockFollower(String namespace, String name, LeaseObject object, WatchedLeases watch,
            ServerLeaseFollowers servers, TimeSource time) {
        this.namespace = namespace;
        this.name = name;
        this.object = object;
        this.watch = watch;
        this.servers = servers;
        this.inDoubt = new UnchangedTimer(time);
        this.forced = new UnchangedTimer(time);
    }

    /** Empty if neither the pods nor the record have to do with a lock, or if an agent holds the Lease. */
    public Optional<Reading> read(List<Pod> pods, Instant now) {
        ProgramLock settings = pods.stream().flatMap(pod -> ProgramLock.of(pod.getSpec()).stream()).findFirst()
                .orElse(null);
        LeaseRecord record = watch.latest(namespace + "/" + name).map(LeaseWatch.Seen::record).orElse(null);
        ServerEpoch server = record == null ? null : LockRecords.serverOf(record).orElse(null);
        if (settings == null && server == null) {
            return Optional.empty();
        }
        if (settings == null) {
            // The workload has changed from a host program to a container.
            settings = new ProgramLock(name, ObservedLease.durationOf(pods),
                    GuardedPod.outageTolerance(pods.getFirst()), "");
        }
        if (record == null) {
            record = readDirectly().orElse(null);
        }
        if (record == null) {
            LeaseRecord placeholder = LeaseRecord.placeholder(0, settings.leaseDuration(), now);
            return Optional.of(
                    new Reading(new LeaseView(State.MISSING, placeholder, Obstacle.NONE), Timings.SLOW_POLL, false));
        }
        if (record.isRestored() || (!record.isFree() && record.get(Field.HOLDER).isEmpty())) {
            return Optional.of(readInDoubt(record, settings));
        }
        Duration _ = inDoubt.observe(List.of());
        // Only a pod that is not ready can be on a silent server.
        Duration poll = pods.stream().allMatch(pod -> new PodFacts(pod).ready()) ? RESYNC : Timings.SLOW_POLL;
        if (record.isFree()) {
            return Optional.of(new Reading(new LeaseView(State.FREE, record, Obstacle.NONE), poll, false));
        }
        LeaseRecord held = record;
        return LockRecords.serverOf(held).map(epoch -> readHeld(held, epoch, pods, poll));
    }

    private Reading readHeld(LeaseRecord record, ServerEpoch epoch, List<Pod> pods, Duration poll) {
        LeaseView view = LeaseView.ofLock(record, servers.view(epoch));
        boolean recovering = servers.isRecovering(epoch);
        // The run may have succeeded while the database was away, and only its server knows that.
        if (view.state() == State.EXPIRED && recovering && !view.isForced()
                && pods.stream().anyMatch(pod -> view.isHeldBy(pod) && HostProgram.isRun(pod.getSpec()))) {
            return new Reading(new LeaseView(State.SILENT, record, Obstacle.NONE, view.server()), Timings.SLOW_POLL,
                    true);
        }
        return new Reading(view, poll, recovering);
    }

    private Reading readInDoubt(LeaseRecord record, ProgramLock settings) {
        Duration lease = settings.leaseDuration();
        Duration wait = servers.longestLife(settings, namespace);
        if (LockRecords.isPlaceholder(record)) {
            wait = wait.plus(LockRecords.CHECK_LIMIT); // nothing tells a server of a deletion before its next check
        }
        List<String> version = List.of(record.uid(), record.get(Field.EPOCH), record.get(Field.CLAIM),
                record.get(Field.RENEWED));
        Duration waited = inDoubt.observe(version);
        boolean isForced = new WitnessedLease(record).isForced();
        boolean forcedLongEnough = forced.observe(List.of(version, isForced)).compareTo(lease) >= 0 && isForced;
        LeaseView view;
        if (waited.compareTo(wait) >= 0 || forcedLongEnough) {
            view = new LeaseView(State.EXPIRED, record, Obstacle.NONE);
        } else if (waited.compareTo(lease) < 0) {
            view = new LeaseView(State.HELD, record, Obstacle.NONE); // its holder is about to write it again
        } else {
            view = new LeaseView(State.AWAITING_WITNESSES, record, Obstacle.LIST_LOST);
        }
        return new Reading(view, Timings.leasePoll(lease), false);
    }

    private Optional<LeaseRecord> readDirectly() {
        try {
            return object.read();
        } catch (IOException e) {
            throw ClientApi.unchecked(namespace + "/" + name, e);
        }
    }
}
