package dev.highlander.app.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.Setting;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The controllers that run in a cluster, with the settings that their pods and ConfigMaps show. */
public final class InstalledControllers {
    private static final String DEFAULT = "default";

    private final List<Settings> known = new ArrayList<>();
    /** The reasons why the list may be incomplete. */
    private final List<String> gaps = new ArrayList<>();

    private final boolean embedded;

    private record Settings(String tenant, String namespace, boolean allNamespaces, VolumeClassifier classifier,
            Optional<Pod> runsIn) {
        boolean serves(Pod pod) {
            String label = new MarkedObject(pod).label(Marks.TENANT);
            return label.isEmpty()
                    ? allNamespaces || namespace.equals(pod.getMetadata().getNamespace())
                    : label.equals(tenant);
        }
    }

    /**
     * Lists the controllers.
     *
     * @param given the configuration of a controller that may run elsewhere; it applies to workloads that no listed
     *     controller serves
     */
    public InstalledControllers(KubernetesClient client, Optional<HighlanderConfig> given) {
        ApiErrors.ifAllowed(() -> ControllerPods.list(client, Optional.empty())).ifPresentOrElse(
                pods -> pods.stream().filter(pod -> new PodFacts(pod).phase().equals("Running"))
                        .forEach(pod -> read(client, pod)),
                () -> gaps.add("this account may not list the pods of all namespaces"));
        embedded = known.isEmpty() && gaps.isEmpty() && given.isEmpty()
                && ApiErrors.ifAllowed(() -> isEmbedded(client)).orElse(false);
        given.ifPresent(config -> known.add(new Settings(config.tenant(), config.namespace(), config.allNamespaces(),
                VolumeClassifier.of(config.guard()), Optional.empty())));
    }

    /** The {@code namespace} setting of a tenant's controllers, if they were found and it can be read. */
    public Optional<String> namespaceOf(String tenant) {
        return known.stream().filter(settings -> settings.tenant.equals(tenant)).map(Settings::namespace).findFirst();
    }

    /** The tenants that serve a namespace's unlabelled workloads. */
    public Set<String> tenantsOf(String namespace) {
        return known.stream().filter(settings -> settings.allNamespaces || settings.namespace.equals(namespace))
                .map(Settings::tenant).collect(Collectors.toSet());
    }

    /** Whether this is the cluster of {@code highlander up}, whose controller runs in no pod and is assumed to serve everything. */
    public boolean embedded() {
        return embedded;
    }

    /** The controller that serves a guarded pod. */
    public Controller of(Pod pod) {
        if (embedded) {
            return new Controller.Present(VolumeClassifier.DEFAULT, List.of());
        }
        List<Settings> serving = known.stream().filter(settings -> settings.serves(pod)).toList();
        List<Pod> pods = serving.stream().flatMap(settings -> settings.runsIn.stream()).toList();
        return serving.stream().findFirst()
                .<Controller>map(settings -> new Controller.Present(settings.classifier, pods))
                .orElseGet(() -> gaps.isEmpty()
                        ? new Controller.Absent()
                        : new Controller.Unknown(
                                "the controller and its guard.fencingDrivers are unknown: " + gaps.getFirst()));
    }

    /** The controller that serves the pods of a Deployment, StatefulSet or CronJob. */
    public Controller of(ManifestObject object) {
        return of(new PodBuilder().withNewMetadata().withNamespace(object.namespace()).withLabels(object.podLabels())
                .endMetadata().build());
    }

    /** A controller brings its CRDs, so an embedded cluster without them has never had one. */
    private static boolean isEmbedded(KubernetesClient client) {
        ApiReader reader = new ApiReader(client);
        return reader.json("/api/v1/nodes?limit=1")
                .filter(list -> list.at("/items/0/status/nodeInfo/kubeletVersion").asText().contains("+highlander"))
                .isPresent()
                && reader.json("/apis/" + CustomResources.GROUP + "/v1").isPresent();
    }

