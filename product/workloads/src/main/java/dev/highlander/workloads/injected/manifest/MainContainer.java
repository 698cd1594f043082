package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the main container, whose starts get new epochs and whose probes say whether the pod serves. Charts often list a config reloader or an exporter first. */
public final class MainContainer {
    private static final String DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";
    /** A sidecar may mount the program's claim, and serve the first Service. */
    private static final Pattern SIDECAR = Pattern
            .compile("(^|-)(sidecar|sc|exporter|metrics|reload|reloader|proxy|backup|cron|logs?)(-|$)");

    private MainContainer() {}

    /**
     * The container of that name; else the one named {@code main}, or kubectl's default one; else the one that is named after the
     * workload and not like a sidecar, mounts its claim, or serves its Service.
     */
    public static Container of(ManifestObject object, PodSpec pod, Optional<String> name, List<ManifestObject> all) {
        List<Container> containers = pod.getContainers();
        if (containers.isEmpty() || PodContainers.all(pod).anyMatch(each -> each.getName() == null)) {
            throw object.error(
                    ManifestObject.field(object.template()) + ".spec.containers: expected containers with names");
        }
        if (name.isPresent()) {
            return named(containers, name.get()).orElseThrow(() -> object.error("it has no container `" + name.get()
                    + "`, only " + names(containers) + "; name one of them in the annotation " + Annotations.PREFIX
                    + "container"));
        }
        Optional<Container> declared = named(containers, "main").or(() -> named(containers,
                object.texts(object.template() + "/metadata/annotations").getOrDefault(DEFAULT_CONTAINER, "")));
        if (declared.isPresent() || containers.size() == 1) {
            return declared.orElseGet(containers::getFirst);
        }
        Set<String> passive = new Annotations(object).passive();
        List<Container> likely = narrow(containers, container -> !passive.contains(container.getName()));
        likely = narrow(likely, container -> isNamedAfter(object, container.getName()));
        likely = narrow(likely, container -> !SIDECAR.matcher(container.getName()).find());
        likely = narrow(likely, container -> mountsClaim(object, pod, container));
        return narrow(likely, container -> servesFirstPort(object, container, all)).getFirst();
    }

    private static List<Container> narrow(List<Container> containers, Predicate<Container> hint) {
        List<Container> matching = containers.stream().filter(hint).toList();
        return matching.isEmpty() ? containers : matching;
    }

    private static boolean isNamedAfter(ManifestObject object, String container) {
        return ("-" + object.name()).endsWith("-" + container)
                || container.equals(object.podLabels().get("app.kubernetes.io/name"))
                || container.equals(object.podLabels().get("app"));
    }

    private static boolean mountsClaim(ManifestObject object, PodSpec pod, Container container) {
        return container.getVolumeMounts().stream().filter(mount -> !Boolean.TRUE.equals(mount.getReadOnly()))
                .map(mount -> String.valueOf(mount.getName()))
                .anyMatch(name -> object.tree().at("/spec/volumeClaimTemplates").findValuesAsText("name").contains(name)
                        || pod.getVolumes().stream().anyMatch(
                                volume -> name.equals(volume.getName()) && volume.getPersistentVolumeClaim() != null));
    }

    /** Of the Service with the shortest name: the others are for metrics, peers and the like. */
    private static boolean servesFirstPort(ManifestObject object, Container container, List<ManifestObject> all) {
        return HolderServices.of(object, all).stream()
                .sorted(Comparator.comparingInt(service -> service.name().length())).limit(1)
                .map(service -> service.tree().at("/spec/ports/0"))
                .map(port -> port.path(port.hasNonNull("targetPort") ? "targetPort" : "port")).map(JsonNode::asText)
                .anyMatch(target -> container.getPorts().stream().anyMatch(port -> target.equals(port.getName())
                        || target.equals(String.valueOf(port.getContainerPort()))));
    }

    private static Optional<Container> named(List<Container> containers, String name) {
        return containers.stream().filter(container -> name.equals(container.getName())).findFirst();
    }

    private static String names(List<Container> containers) {
        return containers.stream().map(Container::getName).collect(Collectors.joining(", "));
    }
}
