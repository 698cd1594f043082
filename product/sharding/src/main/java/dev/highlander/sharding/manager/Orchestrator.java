package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.sharding.health.Health;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes the next specs of a config's shards from their current state: the manager's side of
 * {@code docs/internals/shard-protocol.md}.
 *
 * <p>Pure. Decisions rest only on stored state, never on writes of the same turn, so those writes may happen in any
 * order and may fail independently. Safety depends on just three rules:
 * <ol>
 * <li>A shard gains a slot only if the slot is {@linkplain #freeSlots free}.
 * <li>A slot is removed from {@code leaving} only when a shard owns it, or it is leaving a later owner.
 * <li>A holder is replaced only when it {@linkplain Shard#isOver has certainly stopped}.
 * </ol>
 */
public final class Orchestrator {
    private final Situation situation;
    private final Map<String, SpecDraft> drafts;
    /** The assignment in the stored specs. */
    private final Ring owned;
    /** For each slot, the epoch of its latest move; 0 if none. Older {@code leaving} entries for it are stale. */
    private final long[] lastLeft = new long[SlotSet.SLOTS];

    private Orchestrator(Situation situation) {
        this.situation = situation;
        this.drafts = SpecDraft.of(situation.shards());
        Map<String, SlotSet> held = new TreeMap<>();
        drafts.forEach((name, draft) -> held.put(name, draft.held()));
        this.owned = Ring.of(held);
        drafts.values().stream().flatMap(draft -> draft.leaving().stream()).forEach(moving -> moving.slots()
                .forEach(slot -> lastLeft[slot] = Math.max(lastLeft[slot], moving.epoch())));
    }

    /**
     * Plans the next writes. There are none if the desired state is reached, or progress depends on a worker's report.
     */
    public static Turn next(Situation situation) {
        Orchestrator orchestrator = new Orchestrator(situation);
        if (orchestrator.claim()) {
            return orchestrator.turn(Ring.EMPTY);
        }
        orchestrator.drafts.values().forEach(SpecDraft::clearRecovered);
        orchestrator.appoint();
        return orchestrator.turn(orchestrator.move());
    }

    private Turn turn(Ring target) {
        Epochs epochs = new Epochs(situation.term(), situation.lastEpoch());
        List<Turn.Write> writes = drafts.values().stream().filter(SpecDraft::isChanged)
                .map(draft -> draft.write(epochs.next(), situation.now())).toList();
        return new Turn(writes, epochs.last(), target);
    }

    /** Rule 1 of the protocol: nothing is decided before every shard bears an epoch of this term. */
    private boolean claim() {
        boolean claimed = false;
        for (SpecDraft draft : drafts.values()) {
            if (Epochs.term(draft.shard.spec().epoch()) != situation.term()) {
                draft.touch("term " + situation.term() + " begins");
                claimed = true;
            }
        }
        return claimed;
    }

    /** Rules 4 and 6: replaces a stopped holder with the candidate, or leaves the shard vacant. */
    private void appoint() {
        long silent = drafts.values().stream().filter(draft -> !draft.isVacant() && draft.shard.isSilent()).count();
        long present = drafts.values().stream().filter(draft -> !draft.isVacant()).count();
        // If so many leases expire at once, it is more likely that this manager is not seeing the heartbeats.
        boolean mass = silent > 1 && silent * 3 > present;
        for (SpecDraft draft : drafts.values()) {
            Shard shard = draft.shard;
            Optional<String> next = Optional.ofNullable(shard.status().candidate()).map(WorkerProcess::token)
                    .filter(token -> !token.equals(shard.spec().holder()));
            if (shard.isVacant()) {
                next.ifPresent(token -> draft.appoint(token, false));
            } else if (shard.isOver()
                    && !(mass && shard.isSilent() && next.isEmpty() && shard.health() != Health.GONE)) {
                draft.appoint(next.orElse(""), next.isEmpty() && shard.isSilent());
            }
        }
    }

    /** Advances all moves, and returns the target assignment. */
    private Ring move() {
        List<Member> members = members(false);
        if (members.isEmpty()) {
            return Ring.EMPTY;
        }
        Strategy strategy = situation.strategy();
        Ring planned = planned();
        Ring target = strategy.assign(planned, members);
        List<Member> ready = members(true);
        // Free slots go to the members that are ready now.
        Ring now = ready.size() == members.size() ? target : strategy.assign(planned, ready);
        removeCompletedMoves();
        assignFreeSlots(now);
        prepareAndTransfer(target);
        startMoves(target);
        return target;
    }

    /** Returns the shards that may own slots or, if {@code ready}, only those that can accept more now. */
    private List<Member> members(boolean ready) {
        double usual = situation.shards().stream().mapToInt(shard -> shard.status().capacity()).filter(told -> told > 0)
                .average().orElse(1);
        return drafts.values().stream()
                .filter(draft -> !draft.isVacant() && (ready ? draft.shard.isReady() : draft.shard.isMember()))
                .map(draft -> draft.shard.member(usual)).toList();
    }

    /** Returns the assignment after all moves in progress have completed. */
    private Ring planned() {
        Map<String, SlotSet> slots = new TreeMap<>();
        drafts.forEach((name, draft) -> slots.put(name, draft.held()));
        for (SpecDraft draft : drafts.values()) {
            draft.leaving().forEach(moving -> slots.computeIfPresent(moving.other(),
                    (ignored, some) -> some.plus(moving.slots().minus(arrived(moving)))));
        }
        for (SpecDraft draft : drafts.values()) {
            for (SpecDraft.Moving moving : draft.arriving()) {
                SlotSet still = slots.getOrDefault(moving.other(), SlotSet.NONE).and(moving.slots());
                slots.computeIfPresent(moving.other(), (ignored, some) -> some.minus(still));
                slots.merge(draft.name(), still, SlotSet::plus);
            }
        }
        return Ring.of(slots);
    }

    /** Returns the completed part of a move: slots that have an owner, or are already in a later move. */
    private SlotSet arrived(SpecDraft.Moving moving) {
        return SlotSet.of(moving.slots().stream()
                .filter(slot -> owned.shardOf(slot).isPresent() || lastLeft[slot] != moving.epoch()));
    }

    /** The last step of rule 5: removes completed moves from {@code leaving}. */
    private void removeCompletedMoves() {
        for (SpecDraft draft : drafts.values()) {
            for (SpecDraft.Moving moving : draft.leaving()) {
                SlotSet arrived = arrived(moving);
                if (!arrived.isEmpty()) {
                    draft.removeLeaving(arrived);
                }
            }
        }
    }

    /**
     * Rules 3 and 5: assigns released slots to their new owners. A busy slot follows when its task ends. A move that is
     * not acknowledged in time is cancelled.
     */
    private void assignFreeSlots(Ring now) {
        for (SpecDraft draft : drafts.values()) {
            for (SpecDraft.Moving moving : draft.leaving()) {
                if (draft.shard.hasAcknowledged(moving.epoch())) {
                    give(draft.shard.released(moving), draft.recovering(), now,
                            "from " + draft.name() + ", which released them in epoch " + moving.epoch());
                } else if (draft.shard.overdue().contains(moving.epoch()) && !draft.isVacant()) {
                    draft.removeLeaving(moving.slots());
                    draft.own(moving.slots(), "back, because it did not release them in time");
                }
            }
        }
        if (situation.unownedAreFree()) {
            give(freeSlots(), SlotSet.NONE, now, "that were unassigned");
        }
    }

    /** Returns the slots that no shard owns or is releasing. */
    private SlotSet freeSlots() {
        SlotSet free = owned.free();
        for (SpecDraft draft : drafts.values()) {
            for (var leaving : draft.shard.spec().leaving()) {
                free = free.minus(SlotSet.of(leaving.hashRanges()));
            }
        }
        return free;
    }

    private SpecDraft draft(String name) {
        return Objects.requireNonNull(drafts.get(name), name);
    }

    private void give(SlotSet slots, SlotSet recovering, Ring to, String why) {
        to.split(slots).forEach((name, part) -> {
            draft(name).own(part, why);
            draft(name).markRecovering(part.and(recovering));
        });
    }

    /**
     * Starts the transfer of each move whose receiver has acknowledged the preparation, and cancels obsolete or overdue
     * preparations.
     */
    private void prepareAndTransfer(Ring target) {
        for (SpecDraft draft : drafts.values()) {
            for (SpecDraft.Moving moving : draft.arriving()) {
                SpecDraft source = drafts.get(moving.other());
                SlotSet there = source == null ? SlotSet.NONE : source.held().and(moving.slots());
                SlotSet underWay = source == null ? SlotSet.NONE : onTheWay(source).and(moving.slots());
                SlotSet wanted = target.split(there).getOrDefault(draft.name(), SlotSet.NONE);
                SlotSet vain = moving.slots().minus(wanted).minus(underWay);
                boolean late = draft.shard.overdue().contains(moving.epoch());
                if (late || !draft.shard.isMember()) {
                    draft.removeArriving(moving.slots());
                } else {
                    if (!vain.isEmpty()) {
                        draft.removeArriving(vain);
                    }
                    if (!wanted.isEmpty() && source != null && !source.shard.isSilent() && draft.shard.isReady()
                            && draft.shard.hasAcknowledged(moving.epoch())) {
                        source.send(wanted, draft.name());
                    }
                }
            }
        }
    }

    private static SlotSet onTheWay(SpecDraft source) {
        return source.leaving().stream().map(SpecDraft.Moving::slots).reduce(SlotSet.NONE, SlotSet::plus);
    }

    /**
     * Starts moves towards the target. Slots of a vacant shard leave at once; others begin with the receiver's
     * preparation.
     */
    private void startMoves(Ring target) {
        int most = situation.config().migration().orElse(Migration.DEFAULT).maxConcurrent();
        Set<String> giving = giving();
        SlotSet expected = drafts.values().stream().flatMap(draft -> draft.arriving().stream())
                .map(SpecDraft.Moving::slots).reduce(SlotSet.NONE, SlotSet::plus);
        for (SpecDraft draft : new ArrayList<>(drafts.values())) {
            Map<String, SlotSet> parts = target.split(draft.held().minus(expected));
            parts.remove(draft.name());
            if (draft.isVacant()) {
                parts = target.split(draft.held());
                parts.forEach((name, part) -> draft.send(part, name));
            } else if (!parts.isEmpty() && !draft.shard.isSilent() && draft.shard.worker().isPresent()
                    && (giving.contains(draft.name()) || giving.size() < most)) {
                parts.forEach((name, part) -> {
                    SpecDraft receiver = draft(name);
                    if (receiver.shard.isReady()) {
                        receiver.expect(part, draft.name());
                        giving.add(draft.name());
                    }
                });
            }
        }
    }

    /** The sources that count against {@code migration.maxConcurrent}. One that only waits for a task does not, or it would delay other workers' moves. */
    private Set<String> giving() {
        Set<String> giving = new HashSet<>();
        for (SpecDraft draft : drafts.values()) {
            if (!draft.isVacant()
                    && draft.leaving().stream().anyMatch(moving -> !draft.shard.busy().containsAll(moving.slots()))) {
                giving.add(draft.name());
            }
            for (SpecDraft.Moving moving : draft.arriving()) {
                SpecDraft source = drafts.get(moving.other());
                if (source == null || !source.shard.busy().containsAll(moving.slots())) {
                    giving.add(moving.other());
                }
            }
        }
        return giving;
    }
}
