package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Arriving;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.PartialRelease;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.sharding.health.Health;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.SlotSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The manager's view of one shard.
 *
 * @param spec the spec that the manager last wrote, or that a joining worker created
 * @param status the worker's last report
 * @param health the worker's health, from its heartbeats
 * @param unwanted whether the shard should own nothing, because it is drained or scaled away
 * @param overdue the epochs of moves that have exceeded the migration timeout
 */
public record Shard(ShardInstanceSpec spec, ShardInstanceStatus status, Health health, boolean unwanted,
        Set<Long> overdue) {

    public String name() {
        return spec.shardId();
    }

    /** The holder's process, once it has sent a heartbeat. */
    Optional<WorkerProcess> worker() {
        return Optional.ofNullable(status.holder())
                .filter(process -> !spec.holder().isEmpty() && process.token().equals(spec.holder()));
    }

    /** Whether the shard has no holder. */
    public boolean isVacant() {
        return spec.holder().isEmpty();
    }

    /** Whether the shard has neither owned nor leaving slots. */
    public boolean isEmpty() {
        return spec.hashRanges().isEmpty() && spec.leaving().isEmpty();
    }

    /** Whether slots are leaving. Their keys are paused until the new owner has them. */
    boolean isLeaving() {
        return !spec.leaving().isEmpty();
    }

    /** Whether slots are leaving or arriving. */
    public boolean isMoving() {
        return !spec.leaving().isEmpty() || !spec.arriving().isEmpty();
    }

    /** Whether its worker has responded to the spec of an epoch: it is prepared for what arrives, and has released what leaves unless that is {@link #busy}. */
    boolean hasAcknowledged(long epoch) {
        return isVacant() || (worker().isPresent()
                && (status.epoch() >= epoch || release().filter(partial -> partial.epoch() >= epoch).isPresent()));
    }

    /** The leaving slots on which its worker has reported a task in flight. */
    SlotSet busy() {
        return release().map(partial -> SlotSet.of(partial.busy())).orElse(SlotSet.NONE);
    }

    private Optional<PartialRelease> release() {
        return worker().map(ignored -> status.release());
    }

    /** The slots of a move on which its worker no longer acts. */
    SlotSet released(SpecDraft.Moving move) {
        return hasAcknowledged(move.epoch()) ? move.slots().minus(busy()) : SlotSet.NONE;
    }

    /** Whether any slots are moving, apart from those that only wait for a task. */
    static boolean areRebalancing(List<Shard> shards) {
        List<Shard> moving = shards.stream().filter(Shard::isMoving).toList();
        SlotSet busy = moving.stream().map(Shard::busy).reduce(SlotSet.NONE, SlotSet::plus);
        return moving.stream()
                .flatMap(shard -> Stream.concat(shard.spec.leaving().stream().map(Leaving::hashRanges),
                        shard.spec.arriving().stream().map(Arriving::hashRanges)))
                .anyMatch(ranges -> !busy.containsAll(SlotSet.of(ranges)));
    }

    /** Whether its worker reports that it cannot read its objects. */
    public boolean cannotRead() {
        return !status.readError().isEmpty() && worker().isPresent();
    }

    /** Returns the number of dead letters; 0 for a shard without slots, whose last report is obsolete. */
    public int deadLetterCount() {
        return isEmpty() ? 0 : status.deadLetterCount();
    }

    /** Returns the shard's longest-waiting object. */
    public Optional<WaitingObject> oldestWaiting() {
        return isEmpty() ? Optional.empty() : Optional.ofNullable(status.oldestWaiting());
    }

    /** Whether the worker has sent no heartbeat for a whole lease. */
    boolean isSilent() {
        return health == Health.LAPSED || health == Health.GONE;
    }

    /** Whether it has no status, for less than a lease. A worker creates it, and needs a second write to name itself as the candidate. */
    boolean isJoining() {
        return status.equals(ShardInstanceStatus.SILENT) && !isSilent();
    }

    /** Whether the holder has certainly stopped working. */
    boolean isOver() {
        Optional<WorkerProcess> worker = worker();
        Optional<WorkerProcess> other = Optional.ofNullable(status.candidate())
                .filter(candidate -> !candidate.token().equals(spec.holder()));
        if (isSilent()) {
            return true;
        }
        // A holder has no lease before its first heartbeat, and that heartbeat would conflict with the write that
        // replaces it.
        return worker.map(process -> process.state() == State.Ended || other.filter(process::isOfSamePod).isPresent())
                .orElse(other.isPresent());
    }

    /**
     * Whether the shard may own slots. That includes a holder that has not reported yet, or is silent but not yet
     * replaced.
     */
    boolean isMember() {
        return !unwanted && !isVacant() && !cannotRead()
                && worker().map(process -> process.state() == State.Acting).orElse(true);
    }

    /** Whether the shard may receive more slots. */
    public boolean isReady() {
        return isMember() && health == Health.ALIVE && worker().isPresent();
    }

    /** The fields that affect the manager's decisions. Most heartbeats change none of them. */
    record DecisionInputs(ShardInstanceSpec spec, Health health, boolean unwanted, Set<Long> overdue,
            Optional<WorkerProcess> holder, Optional<WorkerProcess> candidate, long epoch,
            Optional<PartialRelease> release, boolean cannotRead, List<HashRange> recovered, Member member) {}

    /**
     * Extracts the fields that affect decisions.
     *
     * @param byLoad whether to include the load
     */
    DecisionInputs decisionInputs(boolean byLoad) {
        Member member = member(1); // The real default capacity derives from the other shards' inputs.
        return new DecisionInputs(spec, health, unwanted, overdue, Optional.ofNullable(status.holder()),
                Optional.ofNullable(status.candidate()), status.epoch(), release(), cannotRead(), status.recovered(),
                byLoad ? member : member.withoutLoad());
    }

    /** Returns the shard as input to a strategy, with a default capacity until its worker reports one. */
    Member member(double usualCapacity) {
        return new Member(name(), status.capacity() > 0 ? status.capacity() : usualCapacity, status.load(),
                worker().map(WorkerProcess::zone).orElse(""));
    }
}
