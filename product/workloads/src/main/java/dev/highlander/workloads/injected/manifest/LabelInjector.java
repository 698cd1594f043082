package dev.highlander.workloads.injected.manifest;

import dev.highlander.resources.Guard;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Guards the pods of a labelled Deployment or StatefulSet as {@link Injector} guards a template. It changes nothing of their owner. Pure. */
public final class LabelInjector {
    private final ManifestObject owner;
    private final Annotations annotations;
    private final PodSpec template;
    private final Container main;
    private final boolean pinned;

    /**
     * For the pods of one template.
     *
     * @throws ManifestException if they cannot be guarded
     */
    public LabelInjector(ManifestObject owner) {
        this(owner, true);
    }

    /** {@code keepsTags} decides for an owner without the annotation {@code pin-image}. */
    public LabelInjector(ManifestObject owner, boolean keepsTags) {
        this.owner = owner;
        this.annotations = new Annotations(owner);
        this.pinned = annotations.pinImage().orElse(!keepsTags);
        this.template = owner.podSpec();
        this.main = Injector.checkedMain(owner, template, Optional.empty(), List.of());
    }

    /** Rejects the options that need a change of the owner, further objects, or another tenant's controllers. */
    public void checkOptions(String tenant) {
        rejectIf(annotations.standbys().orElse(0) > 0, "standbys");
        rejectIf(annotations.keepOldPod().orElse(false), "keep-old-pod");
        rejectIf(annotations.prePull().orElse(false), "pre-pull");
        for (String named : List.of(annotations.tenant().orElse(tenant),
                owner.podLabels().getOrDefault(Marks.TENANT, tenant),
                owner.texts("/metadata/labels").getOrDefault(Marks.TENANT, tenant))) {
            if (!named.equals(tenant)) {
                throw owner.error("it names the tenant " + named + ", but its namespace is served by " + tenant
                        + "; remove that name, or use `highlander inject --tenant`");
            }
        }
    }

    /** A warning for each option that has no effect. */
    public List<String> ignoredOptions() {
        List<String> warnings = new ArrayList<>(annotations.withoutEffect(template, main));
        if (!annotations.enabled().orElse(true)) {
            warnings.add("the annotation " + Annotations.PREFIX + "enabled applies only to `highlander inject`; to"
                    + " leave the pods unguarded, set the label " + InjectedMarks.GUARD + " to \"false\"");
        }
        return warnings;
    }

    /** The template's containers whose entry point only their image knows. */
    public List<Container> commandless() {
        return PodContainers.all(template).filter(container -> container.getCommand().isEmpty()
                && !passive().contains(container.getName())
                && !(isMain(container) && annotations.entrypoint().isPresent())).toList();
    }

    /** The images of the {@link #commandless} containers. */
    public Set<String> imagesToRead() {
        Set<String> images = new TreeSet<>();
        for (Container container : commandless()) {
            if (container.getImage() == null) {
                throw owner.error("container " + container.getName() + " has no image");
            }
            images.add(container.getImage());
        }
        return images;
    }

    /** Whether the pods run an image of the template by a stored digest. */
    public boolean pins(String image) {
        return pinned && !image.contains("@") && imagesToRead().contains(image)
                && !ImagePins.isNeverPulled(template, image);
    }

    /** Whether the user has confirmed that a command which another webhook puts before the gate ends with {@code exec}. */
    public boolean allowsWrapper() {
        return annotations.allowsWrapper();
    }

    /** The error for one of the {@link #commandless} containers, with the ways to do without its registry. */
    public ManifestException unknownEntrypoint(Container container, String why) {
        return owner.error("container " + container.getName() + " has no command, and the entry point of image `"
                + container.getImage() + "` is not known: " + why + ". Or set its command, or the annotation "
                + Annotations.PREFIX
                + (isMain(container) ? "entrypoint" : "passive if it may run twice"));
    }

    public GuardSettings settings(String agentImage) {
        Duration lease = annotations.leaseDuration().orElse(Guard.DEFAULT.leaseDuration());
        return new GuardSettings(owner.guardName(), lease, owner.is(ManifestObject.STATEFUL_SET), false, "", agentImage,
                Optional.empty(), annotations.outageTolerance(lease, Optional.empty()));
    }

