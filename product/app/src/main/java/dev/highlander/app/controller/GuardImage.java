package dev.highlander.app.controller;

import dev.highlander.app.cli.Configuration;
import dev.highlander.app.connect.registry.Proxies;
import dev.highlander.app.connect.registry.Registries;
import dev.highlander.app.connect.registry.RegistrySettings;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.RegistryConfig;
import dev.highlander.workloads.base.api.WorkloadSettings;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the image that supplies guarded pods with their agent: the configured one, else that of the controller's own pod, else that of its release. */
final class GuardImage {
    private static final Logger LOG = LoggerFactory.getLogger(GuardImage.class);
    private static final Path IN_OUR_IMAGE = Path.of("/usr/local/bin/highlander-guard");

    private GuardImage() {}

    static String of(HighlanderConfig config, KubernetesClient client) {
        return config.cluster().guardImage().or(() -> ownImage(client))
                .orElse(System.getProperty("highlander.release.image", WorkloadSettings.DEFAULT_GUARD_IMAGE));
    }

    /** The settings for guards. An installation knows the architectures of its own image, but not of a configured one. */
    static GuardConfig withArchitecture(HighlanderConfig config) {
        GuardConfig guard = config.guard();
        String released = System.getProperty("highlander.release.architectures");
        if (!guard.architectures().isEmpty() || config.cluster().guardImage().isPresent() || released == null) {
            return guard;
        }
        return new GuardConfig(guard.byDefault(), guard.fencingDrivers(), List.of(released.split(",", -1)),
                guard.registries(), guard.moveVolumes());
    }

    /** The registries from which entry points are read. */
    static Registries registries(RegistryConfig config) {
        return new Registries(
                new RegistrySettings(Optional.of(Set.copyOf(config.allowed())), config.authFile().stream().toList(),
                        config.caFile().stream().toList(), Optional.empty(),
                        RegistrySettings.mirrors("guard.registryMirrors", config.mirrors()),
                        Set.copyOf(config.plainHttp()), new Proxies(System.getenv())),
                new Registries.Remedies(
                        "check the chart's guard.registrySecret, or the controller's guard.registryAuthFile",
                        "check the chart's guard.registryCASecret, the controller's guard.registryCAFile, or guard.plainHttpRegistries",
                        "select a kubernetes.io/arch in nodeSelector"));
    }

    /** The names of the pull secrets of the controller's own pod. OpenShift gives every pod one for its internal registry. */
    static List<String> pullSecrets(KubernetesClient client) {
        return ownPod(client).stream().flatMap(pod -> pod.getSpec().getImagePullSecrets().stream())
                .flatMap(secret -> Stream.ofNullable(secret.getName())).filter(name -> !name.contains("-dockercfg-"))
                .toList();
    }

    private static Optional<String> ownImage(KubernetesClient client) {
        return ownPod(client).stream().flatMap(pod -> pod.getSpec().getContainers().stream())
                .filter(container -> container.getName().contains("highlander")
                        || container.getName().equals("controller"))
                .map(container -> container.getImage()).findFirst();
    }

    private static Optional<Pod> ownPod(KubernetesClient client) {
        if (!Files.exists(IN_OUR_IMAGE) || client.getNamespace() == null) {
            return Optional.empty();
        }
        try {
            // Uses list, because a controller has that right in every namespace.
            return client.pods().inNamespace(client.getNamespace()).withField("metadata.name", Configuration.hostName())
                    .list().getItems().stream().findFirst();
        } catch (KubernetesClientException e) {
            LOG.warn("cannot find this pod's image for guards; set cluster.guardImage error=\"{}\"", e.getMessage());
            return Optional.empty();
        }
    }
}
