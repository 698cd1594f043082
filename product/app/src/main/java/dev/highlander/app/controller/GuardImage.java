package dev.highlander.app.controller;

import dev.highlander.app.Configuration;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.guard.GuardSettings;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the image that supplies guarded pods with their agent: the configured one, else that of the controller's own pod. */
final class GuardImage {
    private static final Logger LOG = LoggerFactory.getLogger(GuardImage.class);
    private static final Path IN_OUR_IMAGE = Path.of("/usr/local/bin/highlander-guard");

    private GuardImage() {}

    static String of(HighlanderConfig config, KubernetesClient client) {
        return config.cluster().guardImage().or(() -> ownImage(client)).orElse(GuardSettings.DEFAULT_IMAGE);
    }

    private static Optional<String> ownImage(KubernetesClient client) {
        if (!Files.exists(IN_OUR_IMAGE) || client.getNamespace() == null) {
            return Optional.empty();
        }
        try {
            // A list, because that is what a controller may do in every namespace.
            return client.pods().inNamespace(client.getNamespace()).withField("metadata.name", Configuration.hostName())
                    .list().getItems().stream()
                    .flatMap(pod -> pod.getSpec().getContainers().stream())
                    .filter(container -> container.getName().contains("highlander")
                            || container.getName().equals("controller"))
                    .map(container -> container.getImage()).findFirst();
        } catch (KubernetesClientException e) {
            LOG.warn("cannot find this pod's image for guards; set cluster.guardImage error=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }
}
