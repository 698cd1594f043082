package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Arriving;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A mutable draft of one shard's next spec. The stored spec stays available, so that decisions can be based on it. */
final class SpecDraft {
    /** Slots in transit, with the epoch at which the move began; 0 if it begins in this reconciliation. */
    record Moving(String other, long epoch, String since, SlotSet slots) {
        Moving without(SlotSet some) {
            return new Moving(other, epoch, since, slots.minus(some));
        }
    }

    final Shard shard;
    private String holder;
    private SlotSet held;
    private SlotSet recovering;
    private final List<Moving> leaving = new ArrayList<>();
    private final List<Moving> arriving = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private boolean failed;

    SpecDraft(Shard shard) {
        this.shard = shard;
        ShardInstanceSpec spec = shard.spec();
        holder = spec.holder();
        held = SlotSet.of(spec.hashRanges());
        recovering = SlotSet.of(spec.recovering());
        spec.leaving().forEach(one -> leaving
                .add(new Moving(one.to(), one.epoch(), one.since(), SlotSet.of(one.hashRanges()))));
        spec.arriving().forEach(one -> arriving
                .add(new Moving(one.from(), one.epoch(), "", SlotSet.of(one.hashRanges()))));
    }

    String name() {
        return shard.name();
    }

    SlotSet held() {
        return held;
    }

    List<Moving> leaving() {
        return List.copyOf(leaving);
    }

    List<Moving> arriving() {
        return List.copyOf(arriving);
    }

    boolean isVacant() {
        return holder.isEmpty();
    }

    /** Forces a write with a new epoch and no other change. */
    void touch(String why) {
        reasons.add(why);
    }

    void appoint(String token, boolean silent) {
        reasons.add(silent
                ? "its worker was silent for a whole lease"
                : token.isEmpty() ? "its worker has ended" : "its worker is new");
        failed = silent;
        holder = token;
        if (shard.worker().filter(process -> process.state() != WorkerProcess.State.Ended).isPresent()) {
            markRecovering(held);
            leaving.forEach(move -> markRecovering(move.slots().minus(shard.released(move))));
        }
    }

    SlotSet recovering() {
        return recovering;
    }

    void markRecovering(SlotSet slots) {
        recovering = recovering.plus(slots);
    }

    /** Removes the mark from the slots that the worker has recovered. */
    void clearRecovered() {
        if (recovering.isEmpty() || shard.worker().isEmpty()) {
            return;
        }
        SlotSet recovered = recovering.and(SlotSet.of(shard.status().recovered()));
        if (!recovered.isEmpty()) {
            recovering = recovering.minus(recovered);
            reasons.add(recovered.size() + " slots are recovered");
        }
    }

    void own(SlotSet slots, String why) {
        held = held.plus(slots);
        strike(arriving, slots);
        reasons.add("gets " + slots.size() + " slots " + why);
    }

    void send(SlotSet slots, String to) {
        held = held.minus(slots);
        leaving.add(new Moving(to, 0, "", slots));
        reasons.add(slots.size() + " slots leave for " + to);
    }

    void expect(SlotSet slots, String from) {
        arriving.add(new Moving(from, 0, "", slots));
        reasons.add("expects " + slots.size() + " slots from " + from);
    }

    void removeLeaving(SlotSet slots) {
        if (strike(leaving, slots)) {
            reasons.add(slots.size() + " slots have left");
        }
    }

    void removeArriving(SlotSet slots) {
        if (strike(arriving, slots)) {
            reasons.add(slots.size() + " slots are no longer expected");
        }
    }

    private static boolean strike(List<Moving> entries, SlotSet slots) {
        boolean found = entries.stream().anyMatch(entry -> entry.slots().intersects(slots));
        entries.replaceAll(entry -> entry.slots().intersects(slots) ? entry.without(slots) : entry);
        entries.removeIf(entry -> entry.slots().isEmpty());
        return found;
    }

    boolean isChanged() {
        return !reasons.isEmpty();
    }

    Turn.Write write(long epoch, Instant now) {
        ShardInstanceSpec old = shard.spec();
        List<HashRange> ranges = held.ranges();
        ShardInstanceSpec spec = new ShardInstanceSpec(old.shardId(), old.config(), epoch, holder,
                ranges.isEmpty() ? null : ranges.getFirst(), ranges,
                leaving.stream().map(one -> new Leaving(one.other(), one.epoch() == 0 ? epoch : one.epoch(),
                        one.epoch() == 0 ? now.toString() : one.since(), one.slots().ranges())).toList(),
                arriving.stream().map(one -> new Arriving(one.other(), one.epoch() == 0 ? epoch : one.epoch(),
                        one.slots().ranges())).toList(),
                recovering.and(leaving.stream().map(Moving::slots).reduce(held, SlotSet::plus)).ranges());
        return new Turn.Write(spec, failed, String.join("; ", reasons));
    }

    /** Drafts by name. */
    static Map<String, SpecDraft> of(List<Shard> shards) {
        TreeMap<String, SpecDraft> drafts = new TreeMap<>();
        shards.forEach(shard -> drafts.put(shard.name(), new SpecDraft(shard)));
        return drafts;
    }
}
