package dev.highlander.workloads.pipeline.observe;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.desired.CopySet;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.desired.RenderCache;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.CopyState;
import dev.highlander.workloads.pipeline.plan.Turn;
import dev.highlander.workloads.pipeline.plan.TurnRules;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies the {@link TurnRules} to the informer cache, and finds the copies whose wait is over. Thread-safe. */
public final class CopyTurns {
    private static final Duration REUSE = Duration.ofSeconds(1);

    private final InformerCache cache;
    private final DesiredStates desired;
    private final Overrides overrides;
    private final RenderCache renderings;
    private final RecordStore records;
    private final InstantSource clock;
    /** Each copy that waits looks at all others, and few of those have changed. */
    private final Map<WorkloadKey, Known> known;
    /** The copies that were told to wait, and have not been woken since. */
    private final Map<WorkloadKey, Boolean> waiting;

    /** By the key of a set's first copy. */
    private final Map<WorkloadKey, Decision> decisions;

    private record Decision(TurnRules rules, Map<String, Turn> held, Optional<Instant> nextChange) {}

    private record Known(Rendering rendering, List<Object> inputs, CopyState state) {}

    /** The copies whose turn has come, and the time after which that of others may come without an event. */
    public record Due(List<WorkloadKey> copies, Optional<Duration> next) {}

    public CopyTurns(InformerCache cache, DesiredStates desired, Overrides overrides, RenderCache renderings,
            RecordStore records, WorkloadMemory memory, InstantSource clock) {
        this.cache = cache;
        this.desired = desired;
        this.overrides = overrides;
        this.renderings = renderings;
        this.records = records;
        this.clock = clock;
        this.known = memory.newMap();
        this.waiting = memory.newMap();
        this.decisions = memory.newMap();
    }

    /** The turn of a workload with that rendering. It looks at the other copies only if this one is old. */
    Turn of(Rendering rendering) {
        WorkloadKey key = rendering.workload().key();
        return desired.readTogether(() -> {
            CopySet set = desired.copySet(key).orElse(null);
            if (set == null) {
                return Turn.NONE;
            }
            if (!desired.of(key).valid().map(renderings::of).map(Rendering::fingerprint)
                    .equals(Optional.of(rendering.fingerprint()))) {
                // The edit or order has it reconciled again.
                return new Turn("", "its spec has just changed again", false);
            }
            Turn free = new Turn(TurnRules.mark(set.copies().size(), set.digest()), "", false);
            if (stateOf(key).filter(state -> state.stage() == CopyState.Stage.OLD).isEmpty()) {
                return free;
            }
            // Before the others are read, so that none of their later changes is missed.
            boolean waitedBefore = waiting.put(key, true) != null;
            return (waitedBefore ? decideUnlessHeld(set, key) : decide(set)).held.getOrDefault(key.name(), free);
        });
    }

    /** For the leader, after it has reconciled a workload. */
    public Due after(WorkloadKey key) {
        CopySet set = desired.copySet(key).orElse(null);
        if (set == null || set.copies().stream().noneMatch(copy -> waiting.containsKey(copy.key()))) {
            return new Due(List.of(), Optional.empty());
        }
        Instant now = clock.instant();
        // Most reconciliations change nothing that the rules read, and each change of a copy brings one.
        Decision decision = desired.readTogether(() -> recentDecision(set, key).orElseGet(() -> decide(set)));
        List<WorkloadKey> due = new ArrayList<>();
        for (Workload copy : set.copies()) {
            if (!decision.held.containsKey(copy.key().name()) && !copy.key().equals(key)
                    && waiting.remove(copy.key()) != null) {
                due.add(copy.key());
            }
        }
        return new Due(due, decision.nextChange.map(time -> Duration.between(now, time)));
    }

    /** A recent decision will do for a copy that it holds and that has not changed. Only a fresh one lets a copy go, or fails a wait. */
    private Decision decideUnlessHeld(CopySet set, WorkloadKey key) {
        Decision last = recentDecision(set, key).orElse(null);
        Turn turn = last == null ? null : last.held.get(key.name());
        return last == null || turn == null || turn.failed() ? decide(set) : last;
    }

    /** Empty if the set or this copy has changed since the last decision, or if the passing of time may have. */
    private Optional<Decision> recentDecision(CopySet set, WorkloadKey key) {
        Decision last = decisions.get(set.copies().getFirst().key());
        if (last == null) {
            return Optional.empty();
        }
        TurnRules rules = last.rules;
        Instant now = clock.instant();
        boolean isRecent = Duration.between(rules.now(), now).abs().compareTo(REUSE) < 0
                && last.nextChange.map(now::isBefore).orElse(true);
        boolean isSame = rules.copies().size() == set.copies().size() && rules.digest().equals(set.digest())
                && rules.maxUnavailable().equals(set.maxUnavailable())
                && stateOf(key).filter(rules.copies()::contains).isPresent();
        return isRecent && isSame ? Optional.of(last) : Optional.empty();
    }

    private Decision decide(CopySet set) {
        List<CopyState> states = new ArrayList<>();
        for (Workload copy : set.copies()) {
            stateOf(copy.key()).ifPresent(states::add);
        }
        TurnRules rules = new TurnRules(states, set.maxUnavailable(), set.digest(), clock.instant());
        Decision decision = new Decision(rules, rules.waiting(), rules.nextChange());
        decisions.put(set.copies().getFirst().key(), decision);
        return decision;
    }

    // An unchanged workload keeps its rendering.
    @SuppressWarnings("ReferenceEquality")
    private Optional<CopyState> stateOf(WorkloadKey key) {
        Workload workload = desired.of(key).valid().orElse(null);
        if (workload == null) {
            return Optional.empty();
        }
        Rendering rendering = renderings.of(workload);
        List<Pod> pods = cache.podsOf(key);
        String completion = records.history(key).completion().fingerprint();
        boolean paused = overrides.pause(key).isPresent();
        List<Object> inputs = new ArrayList<>(List.of(completion, paused));
        pods.forEach(pod -> inputs.add(pod.getMetadata().getResourceVersion()));
        Known last = known.get(key);
        if (last == null || last.rendering != rendering || !last.inputs.equals(inputs)) {
            last = new Known(rendering, inputs,
                    CopyState.of(rendering, pods, completion.equals(rendering.fingerprint()), paused));
            known.put(key, last);
        }
        return Optional.of(last.state);
    }
}
