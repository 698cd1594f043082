package dev.highlander.app.controller.shards;

import dev.highlander.console.model.DivisionView;
import dev.highlander.console.model.DivisionView.Move;
import dev.highlander.console.model.DivisionView.Shard;
import dev.highlander.console.model.DivisionView.Span;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardPhase;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts a {@link Division} to the views that the commands and the console show. Pure. */
public final class DivisionViews {
    private static final int TOKEN_SHOWN = 8;

    private DivisionViews() {}

    /** The view of a config and its shards. */
    public static DivisionView view(Division division) {
        ShardConfigStatus status = division.config().statusOrUnknown();
        Optional<ShardConfigSpec> spec = division.spec();
        List<Shard> shards = division.shards().stream().map(shard -> shard(division, shard)).toList();
        List<ShardInstance> members = division.shards().stream().filter(division::isMember).toList();
        return new DivisionView(division.namespace(), division.name(),
                spec.map(wanted -> wanted.loadBalanceStrategy().toString()).orElse(""), state(division, shards),
                spec.isEmpty() ? division.trouble() : condition(division, "Stalled").map(Condition::message).orElse(""),
                division.isManaged() ? status.desiredShards() : members.size(),
                spec.map(ShardConfigSpec::minShards).orElse(0),
                spec.map(ShardConfigSpec::maxShards).orElse(0), spec.map(ShardConfigSpec::scaleUpThreshold).orElse(1.0),
                spec.map(ShardConfigSpec::scaleDownThreshold).orElse(0.0),
                members.stream().mapToDouble(shard -> shard.statusOrSilent().load()).average().orElse(0),
                shards.stream().mapToLong(Shard::keys).sum(),
                rounded(Division.peakToMean(division.owned(), members.size())), SlotSet.SLOTS,
                division.owned().free().size(), shards, moves(division));
    }

    private static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }

    private static String state(Division division, List<Shard> shards) {
        if (division.config().getMetadata().getDeletionTimestamp() != null) {
            return "Ending";
        }
        if (division.spec().isEmpty()) {
            return "Refused";
        }
        if (condition(division, "Stalled").isPresent()) {
            return "Stalled";
        }
        if (condition(division, "Ready").isEmpty()) {
            return "Changing";
        }
        return shards.stream().anyMatch(shard -> shard.deadLetterCount() > 0) ? "Degraded" : "Ready";
    }

    /** The config's condition of a type, if it is true. */
    private static Optional<Condition> condition(Division division, String type) {
        return division.config().statusOrUnknown().conditions().stream()
                .filter(condition -> condition.type().equals(type) && condition.status() == Condition.Status.True)
                .findFirst();
    }

    private static Shard shard(Division division, ShardInstance shard) {
        String name = shard.getMetadata().getName();
        ShardInstanceStatus status = shard.statusOrSilent();
        Optional<WorkerProcess> worker = Division.worker(shard);
        SlotSet held = division.held(name);
        // Undone work moves with the slots, so the last report of a shard without any is obsolete.
        ShardInstanceStatus undone = held.isEmpty() && shard.getSpec().leaving().isEmpty()
                ? ShardInstanceStatus.SILENT
                : status;
        Optional<WaitingObject> waiting = Optional.ofNullable(undone.oldestWaiting());
        return new Shard(name, state(shard, held), shard.isDrainAsked(), worker.map(DivisionViews::name).orElse(""),
                worker.map(WorkerProcess::zone).orElse(""), shard.getSpec().epoch(),
                (double) held.size() / SlotSet.SLOTS, held.isEmpty() ? 0 : status.keys(), status.load(),
                status.capacity(), status.queueDepth(), status.processed(), status.failed(),
                undone.deadLetters().stream().map(DivisionViews::text).toList(), instant(status.lastHeartbeat()),
                status.leaseMillis(), spans(held.ranges()), undone.deadLetterCount(),
                waiting.map(WaitingObject::key).orElse(""), waiting.flatMap(WaitingObject::queuedAt));
    }

    /** The phase that the worker reports, unless the manager or a drain overrides it. */
    private static String state(ShardInstance shard, SlotSet held) {
        ShardInstanceSpec spec = shard.getSpec();
        if (spec.holder().isEmpty()) {
            return shard.statusOrSilent().candidate() == null
                    ? shard.statusOrSilent().phase() == ShardPhase.Failed ? "Failed" : "Vacant"
                    : "Pending";
        }
        if (shard.isDrainAsked()) {
            return held.isEmpty() && spec.leaving().isEmpty() ? "Drained" : "Draining";
        }
        if (!shard.statusOrSilent().readError().isEmpty()) {
            return "Stalled";
        }
        ShardPhase phase = shard.statusOrSilent().phase();
        boolean moving = !spec.leaving().isEmpty() || !spec.arriving().isEmpty();
        // The worker's own phase changes only with its next report.
        return (phase == ShardPhase.Migrating || phase == ShardPhase.Draining) && !moving
                ? ShardPhase.Running.name()
                : phase.name();
    }

    /** The pod's name, or outside a pod a prefix of the process's id. */
    private static String name(WorkerProcess worker) {
        return worker.pod().isEmpty()
                ? worker.token().substring(0, Math.min(TOKEN_SHOWN, worker.token().length()))
                : worker.pod();
    }

    private static String text(DeadLetter letter) {
        return letter.key() + ": " + letter.reason();
    }

    private static List<Move> moves(Division division) {
        List<Move> moves = new ArrayList<>();
        for (ShardInstance shard : division.shards()) {
            String name = shard.getMetadata().getName();
            shard.getSpec().arriving().forEach(one -> moves
                    .add(new Move(one.from(), name, "preparation", Optional.empty(), spans(one.hashRanges()))));
            shard.getSpec().leaving().forEach(one -> moves
                    .add(new Move(name, one.to(), "transfer", instant(one.since()), spans(one.hashRanges()))));
        }
        return moves;
    }

    /** Slots by their first and last numbers. */
    public static List<Span> spans(List<HashRange> ranges) {
        return ranges.stream().map(range -> new Span(SlotSet.slotOf(range.start()), SlotSet.slotOf(range.end())))
                .toList();
    }

    private static Optional<Instant> instant(@Nullable String text) {
        try {
            return text == null || text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
