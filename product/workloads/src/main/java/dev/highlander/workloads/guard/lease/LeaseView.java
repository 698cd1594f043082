package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.internal.witness.Takeover.Obstacle;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.schema.Format;
import dev.highlander.workloads.base.objects.Pause;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A guard's Lease, and what has been observed of its holder. A guarded program can write every field, so the record is input from a tenant.
 *
 * @param record if the Lease is {@link State#MISSING}, the placeholder to create
 * @param obstacle why it is {@link State#AWAITING_WITNESSES}
 * @param server for a host program's lock, the record of the server's Lease that it names
 */
public record LeaseView(State state, LeaseRecord record, Obstacle obstacle, Optional<LeaseRecord> server) {
    /** Of a Lease that its holder renews. */
    public LeaseView(State state, LeaseRecord record, Obstacle obstacle) {
        this(state, record, obstacle, Optional.empty());
    }

    /** In the order in which a lost holder's Lease passes through them. */
    public enum State {
        MISSING,
        /** It was renewed lately, by a write or a heartbeat. A placeholder has no holder. */
        HELD,
        /** Several renewals are missing, so its program does not count as running. */
        SILENT,
        /** Its holder cannot write it, and a witness keeps its holder running. */
        VOUCHED,
        /** It has been unchanged for its duration, and no witness clears it. */
        AWAITING_WITNESSES,
        /** Its holder has stopped for certain, and it may be freed. */
        EXPIRED,
        /** Its holder has announced its release to this controller. The record is the one to write. */
        RELEASED,
        FREE
    }

    /** The pod that the Lease names. Both times are by that pod's clock. */
    public record Holder(String pod, String uid, String node, Instant acquired, Instant renewed) {}

    /** The last pod whose lease expired, and when that was noticed. */
    public record Loss(String uid, String node, Instant at) {
        /** Whether new pods still avoid its node. A time that is further ahead than any clock skew does not count. */
        public boolean isRecent(Instant now) {
            return Duration.between(at, now).abs().compareTo(Timings.AVOIDANCE) < 0;
        }
    }

    /**
     * How the present holder got the lease.
     *
     * @param time as the Lease has it
     * @param from empty if the Lease does not say
     */
    public record Handover(FailoverCause cause, String time, String from, String to, Duration gap) {
        /** The next run of a cron job is no failover, nor is a restart in the same pod after a crash. */
        public boolean isFailover(WorkloadKind kind) {
            return switch (cause) {
                case RELEASED -> kind != WorkloadKind.CRON_JOB;
                case CRASHED -> kind != WorkloadKind.CRON_JOB && !to.equals(from);
                case SWITCHOVER, RENEWAL_FAILED, EXPIRED, VANISHED, DRILL, UNKNOWN -> true;
            };
        }
    }

    /**
     * The view of somebody who asks no witness for a clearance.
     *
     * @param left how much of its duration remains if it is not renewed
     */
    public static LeaseView of(LeaseRecord record, Duration left, boolean vouched) {
        State state = record.isFree()
                ? State.FREE
                : vouched
                        ? State.VOUCHED
                        : left.compareTo(Timings.lastThird(durationOf(record))) <= 0 ? State.SILENT : State.HELD;
        return new LeaseView(state, record, Obstacle.NONE);
    }

    /** The view after a single read, which has to trust the holder's clock. */
    public static LeaseView at(LeaseRecord record, Instant now) {
        return of(record, Duration.between(now,
                record.time(Field.RENEWED).plus(record.writeInterval()).plus(durationOf(record))), false);
    }

    /**
     * The view of a held lock. It is in the state of the server's Lease that it names, and expires with its epoch.
     *
     * @param server empty if that Lease is not known
     */
    public static LeaseView ofLock(LeaseRecord lock, Optional<LeaseView> server) {
        if (server.isEmpty()) {
            return new LeaseView(State.SILENT, lock, Obstacle.NONE);
        }
        LeaseView lease = server.get();
        State state = switch (lease.state) {
            case HELD, VOUCHED, SILENT, AWAITING_WITNESSES -> lease.state;
            case MISSING, EXPIRED, RELEASED -> State.SILENT;
            case FREE -> State.HELD; // unless the epoch is over, this record is older than the lock
        };
        boolean isOver = LockRecords.serverOf(lock).orElseThrow().isOver(lease.record);
        return new LeaseView(isOver ? State.EXPIRED : state, lock, lease.obstacle, Optional.of(lease.record));
    }

    /** A Lease's duration without the tolerance that its witnesses add. */
    public static Duration durationOf(LeaseRecord record) {
        return LockRecords.serverOf(record).map(server -> ServerEpoch.durationOf(server.lease()))
                .orElseGet(() -> new WitnessedLease(record).shortened().duration());
    }

    /** The holder that the Lease names, whether it still runs or not. */
    public Optional<Holder> holder() {
        return Optional.of(record.get(Field.HOLDER)).filter(pod -> !pod.isEmpty())
                .map(pod -> new Holder(pod, record.get(Field.POD_UID), nodeName(Field.NODE),
                        record.time(Field.ACQUIRED), record.time(Field.RENEWED)));
    }

    /** The holder, if it renews or a witness vouches for it. */
    public Optional<Holder> liveHolder() {
        return holder().filter(_ -> state == State.HELD || state == State.VOUCHED);
    }

    public boolean isHeldBy(Pod pod) {
        return record.get(Field.POD_UID).equals(pod.getMetadata().getUid());
    }

    public Optional<Loss> loss() {
        return Optional
                .of(new Loss(record.get(Field.LOST_POD_UID), nodeName(Field.LOST_NODE), record.time(Field.LOST_AT)))
                .filter(loss -> !loss.uid.isEmpty() || !loss.node.isEmpty());
    }

    /** The loss by which the lease has become free. The Lease keeps its last loss also when a later holder has released it. */
    public Optional<Loss> lossOfLastHolder() {
        return loss().filter(_ -> state == State.FREE && record.get(Field.CAUSE).equals("expired"));
    }

    /** Whether a drill made the last holder lose the lease. */
    public boolean wasLostInDrill() {
        return FailoverCause.of(record.reportedCause()) == FailoverCause.DRILL;
    }

    /** Empty without a holder, and for a lease's first grant. */
    public Optional<Handover> handover() {
        return holder().filter(_ -> !record.get(Field.CAUSE).isEmpty())
                .map(holder -> new Handover(FailoverCause.of(record.reportedCause()), record.get(Field.ACQUIRED),
                        record.get(Field.PREVIOUS_HOLDER), holder.pod,
                        Duration.ofMillis(record.number(Field.GAP_MILLIS))));
    }

    /** When the holder before the present one, or that of a free Lease, has last written it; empty if the Lease does not say. */
    public Optional<Instant> previousRenewal() {
        return record.isFree()
                ? Optional.of(record.time(Field.RENEWED)).filter(time -> time.isAfter(Instant.EPOCH))
                : handover().map(last -> record.time(Field.ACQUIRED).minus(last.gap));
    }

    public Optional<GuardReport.Completion> completion() {
        return Optional.of(record.get(Field.COMPLETED)).filter(work -> !work.isEmpty())
                .map(work -> new GuardReport.Completion(work, record.get(Field.PREVIOUS_HOLDER)));
    }

    /** Whether a guarded pod has held it, and has stopped for certain. */
    public boolean isVacated() {
        return state == State.FREE && !record.get(Field.PREVIOUS_HOLDER).isEmpty();
    }

    public boolean isAskedToHandOver() {
        return !server.orElse(record).get(Field.SWITCHOVER).isEmpty();
    }

    /** Whether an operator has declared the last holder gone. */
    public boolean isForced() {
        return witnessed().isForced();
    }

    /** Whether somebody other than the leader has paused the workload on its Lease, as the CLI does without a controller. */
    public boolean isPausedDirectly() {
        return LeasePauses.isDirect(record.get(Field.PAUSED));
    }

    /** The witnesses of a lock are those of its server. */
    public WitnessedLease witnessed() {
        return new WitnessedLease(server.orElse(record));
    }

    /** The record that tells the agents of a stored pause, or of its end; empty if this one does. */
    public Optional<LeaseRecord> showing(Optional<Pause> pause) {
        String value = pause.map(LeasePauses::mirror).orElse("");
        return isPausedDirectly() || value.equals(record.get(Field.PAUSED))
                ? Optional.empty()
                : Optional.of(record.with(Field.PAUSED, value));
    }

    /** The record that asks the holder to hand over to any pod. */
    public LeaseRecord askedToHandOver() {
        return record.with(Field.SWITCHOVER, LeaseRecord.ANYBODY);
    }

    /** The record that frees the lease of a holder that has stopped. */
    public LeaseRecord expired(Instant now) {
        return server.isPresent()
                ? LockRecords.expired(record, server.get(), now)
                : witnessed().shortened().expired(now);
    }

    /** Empty unless it is a valid name. It goes into request paths and the affinity of other workloads' pods. */
    private String nodeName(Field field) {
        return Format.SUBDOMAIN.accepts(record.get(field)) ? record.get(field) : "";
    }
}
