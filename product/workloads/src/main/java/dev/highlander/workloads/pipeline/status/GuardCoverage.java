package dev.highlander.workloads.pipeline.status;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.pod.AgentResources;
import dev.highlander.workloads.guard.pod.ForcedDeletion;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InitFailures;
import dev.highlander.workloads.guard.pod.StandbyPlacement;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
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
        Optional<Rendering> rendering = main.isPresent() ? snapshot.rendering() : Optional.empty();
        boolean replacesLostPod = rendering.isPresent() && rendering.get().spec() instanceof ProcessSpec process
                && process.nodeLossPolicy() == NodeLossPolicy.REPLACE;
        List<String> specWarnings = rendering.isPresent() ? rendering.get().guardWarnings() : List.of();
        GuardCoverage coverage = of(pods, main, holder, specWarnings);
        return coverage.withStorageWarning(snapshot.tracked().guard(), replacesLostPod);
    }

    /** Of an injected workload. */
    public static GuardCoverage ofInjected(List<Pod> pods, Optional<HasMetadata> object, String holder) {
        List<String> warnings = findGuardedTemplates(activeGuarded(pods), object).stream()
                .flatMap(template -> AgentResources.sharedLimitWarning(template.getSpec()).stream()).distinct()
                .toList();
        return of(pods, object, holder, warnings);
    }

    public GuardCoverage withWarning(Optional<String> warning) {
        return new GuardCoverage(guarded, passive, unguarded, appendToWarnings(warning), placement);
    }

    /** Adds the warning about unfenced volumes, unless a blocked failover names them already. */
    public GuardCoverage withStorageWarning(GuardReport report, boolean replacesLostPod) {
        Optional<String> takesOver = Optional.empty();
        if (replacesLostPod) {
            takesOver = Optional.of("under `nodeLossPolicy: replace` a new pod");
        } else if (placement.isPresent() && !placement.get().sameNode()) {
            takesOver = Optional.of("a standby");
        }
        if (!report.storage().isUnfenced() || (report.waitsForUnfencedVolume() && takesOver.isEmpty())) {
            return this;
        }
        return withWarning(Optional.of(LateWrites.warning(report.storage(), takesOver)));
    }

    /** A status with this coverage. */
    public GuardStatus addTo(GuardStatus status) {
        Optional<String> placementWarning = placement.flatMap(StandbyPlacement::warning);
        return status.withContainers(guarded, passive, unguarded, appendToWarnings(placementWarning));
    }

    /** The same, with the condition {@link Condition#NODE_REDUNDANT} if there is a standby. It does not affect health: a cluster may have one node. */
    public WorkloadStatus addTo(WorkloadStatus workload, WorkloadStatus previous, Instant now) {
        WorkloadStatus status = workload.with(addTo(workload.guard()));
        if (placement.isEmpty()) {
            return status;
        }
        boolean redundant = !placement.get().sameNode();
        Reason reason = redundant ? Reason.OtherNode : Reason.SameNode;
        String message = placement.get().warning().orElse("");
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        Condition condition = Condition.of(Condition.NODE_REDUNDANT, redundant, reason.name(), message,
                status.observedGeneration(), previous.conditions(), time);
        return status.withCondition(condition);
    }

    /** The warnings that a status does not have yet. */
    public List<String> warningsSince(GuardStatus previous) {
        return warnings.stream().filter(warning -> !previous.warnings().contains(warning)).toList();
    }

    private List<String> appendToWarnings(Optional<String> warning) {
        return Stream.concat(warnings.stream(), warning.stream()).toList();
    }

    private static GuardCoverage of(List<Pod> all, Optional<HasMetadata> object, String holder,
            List<String> specWarnings) {
        List<Pod> pods = activeGuarded(all);
        List<PodTemplateSpec> templates = findGuardedTemplates(pods, object);
        List<String> warnings = new ArrayList<>(specWarnings);
        List<String> writers = findUnguardedWriters(pods, templates);
        if (!writers.isEmpty()) {
            warnings.add(UnguardedWriters.warning(writers));
        }
        warnings.addAll(InitFailures.warnings(pods));
        warnings.addAll(ForcedDeletion.warnings(pods));
        List<String> unguarded = collectNames(templates, PodContainers::unguarded);
        List<String> guarded = without(collectNames(templates, PodContainers::guarded), unguarded);
        List<String> passive = without(collectNames(templates, PodContainers::passive), unguarded);
        return new GuardCoverage(guarded, passive, unguarded, List.copyOf(warnings), StandbyPlacement.of(pods, holder));
    }

    private static List<Pod> activeGuarded(List<Pod> all) {
        List<Pod> pods = new ArrayList<>(all);
        pods.removeIf(pod -> !GuardedPod.hasAgent(pod.getSpec()) || new PodFacts(pod).ended());
        pods.sort(Comparator.comparing(pod -> pod.getMetadata().getName()));
        return pods;
    }

    /** Those of the pods, or that of the object while there is no pod. */
    private static List<PodTemplateSpec> findGuardedTemplates(List<Pod> pods, Optional<HasMetadata> object) {
        List<HasMetadata> sources = new ArrayList<>(pods);
        if (pods.isEmpty()) {
            object.ifPresent(sources::add);
        }
        List<PodTemplateSpec> templates = new ArrayList<>();
        for (HasMetadata source : sources) {
            PodTemplateSpec template = PodTemplates.of(source).orElse(null);
            if (template != null && GuardedPod.hasAgent(template.getSpec())) {
                templates.add(template);
            }
        }
        return templates;
    }

    private static List<String> findUnguardedWriters(List<Pod> pods, List<PodTemplateSpec> templates) {
        if (pods.isEmpty()) {
            return collectNames(templates, PodContainers::unguardedWriters);
        }
        Set<String> names = new TreeSet<>();
        for (Pod pod : pods) {
            names.addAll(UnguardedWriters.of(pod));
        }
        return List.copyOf(names);
    }

    /** Sorted, and without duplicates. */
    private static List<String> collectNames(List<PodTemplateSpec> templates,
            Function<PodContainers, List<String>> group) {
        Set<String> names = new TreeSet<>();
        for (PodTemplateSpec template : templates) {
            PodContainers containers = PodContainers.of(template.getMetadata(), template.getSpec());
            names.addAll(group.apply(containers));
        }
        return List.copyOf(names);
    }

    private static List<String> without(List<String> names, List<String> others) {
        return names.stream().filter(name -> !others.contains(name)).toList();
    }
}
