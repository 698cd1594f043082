package dev.highlander.app.connect;

import dev.highlander.app.cli.UserError;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the pods of a tenant's controllers, as the Helm chart and the manifests label them, and reads how their console is set up. */
public final class ControllerPods {
    /** The label of a controller's pod that names its tenant. */
    public static final String TENANT_LABEL = "highlander.plexobject.io/controls";
    /** The Raft manifests have only this one. */
    private static final String NAME_LABEL = "app.kubernetes.io/name";
    private static final int FORBIDDEN = 403;
    private static final int DEFAULT_PORT = 8080;

    private ControllerPods() {}

    /**
     * A key of a Secret in the pod's namespace.
     *
     * @param secret its name
     */
    public record SecretKey(String secret, String key) {}

    /**
     * The running pods of one tenant's controllers, the ready ones first. Of several sets of controllers, it takes the
     * only one whose tenant is among {@code likelyTenants}.
     *
     * @param namespace where to look; if absent everywhere, or in the context's namespace if that is forbidden
     * @throws UserError if there are none, or those of several tenants or namespaces
     */
    public static List<Pod> find(KubernetesClient client, Optional<String> namespace, Optional<String> tenant,
            Supplier<Set<String>> likelyTenants) {
        Optional<String> searched = namespace;
        List<Pod> all;
        try {
            all = list(client, searched);
        } catch (KubernetesClientException e) {
            if (e.getCode() != FORBIDDEN || namespace.isPresent()) {
                throw e;
            }
            searched = Optional.of(Objects.requireNonNullElse(client.getNamespace(), "default"));
            all = list(client, searched);
        }
        Map<String, List<Pod>> groups = all.stream().filter(pod -> tenant.map(tenant(pod)::equals).orElse(true))
                .collect(Collectors.groupingBy(ControllerPods::options, TreeMap::new, Collectors.toList()));
        if (groups.size() > 1) {
            String choices = String.join(", or ", groups.keySet());
            Set<String> likely = likelyTenants.get();
            groups.values().removeIf(group -> !likely.contains(tenant(group.getFirst())));
            if (groups.size() != 1) {
                throw new UserError("the cluster has several sets of controllers; choose one: " + choices);
            }
        }
        if (groups.isEmpty()) {
            throw new UserError("no controller pod" + tenant.map(name -> " of tenant " + name).orElse("") + " in "
                    + searched.map(name -> "namespace " + name + " of ").orElse("") + "the cluster at "
                    + client.getMasterUrl() + (all.isEmpty()
                            ? "; check --context and --controller-namespace, or for a controller outside the cluster use --url or --port"
                            : "; try " + all.stream().map(ControllerPods::options).distinct().sorted()
                                    .collect(Collectors.joining(", or "))));
        }
        List<Pod> pods = groups.values().iterator().next();
        List<Pod> running = pods.stream().map(PodFacts::new).filter(pod -> pod.phase().equals("Running"))
                .sorted(Comparator.comparing((PodFacts pod) -> pod.ending() || !pod.ready())).map(PodFacts::pod)
                .toList();
        if (running.isEmpty()) {
            throw new UserError("no controller pod is running; see why with: kubectl describe pod -n "
                    + pods.getFirst().getMetadata().getNamespace() + " " + pods.getFirst().getMetadata().getName());
        }
        return running;
    }

    /** The port of a pod's console. */
    public static int port(Pod pod) {
        return container(pod).getPorts().stream().filter(port -> "console".equals(port.getName()))
                .map(ContainerPort::getContainerPort).findFirst().orElse(DEFAULT_PORT);
    }

    /** The value that a pod's spec gives an environment variable of the controller. */
    public static Optional<String> variable(Pod pod, String name) {
        return container(pod).getEnv().stream().filter(variable -> name.equals(variable.getName())).findFirst()
                .map(EnvVar::getValue).filter(value -> !value.isEmpty());
    }

    /** Where a file of the controller's container comes from, if from a Secret. */
    public static Optional<SecretKey> source(Pod pod, String file) {
        int slash = file.lastIndexOf('/');
        String name = file.substring(slash + 1);
        return container(pod).getVolumeMounts().stream()
                .filter(mount -> mount.getMountPath().equals(file.substring(0, Math.max(0, slash))))
                .flatMap(mount -> pod.getSpec().getVolumes().stream()
                        .filter(volume -> volume.getName().equals(mount.getName())))
                .flatMap(volume -> Stream.ofNullable(volume.getSecret())).findFirst()
                .map(secret -> new SecretKey(secret.getSecretName(), secret.getItems().stream()
                        .filter(item -> name.equals(item.getPath())).map(item -> item.getKey()).findFirst()
                        .orElse(name)));
    }

    /** The pods of all tenants' controllers, in one namespace or in all. */
    public static List<Pod> list(KubernetesClient client, Optional<String> namespace) {
        var pods = namespace.isPresent() ? client.pods().inNamespace(namespace.get()) : client.pods().inAnyNamespace();
        return Stream.concat(pods.withLabel(TENANT_LABEL).list().getItems().stream(),
                pods.withLabel(NAME_LABEL, "highlander").withoutLabel(TENANT_LABEL).list().getItems().stream()
                        .filter(pod -> container(pod).getName().equals("controller")))
                .toList();
    }

    private static String options(Pod pod) {
        return "--controller-namespace " + pod.getMetadata().getNamespace() + " --tenant " + tenant(pod);
    }

    /** The tenant of a controller's pod. */
    public static String tenant(Pod pod) {
        return Optional.ofNullable(pod.getMetadata().getLabels().get(TENANT_LABEL))
                .or(() -> variable(pod, "HIGHLANDER_TENANT")).orElse("default");
    }

    /** The controller's container. */
    public static Container container(Pod pod) {
        List<Container> all = pod.getSpec().getContainers();
        return all.stream().filter(container -> container.getName().equals("controller")).findFirst()
                .orElseGet(all::getFirst);
    }
}
