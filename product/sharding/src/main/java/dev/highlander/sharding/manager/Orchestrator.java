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
 * Decides what the specs of a config's shards are to say next, from what they say now; the protocol of {@code docs/internals/shard-protocol.md}.
 *
 * <p>Pure. What it concludes rests on what is written already, never on what this very turn writes, so the writes of a turn need no order and each
 * may fail. Three rules make it safe, and are all that safety rests on:
 * <ol>
 * <li>A slot is added to what a shard owns only if it is {@linkplain #freeSlots free}.
 * <li>It is struck from {@code leaving} only when it stands in what a shard owns, or leaves another that owned it since.
 * <li>A process is replaced only when it {@linkplain Shard#isOver acts no more}.
 * </ol>
 */
public final class Orchestrator {
    private final Situation situation;
    private final Map<String, Draft> drafts;
    /** What stands in the specs: who owns what. */
    private final Ring owned;
    /** For each slot the epoch at which it last began to leave somebody; 0 for none. Who let go of it before has nothing to say about it any more. */
    private final long[] lastLeft = new long[SlotSet.SLOTS];

    private Orchestrator(Situation situation) {
        this.situation = situation;
        this.drafts = Draft.of(situation.shards());
        Map<String, SlotSet> held = new TreeMap<>();
        drafts.forEach((name, draft) -> held.put(name, draft.held()));
        this.owned = Ring.of(held);
        drafts.values().stream().flatMap(draft -> draft.leaving().stream()).forEach(moving -> moving.slots()
                .forEach(slot -> lastLeft[slot] = Math.max(lastLeft[slot], moving.epoch())));
    }

    /** The next turn; without writes if all is as it is to be, or nothing can be done before a worker reports. */
    public static Turn next(Situation situation) {
        Orchestrator orchestrator = new Orchestrator(situation);
        if (orchestrator.claim()) {
            return orchestrator.turn(Ring.EMPTY);
        }
        orchestrator.drafts.values().forEach(Draft::clearRecovered);
        orchestrator.appoint();
        return orchestrator.turn(orchestrator.move());
    }

    private Turn turn(Ring target) {
        Epochs epochs = new Epochs(situation.term(), situation.lastEpoch());
        List<Turn.Write> writes = drafts.values().stream().filter(Draft::isChanged)
                .map(draft -> draft.write(epochs.next(), situation.now())).toList();
        return new Turn(writes, epochs.last(), target);
    }

    /** Rule 1 of the protocol: nothing is decided before every shard bears an epoch of this term. */
    private boolean claim() {
        boolean claimed = false;
        for (Draft draft : drafts.values()) {
            if (Epochs.term(draft.shard.spec().epoch()) != situation.term()) {
                draft.touch("term " + situation.term() + " begins");
                claimed = true;
            }
        }
        return claimed;
    }

    /** Rules 4 and 6: who is over is replaced by who waits, or by nobody. */
    private void appoint() {
        long silent = drafts.values().stream().filter(draft -> !draft.isVacant() && draft.shard.isSilent()).count();
        long present = drafts.values().stream().filter(draft -> !draft.isVacant()).count();
        // So many do not die at once; more likely nobody is heard here.
        boolean mass = silent > 1 && silent * 3 > present;
        for (Draft draft : drafts.values()) {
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

    /** Returns where all is to be in the end. */
    private Ring move() {
        List<Member> members = members(false);
        if (members.isEmpty()) {
            return Ring.EMPTY;
        }
        Strategy strategy = situation.strategy();
        Ring planned = planned();
        Ring target = strategy.assign(planned, members);
        List<Member> ready = members(true);
        // What is free now goes to who can take it now.
        Ring now = ready.size() == members.size() ? target : strategy.assign(planned, ready);
        strikeWhatHasLeft();
        giveWhatIsFree(now);
        prepareAndTransfer(target);
        setOut(target);
        return target;
    }

    /** Who is to have something; or, of these, who can get more now. */
    private List<Member> members(boolean ready) {
        double usual = situation.shards().stream().mapToInt(shard -> shard.status().capacity()).filter(told -> told > 0)
                .average().orElse(1);
        return drafts.values().stream()
                .filter(draft -> !draft.isVacant() && (ready ? draft.shard.isReady() : draft.shard.isMember()))
                .map(draft -> draft.shard.member(usual)).toList();
    }

    /** Who owns what when all that is under way has arrived. */
    private Ring planned() {
        Map<String, SlotSet> slots = new TreeMap<>();
        drafts.forEach((name, draft) -> slots.put(name, draft.held()));
        for (Draft draft : drafts.values()) {
            draft.leaving().forEach(moving -> slots.computeIfPresent(moving.other(),
                    (ignored, some) -> some.plus(moving.slots().minus(arrived(moving)))));
        }
        for (Draft draft : drafts.values()) {
            for (Draft.Moving moving : draft.arriving()) {
                SlotSet still = slots.getOrDefault(moving.other(), SlotSet.NONE).and(moving.slots());
                slots.computeIfPresent(moving.other(), (ignored, some) -> some.minus(still));
                slots.merge(draft.name(), still, SlotSet::plus);
            }
        }
        return Ring.of(slots);
    }

    /** What of this is not under way any more: it has an owner, or had one and leaves that by now. */
    private SlotSet arrived(Draft.Moving moving) {
        return SlotSet.of(moving.slots().stream()
                .filter(slot -> owned.shardOf(slot).isPresent() || lastLeft[slot] != moving.epoch()));
    }

    /** Rule 5, its end. */
    private void strikeWhatHasLeft() {
        for (Draft draft : drafts.values()) {
            for (Draft.Moving moving : draft.leaving()) {
                SlotSet arrived = arrived(moving);
                if (!arrived.isEmpty()) {
                    draft.strikeLeaving(arrived);
                }
            }
        }
    }

    /** Rules 3 and 5: what nobody acts on goes to its new owner; a busy slot follows when its task ends; a move without a timely response is cancelled. */
    private void giveWhatIsFree(Ring now) {
        for (Draft draft : drafts.values()) {
            for (Draft.Moving moving : draft.leaving()) {
                if (draft.shard.hasAcknowledged(moving.epoch())) {
                    give(draft.shard.released(moving), draft.recovering(), now,
                            "from " + draft.name() + ", which let go of epoch " + moving.epoch());
                } else if (draft.shard.overdue().contains(moving.epoch()) && !draft.isVacant()) {
                    draft.strikeLeaving(moving.slots());
                    draft.own(moving.slots(), "back, for it did not let go of them in time");
                }
            }
        }
        if (situation.unownedAreFree()) {
            give(freeSlots(), SlotSet.NONE, now, "that nobody had");
        }
    }

    /** What stands nowhere. */
    private SlotSet freeSlots() {
        SlotSet free = owned.free();
        for (Draft draft : drafts.values()) {
            for (var leaving : draft.shard.spec().leaving()) {
                free = free.minus(SlotSet.of(leaving.hashRanges()));
            }
        }
        return free;
    }

    private Draft draft(String name) {
        return Objects.requireNonNull(drafts.get(name), name);
    }

    private void give(SlotSet slots, SlotSet recovering, Ring to, String why) {
        to.split(slots).forEach((name, part) -> {
            draft(name).own(part, why);
            draft(name).markRecovering(part.and(recovering));
        });
    }

    /** From preparation to transfer: who has been told and has said so is sent its slots. */
    private void prepareAndTransfer(Ring target) {
        for (Draft draft : drafts.values()) {
            for (Draft.Moving moving : draft.arriving()) {
                Draft source = drafts.get(moving.other());
                SlotSet there = source == null ? SlotSet.NONE : source.held().and(moving.slots());
                SlotSet underWay = source == null ? SlotSet.NONE : onTheWay(source).and(moving.slots());
                SlotSet wanted = target.split(there).getOrDefault(draft.name(), SlotSet.NONE);
                SlotSet vain = moving.slots().minus(wanted).minus(underWay);
                boolean late = draft.shard.overdue().contains(moving.epoch());
                if (late || !draft.shard.isMember()) {
                    draft.strikeArriving(moving.slots());
                } else {
                    if (!vain.isEmpty()) {
                        draft.strikeArriving(vain);
                    }
                    if (!wanted.isEmpty() && source != null && !source.shard.isSilent() && draft.shard.isReady()
                            && draft.shard.hasAcknowledged(moving.epoch())) {
                        source.send(wanted, draft.name());
                    }
                }
            }
        }
    }

    private static SlotSet onTheWay(Draft source) {
        return source.leaving().stream().map(Draft.Moving::slots).reduce(SlotSet.NONE, SlotSet::plus);
    }

    /** What is not where it is to be sets out: at once if nobody acts on it, else with its new owner's preparation. */
    private void setOut(Ring target) {
        int most = situation.config().migration().orElse(Migration.DEFAULT).maxConcurrent();
        Set<String> giving = giving();
        SlotSet expected = drafts.values().stream().flatMap(draft -> draft.arriving().stream())
                .map(Draft.Moving::slots).reduce(SlotSet.NONE, SlotSet::plus);
        for (Draft draft : new ArrayList<>(drafts.values())) {
            Map<String, SlotSet> parts = target.split(draft.held().minus(expected));
            parts.remove(draft.name());
            if (draft.isVacant()) {
                parts = target.split(draft.held());
                parts.forEach((name, part) -> draft.send(part, name));
            } else if (!parts.isEmpty() && !draft.shard.isSilent() && draft.shard.worker().isPresent()
                    && (giving.contains(draft.name()) || giving.size() < most)) {
                parts.forEach((name, part) -> {
                    Draft receiver = draft(name);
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
        for (Draft draft : drafts.values()) {
            if (!draft.isVacant()
                    && draft.leaving().stream().anyMatch(moving -> !draft.shard.busy().containsAll(moving.slots()))) {
                giving.add(draft.name());
            }
            for (Draft.Moving moving : draft.arriving()) {
                Draft source = drafts.get(moving.other());
                if (source == null || !source.shard.busy().containsAll(moving.slots())) {
                    giving.add(moving.other());
                }
            }
        }
        return giving;
    }
}
