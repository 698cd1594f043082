package dev.highlander.workloads.internal.pipeline.desired;

import dev.highlander.resources.Guard;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.internal.GuardShape;
import dev.highlander.workloads.internal.guard.pod.KeptGuard;
import dev.highlander.workloads.internal.guard.pod.SidecarEntrypoints;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.render.Rendered;
import dev.highlander.workloads.render.WorkloadGuard;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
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
 * @param kept the object that shows that the guard of version 0.2.0 or 0.3.0 stays: its Deployment or StatefulSet, or a pod of a process
 */
public record GuardRendering(GuardShape shape, Set<String> commandless, boolean readsImages,
        SidecarEntrypoints entrypoints,
        Optional<HasMetadata> kept) {
    static GuardRendering of(HasMetadata main, WorkloadSpec spec, boolean readsImages) {
        Set<String> commandless = spec.template().guard().stream()
                .flatMap(guard -> SidecarEntrypoints.neededBy(PodTemplates.of(main).orElseThrow(), guard.passive())
                        .stream())
                .map(Container::getImage).collect(Collectors.toUnmodifiableSet());
        return new GuardRendering(WorkloadGuard.shape(main, spec), commandless, readsImages, SidecarEntrypoints.NONE,
                Optional.empty());
    }

    GuardRendering with(SidecarEntrypoints known) {
        return new GuardRendering(shape, commandless, readsImages, known, kept);
    }

    /**
     * The same for a workload that has these objects. An old guard stays while the template does, so that scaling restarts no pod. Standbys or a surge for
     * which the pod does not qualify stay only while the whole fingerprint does.
     */
    GuardRendering over(List<HasMetadata> present, String template, String fingerprint) {
        boolean qualifies = shape.warnings().isEmpty();
        return new GuardRendering(shape, commandless, readsImages, entrypoints, present.stream()
                .filter(object -> object instanceof Pod pod
                        ? !qualifies && KeptGuard.keepsStandbys(pod, fingerprint)
                        : KeptGuard.canStay(object, template) && (qualifies
                                || new MarkedObject(object).annotation(Marks.FINGERPRINT).equals(fingerprint)))
                .findFirst());
    }

    /** The images to read. */
    public Set<String> images() {
        return readsImages ? commandless : Set.of();
    }

    /** How many standbys the workload has. */
    public int standbys(WorkloadSpec spec) {
        return kept.isPresent() ? spec.template().guard().map(Guard::standbys).orElse(0) : shape.standbys();
    }

    /** Guards a workload's objects, of which the main one is first and is changed in place. */
    List<Rendered> applyTo(List<Rendered> objects, Workload workload, GuardSettings settings) {
        HasMetadata main = objects.getFirst().object();
        if (kept.isEmpty()) {
            List<String> _ = guard(main, workload, settings, shape);
            return objects.stream().map(rendered -> WorkloadGuard.inShape(rendered, shape)).toList();
        }
        if (main instanceof Pod) {
            // A new pod replaces none that runs, so it gets the current guard, under which a standby's sidecars wait too.
            List<String> _ = guard(main, workload, settings,
                    new GuardShape(standbys(workload.spec().orElseThrow()), false, List.of()));
            PodTemplates.annotate(main.getMetadata(), KeptGuard.KEPT_STANDBYS, "true");
        } else {
            KeptGuard.keep(kept.get(), main);
        }
        return objects;
    }

    /**
     * What the workload asks for and does not get, or will not get after its next change.
     *
     * @param main renders the main object without a guard
     */
    List<String> warnings(Supplier<HasMetadata> main, Workload workload, GuardSettings settings) {
        String prefix = kept.isEmpty()
                ? ""
                : "it keeps the pods that an earlier version gave it until its spec changes; from then on: ";
        List<String> unguarded = commandless.isEmpty() ? List.of() : guard(main.get(), workload, settings, shape);
        return Stream.concat(shape.warnings().stream().map(warning -> prefix + warning),
                unguarded.stream()).toList();
    }

    private List<String> guard(HasMetadata main, Workload workload, GuardSettings settings, GuardShape given) {
        List<String> unreadable = entrypoints.applyTo(PodTemplates.of(main).orElseThrow(),
                workload.spec().orElseThrow().template().guard().map(Guard::passive).orElse(List.of()));
        return Stream.concat(WorkloadGuard.applyTo(main, workload, settings, given).stream(), unreadable.stream())
                .toList();
    }
}