    /**
     * Guards a pod of the template in place. Containers that other webhooks have added stay as they are, as they do under {@code inject}.
     *
     * @param images by their names in the template
     * @param siblings other Deployments whose pods the owner's selector matches too
     * @return warnings for the user
     */
    public List<String> guard(Pod pod, String agentImage, List<String> architectures, Map<String, ImageConfig> images,
            List<ManifestObject> siblings) {
        PodSpec spec = pod.getSpec();
        ImagePins pins = new ImagePins(spec);
        completeCommands(spec, images);
        pins.unify();
        List<Container> containers = spec.getContainers();
        List<Container> init = spec.getInitContainers();
        spec.setContainers(containers.stream().filter(this::isOfTemplate).toList());
        spec.setInitContainers(init.stream().filter(this::isOfTemplate).toList());
        List<String> warnings = GuardTemplate.applyTo(new PodTemplateSpec(pod.getMetadata(), spec),
                counterpart(spec, main),
                settings(agentImage), new GuardShape(0, false, List.of()), passive(), Map.of(), Optional.empty());
        spec.setContainers(containers);
        spec.setInitContainers(withAdded(spec.getInitContainers(), init));

        GuardedPod.requireArchitecture(spec, architectures);
        Placement.avoidLostNodes(spec);
        if (owner.is(ManifestObject.DEPLOYMENT)) {
            // Recreate does not wait for a pod that is evicted. A StatefulSet's pod waits for its name.
            Placement.excludeUnguarded(owner, spec, siblings);
            pod.getMetadata().getLabels().putAll(Placement.awaitPredecessor(owner, spec));
        }
        pod.getMetadata().getLabels().put(InjectedMarks.INJECTED, "true");
        PodTemplates.annotate(pod.getMetadata(), Marks.MAIN_CONTAINER, main.getName());
        return warnings;
    }

    private void completeCommands(PodSpec pod, Map<String, ImageConfig> images) {
        if (counterpart(pod, main).getCommand().isEmpty()) {
            annotations.entrypoint().ifPresent(counterpart(pod, main)::setCommand);
        }
        for (Container declared : commandless()) {
            Container container = counterpart(pod, declared);
            if (!container.getCommand().isEmpty()) {
                continue; // another webhook has set it
            }
            ImageConfig config = images.get(declared.getImage());
            if (config == null || !config.hasProgram(container)) {
                throw unknownEntrypoint(declared, config == null ? "it has not been read yet" : "the image has none");
            }
            String image = container.getImage();
            config.applyToSidecar(container);
            if (!pinned) {
                container.setImage(image);
            }
        }
    }

    /** Puts the init containers of other webhooks back. Those that came first still do, as one may be a mesh's proxy that the agent needs. */
    private List<Container> withAdded(List<Container> guarded, List<Container> original) {
        List<Container> all = new ArrayList<>(guarded);
        int next = 0;
        for (Container container : original) {
            if (!isOfTemplate(container)) {
                all.add(next, container);
            }
            next = all.indexOf(container) + 1;
        }
        return all;
    }

    private Container counterpart(PodSpec pod, Container declared) {
        return ImagePins.named(pod, declared.getName())
                .orElseThrow(() -> owner.error("its pod lacks the template's container " + declared.getName()));
    }

    private Set<String> passive() {
        Set<String> names = PodContainers
                .split(owner.texts("/spec/template/metadata/annotations").getOrDefault(PodContainers.PASSIVE, ""));
        names.addAll(annotations.passive());
        names.remove(main.getName());
        return names;
    }

    private boolean isOfTemplate(Container container) {
        return PodContainers.all(template).anyMatch(declared -> declared.getName().equals(container.getName()));
    }

    private boolean isMain(Container container) {
        return container.getName().equals(main.getName());
    }

    private void rejectIf(boolean asked, String option) {
        if (asked) {
            throw owner.error("annotation " + Annotations.PREFIX + option + " does not work with the label "
                    + InjectedMarks.GUARD + "; remove it, or use `highlander inject`");
        }
    }
}
