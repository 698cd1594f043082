package dev.highlander.workloads.internal.pipeline.status;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.failover.lease.GuardReport;
import dev.highlander.workloads.internal.guard.failover.lease.GuardReports;
import dev.highlander.workloads.internal.guard.pod.GateVersion;
import dev.highlander.workloads.internal.guard.pod.InitFailures;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.internal.guard.pod.StandbyPlacement;
import dev.highlander.workloads.internal.guard.pod.UnguardedWriters;
import dev.highlander.workloads.internal.guard.storage.LateWrites;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Which containers of a workload the guard covers, and its warnings. The containers are read from the pods, because webhooks add some; one that is
 * unguarded in any pod counts as unguarded. Pure.
 *
 * @param warnings those that follow from the spec and the containers
 * @param placement changes with every failover, so its warning is no event
 */
public record GuardCoverage(List<String> guarded, List<String> passive, List<String> unguarded, List<String> warnings,
        Optional<StandbyPlacement> placement) {
    /** Of a declared workload. It has no warnings before it has an object, on which their event can be recorded. */
    public static GuardCoverage of(Snapshot snapshot, String holder) {
        Optional<HasMetadata> main = snapshot.main();
        List<Pod> pods = snapshot.observed().pods().stream().filter(snapshot.scope()::owns).toList();
        Optional<Rendering> rendering = main.flatMap(_ -> snapshot.rendering());
        boolean replacesLostPod = rendering.map(Rendering::spec).orElse(null) instanceof ProcessSpec process
                && process.nodeLossPolicy() == NodeLossPolicy.REPLACE;
        return of(pods, main, holder, rendering.map(Rendering::guardWarnings).orElse(List.of()),
                () -> rendering.map(it -> it.plain().getFirst().object()),
                "`highlander restart` replaces the pods with ones that have the current guard")
                .withStorageWarning(snapshot.tracked().guard(), replacesLostPod);
    }

    /** Of an injected workload. */
    public static GuardCoverage ofInjected(List<Pod> pods, Optional<HasMetadata> object, String holder) {
        return of(pods, object, holder, List.of(), () -> object, GuardReports.INJECT_AGAIN);
    }

    public GuardCoverage withWarning(Optional<String> warning) {
        return new GuardCoverage(guarded, passive, unguarded,
                Stream.concat(warnings.stream(), warning.stream()).toList(), placement);
    }

    /** Adds the warning about unfenced volumes, unless a blocked failover names them already. */
    public GuardCoverage withStorageWarning(GuardReport report, boolean replacesLostPod) {
        Optional<String> takesOver = Optional.empty();
        if (replacesLostPod) {
            takesOver = Optional.of("under `nodeLossPolicy: replace` a new pod");
        } else if (placement.filter(standby -> !standby.sameNode()).isPresent()) {
            takesOver = Optional.of("a standby");
        }
        if (!report.storage().isUnfenced() || (report.waitsForUnfencedVolume() && takesOver.isEmpty())) {
            return this;
        }
        return withWarning(Optional.of(LateWrites.warning(report.storage(), takesOver)));
    }

    /** A status with this coverage. */
    public GuardStatus addTo(GuardStatus status) {
        return status.withContainers(guarded, passive, unguarded,
                Stream.concat(warnings.stream(), placement.flatMap(StandbyPlacement::warning).stream()).toList());
    }

    /** The same, with the condition {@link Condition#NODE_REDUNDANT} if there is a standby. It does not affect health: a cluster may have one node. */
    public WorkloadStatus addTo(WorkloadStatus workload, WorkloadStatus previous, Instant now) {
        WorkloadStatus status = workload.with(addTo(workload.guard()));
        return placement.map(where -> {
            Reason reason = where.sameNode() ? Reason.SameNode : Reason.OtherNode;
            return status.withCondition(Condition.of(Condition.NODE_REDUNDANT, !where.sameNode(), reason.name(),
                    where.warning().orElse(""), status.observedGeneration(), previous.conditions(),
                    now.truncatedTo(ChronoUnit.SECONDS).toString()));
        }).orElse(status);
    }

    /** The warnings that a status does not have yet. */
    public List<String> warningsSince(GuardStatus previous) {
        return warnings.stream().filter(warning -> !previous.warnings().contains(warning)).toList();
    }

    /** {@code declared} supplies the object as its author wrote it, without the containers of webhooks. */
    private static GuardCoverage of(List<Pod> all, Optional<HasMetadata> object, String holder, List<String> ofSpec,
            Supplier<Optional<HasMetadata>> declared, String upgradeRemedy) {
        List<Pod> pods = all.stream().filter(pod -> GuardedPod.isGuarded(pod.getSpec()) && !new PodFacts(pod).ended())
                .sorted(Comparator.comparing(pod -> pod.getMetadata().getName())).toList();
        List<PodTemplateSpec> templates = Stream
                .<HasMetadata>concat(pods.stream(), object.filter(_ -> pods.isEmpty()).stream())
                .flatMap(each -> PodTemplates.of(each).stream()).filter(pod -> GuardedPod.isGuarded(pod.getSpec()))
                .toList();
        List<String> unguarded = names(templates, PodContainers::unguarded);
        List<String> warnings = new ArrayList<>(ofSpec);
        List<String> leftOut = names(
                templates.stream().filter(pod -> GateVersion.guardsOnlyMain(pod.getSpec())).toList(),
                PodContainers::unguarded).stream().filter(name -> hasContainer(declared.get(), name)).toList();
        if (!leftOut.isEmpty()) {
            warnings.add("the guard of an earlier version covers only the main container, not "
                    + String.join(", ", leftOut) + "; " + upgradeRemedy);
        }
        List<String> writers = pods.isEmpty()
                ? names(templates, PodContainers::unguardedWriters)
                : pods.stream().flatMap(pod -> UnguardedWriters.of(pod).stream()).distinct().sorted().toList();
        if (!writers.isEmpty()) {
            warnings.add(UnguardedWriters.warning(writers));
        }
        warnings.addAll(InitFailures.warnings(pods));
        return new GuardCoverage(without(names(templates, PodContainers::guarded), unguarded),
                without(names(templates, PodContainers::passive), unguarded), unguarded, List.copyOf(warnings),
                StandbyPlacement.of(pods, holder));
    }

    private static boolean hasContainer(Optional<HasMetadata> object, String name) {
        return object.flatMap(PodTemplates::of).stream().flatMap(pod -> PodContainers.all(pod.getSpec()))
                .anyMatch(container -> name.equals(container.getName()));
    }

    private static List<String> names(List<PodTemplateSpec> pods, Function<PodContainers, List<String>> part) {
        return pods.stream().flatMap(pod -> part.apply(PodContainers.of(pod.getMetadata(), pod.getSpec())).stream())
                .distinct().sorted().toList();
    }

    private static List<String> without(List<String> names, List<String> others) {
        return names.stream().filter(name -> !others.contains(name)).toList();
    }
}
