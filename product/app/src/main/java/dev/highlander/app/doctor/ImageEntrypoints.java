package dev.highlander.app.doctor;

import dev.highlander.app.connect.registry.Registries;
import dev.highlander.app.connect.registry.UserRegistries;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds out what the containers without a command start, so that an init in an image is warned of. Reads each image once. Not thread-safe. */
final class ImageEntrypoints {
    private final Optional<ImageConfig.Source> registries;
    private final Map<String, Optional<ImageConfig>> configs = new HashMap<>();
    private final Set<String> errors = new TreeSet<>();

    /** Without registries, it only notes that entry points were left unchecked. */
    ImageEntrypoints(Optional<ImageConfig.Source> registries) {
        this.registries = registries;
    }

    static ImageConfig.Source registries(Map<String, String> environment) {
        return new Registries(UserRegistries.settings(environment, List.of(), Map.of(), Set.of()),
                new Registries.Remedies("run `docker login`", "put its CA into /etc/docker/certs.d",
                        "check it with `highlander inject --platform`"));
    }

    /** A copy of a pod in which each container has a command, if its image could be read. */
    PodSpec complete(PodSpec original) {
        PodSpec pod = new PodSpecBuilder(original).build();
        Optional<String> architecture = ImageConfig.architecture(pod);
        for (Container container : PodContainers.all(pod).toList()) {
            String image = container.getImage();
            if (container.getCommand().isEmpty() && image != null) {
                configs.computeIfAbsent(image + " " + architecture.orElse(""), _ -> read(image, architecture))
                        .ifPresent(config -> config.applyToSidecar(container));
            }
        }
        return pod;
    }

    /** What has not been read so far, and why. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    private Optional<ImageConfig> read(String image, Optional<String> architecture) {
        if (registries.isEmpty()) {
            errors.add("whether an image's entry point is an init that needs PID 1; pass --read-images");
            return Optional.empty();
        }
        try {
            return Optional.of(registries.get().read(image, architecture));
        } catch (IOException e) {
            errors.add("cannot read image " + image + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}