    private void read(KubernetesClient client, Pod pod) {
        Container container = ControllerPods.container(pod);
        String name = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
        if (!container.getEnvFrom().isEmpty()
                || container.getEnv().stream().anyMatch(variable -> variable.getValueFrom() != null
                        && List.of(Setting.GUARD_FENCING_DRIVERS.variable(), Setting.GUARD_MOVE_VOLUMES.variable())
                                .contains(variable.getName()))) {
            gaps.add("pod " + name + " takes variables from another object");
            return;
        }
        file(client, pod, name).ifPresent(file -> known.add(new Settings(
                setting(pod, Setting.TENANT).orElse(file.path("tenant").asText(DEFAULT)),
                setting(pod, Setting.NAMESPACE).orElse(file.path("namespace").asText(DEFAULT)),
                setting(pod, Setting.ALL_NAMESPACES).map(Boolean::parseBoolean)
                        .orElse(file.path("allNamespaces").asBoolean()),
                new VolumeClassifier(setting(pod, Setting.GUARD_MOVE_VOLUMES).map(Boolean::parseBoolean)
                        .orElse(file.at("/guard/moveVolumes").asBoolean(true)),
                        setting(pod, Setting.GUARD_FENCING_DRIVERS).map(list -> List.copyOf(PodContainers.split(list)))
                                .orElseGet(() -> drivers(file.at("/guard/fencingDrivers")))),
                Optional.of(pod))));
    }

    /** The config file, where the Helm chart and the manifests mount it. */
    private Optional<JsonNode> file(KubernetesClient client, Pod pod, String name) {
        Path path = ConfigSources.DEFAULT_FILE;
        Container container = ControllerPods.container(pod);
        Optional<String> source = container.getVolumeMounts().stream()
                .filter(mount -> Path.of(mount.getMountPath()).equals(path.getParent()))
                .flatMap(mount -> pod.getSpec().getVolumes().stream()
                        .filter(volume -> volume.getName().equals(mount.getName())))
                .flatMap(volume -> Stream.ofNullable(volume.getConfigMap())).map(map -> map.getName()).findFirst();
        if (source.isEmpty()) {
            gaps.add("pod " + name + " does not take " + path + " from a ConfigMap");
            return Optional.empty();
        }
        String namespace = pod.getMetadata().getNamespace();
        String map = "ConfigMap " + namespace + "/" + source.get();
        Optional<String> text = ApiErrors
                .ifAllowed(() -> new ApiReader(client).get(ConfigMap.class, namespace, source.get()))
                .flatMap(found -> found).map(found -> found.getData().get(String.valueOf(path.getFileName())));
        if (text.isEmpty()) {
            gaps.add("this account cannot read " + path.getFileName() + " in " + map);
            return Optional.empty();
        }
        try {
            return Optional.of(Objects.requireNonNullElse(
                    client.getKubernetesSerialization().unmarshal(text.get(), JsonNode.class),
                    MissingNode.getInstance()));
        } catch (RuntimeException _) {
            // The parser's exceptions have no common type, and their messages quote the file, which may hold passwords.
            gaps.add(map + " holds no valid YAML");
            return Optional.empty();
        }
    }

    /** A flag overrides a variable. */
    private static Optional<String> setting(Pod pod, Setting setting) {
        List<String> words = ControllerPods.container(pod).getArgs().stream()
                .flatMap(word -> Stream.of(word.split("=", 2))).toList();
        int flag = setting.flag().isEmpty() ? -1 : words.indexOf(setting.flag());
        if (flag < 0) {
            return ControllerPods.variable(pod, setting.variable());
        }
        return Optional
                .of(words.stream().skip(flag + 1L).findFirst().filter(value -> !value.startsWith("--")).orElse("true"));
    }

    private static List<String> drivers(JsonNode value) {
        return value.isArray()
                ? value.valueStream().map(JsonNode::asText).toList()
                : List.copyOf(PodContainers.split(value.asText("")));
    }
}
