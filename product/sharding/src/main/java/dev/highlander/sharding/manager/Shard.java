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
 * One shard as its manager sees it.
 *
 * @param spec what the manager last wrote, or a worker that has just joined
 * @param status what the worker last said
 * @param health what its heartbeats tell
 * @param unwanted whether it is to own nothing: a user wants it drained, or there are too many
 * @param overdue epochs of what should have left or arrived by now
 */
public record Shard(ShardInstanceSpec spec, ShardInstanceStatus status, Health health, boolean unwanted,
        Set<Long> overdue) {

    /** Its name. */
    public String name() {
        return spec.shardId();
    }

    /** The process that may act, once it has reported as such. */
    Optional<WorkerProcess> worker() {
        return Optional.ofNullable(status.holder())
                .filter(process -> !spec.holder().isEmpty() && process.token().equals(spec.holder()));
    }

    /** Whether nobody may act for it. */
    public boolean isVacant() {
        return spec.holder().isEmpty();
    }

    /** Whether it owns nothing, and nothing of it is on its way out. */
    public boolean isEmpty() {
        return spec.hashRanges().isEmpty() && spec.leaving().isEmpty();
    }

    /** Whether keys of it rest until its worker has let go of them, or somebody else has them. */
    boolean isLeaving() {
        return !spec.leaving().isEmpty();
    }

    /** Whether something is on its way out or in. */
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
    SlotSet released(Draft.Moving move) {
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

    /** Its dead letters. The last report of a shard without slots is obsolete. */
    public int deadLetterCount() {
        return isEmpty() ? 0 : status.deadLetterCount();
    }

    /** Its object that has waited longest. */
    public Optional<WaitingObject> oldestWaiting() {
        return isEmpty() ? Optional.empty() : Optional.ofNullable(status.oldestWaiting());
    }

    /** Whether its process has not been heard of for a whole lease. */
    boolean isSilent() {
        return health == Health.LAPSED || health == Health.GONE;
    }

    /** Whether it has no status, for less than a lease. A worker creates it, and needs a second write to name itself as the candidate. */
    boolean isJoining() {
        return status.equals(ShardInstanceStatus.SILENT) && !isSilent();
    }

    /** Whether the process that may act does so no more, for certain. */
    boolean isOver() {
        Optional<WorkerProcess> worker = worker();
        Optional<WorkerProcess> other = Optional.ofNullable(status.candidate())
                .filter(candidate -> !candidate.token().equals(spec.holder()));
        if (isSilent()) {
            return true;
        }
        // Before its first report it has no lease, and can't get one against a write to this version.
        return worker.map(process -> process.state() == State.Ended || other.filter(process::isOfSamePod).isPresent())
                .orElse(other.isPresent());
    }

    /** Whether it may own something: also while its new process has not yet reported, or its old one is silent and not given up. */
    boolean isMember() {
        return !unwanted && !isVacant() && !cannotRead()
                && worker().map(process -> process.state() == State.Acting).orElse(true);
    }

    /** Whether it may get more than it has. */
    public boolean isReady() {
        return isMember() && health == Health.ALIVE && worker().isPresent();
    }

    /** All of it that a manager decides by; most reports of a worker change nothing of that. */
    record Essence(ShardInstanceSpec spec, Health health, boolean unwanted, Set<Long> overdue,
            Optional<WorkerProcess> holder, Optional<WorkerProcess> candidate, long epoch,
            Optional<PartialRelease> release, boolean cannotRead, List<HashRange> recovered, Member member) {}

    /**
     * What a manager decides by.
     *
     * @param byLoad whether the load is a part of it
     */
    Essence essence(boolean byLoad) {
        Member member = member(1); // what is usual follows from the essences of the others
        return new Essence(spec, health, unwanted, overdue, Optional.ofNullable(status.holder()),
                Optional.ofNullable(status.candidate()), status.epoch(), release(), cannotRead(), status.recovered(),
                byLoad ? member : member.withoutLoad());
    }

    /** As strategies see it; until its worker has said what it can do, it is taken to do what is usual. */
    Member member(double usualCapacity) {
        return new Member(name(), status.capacity() > 0 ? status.capacity() : usualCapacity, status.load(),
                worker().map(WorkerProcess::zone).orElse(""));
    }
}
