package dev.highlander.workloads.pipeline.plan;

import dev.highlander.host.ContainerWait;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.PodFields;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.render.Safeguards;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One of a process's copies, as the {@link TurnRules} see it. It does not depend on the time. Pure.
 *
 * @param restartedAt its last order to restart; the epoch without one, and for an old pod that has followed it
 * @param createdAt when its pod was created
 * @param provenAt for a {@link Stage#NEW} copy, when it will have been ready for long enough
 * @param detail for an {@link Stage#OLD} copy its pod's {@link Marks#COPIES}, and for a {@link Stage#FAILING} one the cause
 */
public record CopyState(String name, Stage stage, Instant restartedAt, Instant createdAt, Instant provenAt,
        String detail) {
    /** The five seconds of {@code --wait}, and one more because a pod's times are rounded down. */
    private static final Duration MIN_READY = Duration.ofSeconds(6);

    /** How far a copy is. */
    public enum Stage {
        /** It works, with an earlier spec or from before a restart. */
        OLD,
        /** It stops or starts, or is not ready. */
        DOWN,
        /** It has its present spec, and has failed. */
        FAILING,
        /** It has its present spec, and is ready or has completed. */
        NEW,
        /** It is suspended, paused with an old pod, or has ended and lost its pod. */
        IDLE
    }

    /** {@code completed} is whether its record says that the present spec has completed. */
    public static CopyState of(Rendering rendering, List<Pod> pods, boolean completed, boolean paused) {
        ProcessSpec spec = (ProcessSpec) rendering.spec();
        CopyState down = new CopyState(rendering.workload().key().name(), Stage.DOWN,
                Timestamps.orEpoch(spec.template().annotations().get(Overrides.RESTARTED_AT)), Instant.EPOCH,
                Instant.EPOCH, "");
        if (spec.template().suspend() || (completed && pods.isEmpty())) {
            return down.in(Stage.IDLE);
        }
        CopyState best = down;
        for (Pod pod : pods) {
            if (pod.isMarkedForDeletion()) {
                continue;
            }
            PodFacts facts = new PodFacts(pod);
            boolean isCurrent = facts.annotation(Marks.FINGERPRINT).equals(rendering.fingerprint())
                    && !Safeguards.hasUnwantedChecks(pod, spec);
            if (completed && facts.completed()) {
                return down.with(Stage.NEW, facts, Instant.EPOCH, "");
            }
            if (!isCurrent && (isReady(facts) || recycles(facts))) {
                return paused ? down.in(Stage.IDLE) : down.ofOld(facts);
            }
            if (isCurrent && best.stage != Stage.NEW) {
                CopyState state = down.ofCurrent(facts);
                best = state.stage == Stage.DOWN ? best : state;
            }
        }
        return best;
    }

    private CopyState ofOld(PodFacts pod) {
        boolean hasRestarted = Timestamps.orEpoch(pod.annotation(Overrides.RESTARTED_AT)).equals(restartedAt);
        return new CopyState(name, Stage.OLD, hasRestarted ? Instant.EPOCH : restartedAt, createdAt(pod), Instant.EPOCH,
                pod.annotation(Marks.COPIES));
    }

    private CopyState ofCurrent(PodFacts pod) {
        boolean hasProbe = PodTemplates.main(PodTemplates.of(pod.pod()).orElseThrow()).getReadinessProbe() != null;
        if (recycles(pod) && (isReady(pod) || (!hasProbe && !pod.running()))) {
            return with(Stage.NEW, pod, Instant.EPOCH, "");
        }
        if (isReady(pod)) {
            return with(Stage.NEW, pod, readySince(pod).plus(MIN_READY), "");
        }
        Optional<Attempt> failure = Attempts.lastFailure(pod.pod());
        if (failure.isPresent() || pod.mainWait().failsDeployment()) {
            return with(Stage.FAILING, pod, Instant.EPOCH, failure.map(Attempt::message).orElseGet(pod::lastError));
        }
        return this;
    }

    /** A guarded pod is ready only while it holds the lease. */
    private static boolean isReady(PodFacts pod) {
        return pod.running() && pod.ready();
    }

    /** A worker that exits with 0 to start again is never ready for long. */
    private static boolean recycles(PodFacts pod) {
        return pod.mainWait() == ContainerWait.PAUSED
                || pod.lastEnd().filter(end -> HostProgram.RECYCLED.equals(end.getReason())).isPresent();
    }

    private static Instant readySince(PodFacts pod) {
        ContainerStatus main = new PodFields(pod.pod()).mainStatus().orElseThrow();
        return Collections.max(List.of(createdAt(pod), Timestamps.orEpoch(pod.readySince().orElse(null)),
                Timestamps.orEpoch(main.getState().getRunning().getStartedAt())));
    }

    private static Instant createdAt(PodFacts pod) {
        return Timestamps.orEpoch(pod.pod().getMetadata().getCreationTimestamp());
    }

    private CopyState in(Stage other) {
        return new CopyState(name, other, restartedAt, createdAt, provenAt, detail);
    }

    private CopyState with(Stage other, PodFacts pod, Instant proven, String text) {
        return new CopyState(name, other, restartedAt, createdAt(pod), proven, text);
    }

    boolean isProven(Instant now) {
        return stage == Stage.NEW && !now.isBefore(provenAt);
    }

    boolean isDown(Instant now) {
        return stage != Stage.OLD && stage != Stage.IDLE && !isProven(now);
    }
}
