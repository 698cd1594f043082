package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.Guard;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.SidecarEntrypoints;
import dev.highlander.workloads.pipeline.render.WorkloadGuard;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What decides how a workload's objects are guarded, beyond its spec. Pure.
 *
 * @param shape what its pod qualifies for
 * @param commandless the images of its sidecars and init containers that need an entry point
 * @param readsImages whether their registries may be asked
 * @param entrypoints what is known of them
 */
public record GuardRendering(GuardShape shape, Set<String> commandless, boolean readsImages,
        SidecarEntrypoints entrypoints) {
    static GuardRendering of(HasMetadata main, WorkloadSpec spec, boolean readsImages) {
        Set<String> commandless = spec.template().guard().stream()
                .flatMap(guard -> SidecarEntrypoints.neededBy(PodTemplates.of(main).orElseThrow(), guard.passive())
                        .stream())
                .map(Container::getImage).collect(Collectors.toUnmodifiableSet());
        return new GuardRendering(WorkloadGuard.shape(main, spec), commandless, readsImages, SidecarEntrypoints.NONE);
    }

    GuardRendering with(SidecarEntrypoints known) {
        return new GuardRendering(shape, commandless, readsImages, known);
    }

    /** The images to read. */
    public Set<String> images() {
        return readsImages ? commandless : Set.of();
    }

    /** Guards a workload's objects, of which the main one is first and is changed in place. */
    List<Rendered> applyTo(List<Rendered> objects, Workload workload, GuardSettings settings) {
        List<String> _ = guard(objects.getFirst().object(), workload, settings);
        return objects.stream().map(rendered -> WorkloadGuard.inShape(rendered, shape)).toList();
    }

    /**
     * What the workload asks for and does not get.
     *
     * @param main renders the main object without a guard
     */
    List<String> warnings(Supplier<HasMetadata> main, Workload workload, GuardSettings settings) {
        List<String> unguarded = commandless.isEmpty() ? List.of() : guard(main.get(), workload, settings);
        return Stream.concat(shape.warnings().stream(), unguarded.stream()).toList();
    }

    private List<String> guard(HasMetadata main, Workload workload, GuardSettings settings) {
        List<String> unreadable = entrypoints.applyTo(PodTemplates.of(main).orElseThrow(),
                workload.spec().orElseThrow().template().guard().map(Guard::passive).orElse(List.of()));
        return Stream.concat(WorkloadGuard.applyTo(main, workload, settings, shape).stream(), unreadable.stream())
                .toList();
    }
}
