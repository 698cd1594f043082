package dev.highlander.workloads.guard.pod;

import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.PodTemplates;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the registries have said about the images of sidecars and init containers without a command.
 *
 * @param configs by image
 * @param failures by image, why it could not be read; only from a leader before 0.11.0, which left such a container unguarded
 */
public record SidecarEntrypoints(Map<String, ImageConfig> configs, Map<String, String> failures) {
    /** Nothing was read. */
    public static final SidecarEntrypoints NONE = new SidecarEntrypoints(Map.of(), Map.of());

    public SidecarEntrypoints {
        configs = Map.copyOf(configs);
        failures = Map.copyOf(failures);
    }

    /** The same with another configuration for an image, if that is among them. */
    public SidecarEntrypoints with(String image, ImageConfig config) {
        Map<String, ImageConfig> next = new HashMap<>(configs);
        next.replace(image, config);
        return new SidecarEntrypoints(next, failures);
    }

    /** The containers of a pod that is not guarded yet, other than the main one, that need an entry point to be guarded. */
    public static List<Container> neededBy(PodTemplateSpec pod, Collection<String> passive) {
        String main = PodTemplates.main(pod).getName();
        return PodContainers.all(pod.getSpec())
                .filter(container -> container.getCommand().isEmpty() && container.getImage() != null
                        && !container.getName().equals(main) && !passive.contains(container.getName()))
                .toList();
    }

    /** Gives those containers their commands, where they are known. Returns why an image could not be read. */
    public List<String> applyTo(PodTemplateSpec pod, Collection<String> passive) {
        List<String> warnings = new ArrayList<>();
        for (Container container : neededBy(pod, passive)) {
            String image = container.getImage();
            ImageConfig config = configs.get(image);
            if (config != null && config.hasProgram(container)) {
                config.applyToSidecar(container);
            } else if (failures.containsKey(image)) {
                warnings.add("the entry point of " + image + " could not be read for container " + container.getName()
                        + ": " + failures.get(image) + "; `highlander restart` tries again");
            }
        }
        return warnings;
    }
}
