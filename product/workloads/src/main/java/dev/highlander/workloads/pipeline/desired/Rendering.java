package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.guard.pod.SidecarEntrypoints;
import dev.highlander.workloads.pipeline.render.Renderer;
import dev.highlander.workloads.pipeline.render.Safeguards;
import dev.highlander.workloads.pipeline.render.WorkloadGuard;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A workload with its digests. Every method returns fresh objects, the main one first.
 *
 * @param program see {@link PodTemplates#program}
 * @param names the type and name of each object
 * @param guard how its pods are guarded, if they are
 * @param commandless the image of a guarded main container that has no command
 * @param image that image's configuration, once it is known
 * @param guarding the rest of what the guard depends on
 */
public record Rendering(Workload workload, RenderIdentity identity, List<ObjectName> names, List<String> fingerprints,
        String program, Safeguards safeguards,
        Optional<GuardSettings> guard, Optional<String> commandless, Optional<ImageConfig> image,
        GuardRendering guarding) {
    /** {@code readsImages} is whether registries may be asked for the entry points of sidecars and init containers. */
    static Rendering of(Workload workload, RenderIdentity identity, String guardImage, boolean modernCluster,
            boolean readsImages) {
        List<Rendered> objects = Renderer.desired(workload, identity);
        HasMetadata main = objects.getFirst().object();
        String program = PodTemplates.program(main);
        Optional<GuardSettings> guard = WorkloadGuard.settings(workload, objects.getFirst().fingerprint(), guardImage,
                identity);
        return new Rendering(workload, identity,
                objects.stream().map(rendered -> ObjectName.of(rendered.object())).toList(),
                objects.stream().map(Rendered::fingerprint).toList(), program,
                new Safeguards(program, main instanceof Pod ? "" : PodTemplates.fingerprint(main), modernCluster),
                guard, guard.map(_ -> mainContainer(main)).filter(container -> container.getCommand().isEmpty())
                        .map(Container::getImage),
                Optional.empty(), GuardRendering.of(main, workload.spec().orElseThrow(), readsImages));
    }

    public Rendering with(ImageConfig config) {
        return new Rendering(workload, identity, names, fingerprints, program, safeguards, guard, commandless,
                Optional.of(config), guarding);
    }

    public Rendering with(SidecarEntrypoints entrypoints) {
        return with(guarding.with(entrypoints));
    }

    public WorkloadSpec spec() {
        return workload.spec().orElseThrow();
    }

    /** The fingerprint of the main object. */
    public String fingerprint() {
        return fingerprints.getFirst();
    }

    /** The objects to write. */
    public List<Rendered> objects() {
        List<Rendered> objects = plain();
        if (guard.isEmpty()) {
            return completed(objects);
        }
        HasMetadata main = objects.getFirst().object();
        ImagePins pins = new ImagePins(PodTemplates.of(main).orElseThrow().getSpec());
        // The two are stored apart, and may have been read at different times.
        SidecarEntrypoints sidecars = commandless
                .flatMap(name -> image.map(config -> guarding.entrypoints().with(name, config)))
                .orElse(guarding.entrypoints());
        List<Rendered> guarded = guarding.with(sidecars).applyTo(completed(objects), workload, guard.get());
        pins.unify();
        return guarded;
    }

    /** What the guard does not provide of what the spec asks for. */
    public List<String> guardWarnings() {
        return guard
                .map(settings -> guarding.warnings(() -> completed(plain()).getFirst().object(), workload, settings))
                .orElse(List.of());
    }

    /** The objects without {@link Safeguards} and guard, to compare with what an earlier version wrote. */
    public List<Rendered> plain() {
        return Renderer.desired(workload, identity, fingerprints);
    }

    public Rendering suspended() {
        Rendering suspended = of(
                Workload.of(workload.key(), workload.origin(), spec().with(spec().template().with(true, Map.of()))),
                identity,
                guard.map(GuardSettings::image).orElse(""), safeguards.modernCluster(), guarding.readsImages())
                .with(guarding.entrypoints());
        return image.map(suspended::with).orElse(suspended);
    }

    private Rendering with(GuardRendering other) {
        return new Rendering(workload, identity, names, fingerprints, program, safeguards, guard, commandless, image,
                other);
    }

    private List<Rendered> completed(List<Rendered> objects) {
        safeguards.applyTo(objects.getFirst().object(), spec());
        image.ifPresent(config -> config.applyTo(mainContainer(objects.getFirst().object())));
        return objects;
    }

    private static Container mainContainer(HasMetadata object) {
        return PodTemplates.main(PodTemplates.of(object).orElseThrow());
    }
}
