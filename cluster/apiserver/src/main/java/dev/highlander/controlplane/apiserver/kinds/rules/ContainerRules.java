package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Validates a pod's containers, reporting errors in the same order as Kubernetes. */
final class ContainerRules {
    static final List<String> PROTOCOLS = List.of("SCTP", "TCP", "UDP");

    private static final List<String> PULL_POLICIES = List.of("Always", "IfNotPresent", "Never");
    private static final List<String> MESSAGE_POLICIES = List.of("FallbackToLogsOnError", "File");
    private static final List<String> PROPAGATIONS = List.of("Bidirectional", "HostToContainer", "None");
    private static final List<String> NOT_FOR_INIT = List.of("lifecycle", "livenessProbe", "readinessProbe",
            "startupProbe");
    private static final List<String> NOT_FOR_DEBUG = List.of("ports", "livenessProbe", "readinessProbe",
            "startupProbe",
            "lifecycle", "restartPolicy", "resizePolicy");

    private static final List<String> LISTS = List.of("initContainers", "containers", "ephemeralContainers");

    private ContainerRules() {}

    /** Validates the regular containers. There must be at least one, and names must be unique. */
    static void containers(ArrayNode containers, List<String> volumes, FieldPath path, Problems problems) {
        if (containers.isEmpty()) {
            problems.required(path, "");
            return;
        }
        List<String> names = new ArrayList<>(containers.size());
        for (int i = 0; i < containers.size(); i++) {
            JsonNode container = containers.get(i);
            FieldPath here = path.index(i);
            common(container, volumes, here, problems);
            unique(names, Tree.text(container, "name"), here, problems);
            ProbeRules.all(container, here, problems);
        }
        hostPorts(containers, 0, containers.size(), path, problems);
    }

    /**
     * Validates init containers. Their names must be unique within the pod, and only sidecars may have probes and
     * hooks.
     */
    static void initContainers(ArrayNode containers, ArrayNode regular, List<String> volumes, FieldPath path,
            Problems problems) {
        List<String> names = containers.isEmpty() ? List.of() : names(regular);
        for (int i = 0; i < containers.size(); i++) {
            JsonNode container = containers.get(i);
            FieldPath here = path.index(i);
            common(container, volumes, here, problems);
            boolean sidecar = Tree.text(container, "restartPolicy").equals("Always");
            unique(names, Tree.text(container, "name"), here, problems);
            hostPorts(containers, i, i + 1, path, problems);
            if (sidecar) {
                ProbeRules.all(container, here, problems);
                continue;
            }
            for (String field : NOT_FOR_INIT) {
                if (Tree.has(container, field)) {
                    problems.forbidden(here.field(field),
                            "may not be set for init containers without restartPolicy=Always");
                }
            }
        }
    }

    static void ephemeralContainers(ObjectNode spec, List<String> volumes, FieldPath path, Problems problems) {
        ArrayNode containers = Tree.list(spec, "ephemeralContainers");
        List<String> names = new ArrayList<>();
        if (!containers.isEmpty()) {
            names.addAll(names(Tree.list(spec, "containers")));
            names.addAll(names(Tree.list(spec, "initContainers")));
        }
        for (int i = 0; i < containers.size(); i++) {
            JsonNode container = containers.get(i);
            FieldPath here = path.index(i);
            common(container, volumes, here, problems);
            unique(names, Tree.text(container, "name"), here, problems);
            if (!Tree.view(container, "resources").isEmpty()) {
                problems.forbidden(here.field("resources"), "cannot be set for an Ephemeral Container");
            }
            Check.each(container, "volumeMounts", here, (mount, at) -> List.of("subPath", "subPathExpr")
                    .forEach(field -> Check.absent(mount, field, at, problems,
                            "cannot be set for an Ephemeral Container")));
            String target = Tree.text(container, "targetContainerName");
            if (!target.isEmpty() && all(spec).noneMatch(other -> Tree.text(other, "name").equals(target))) {
                problems.notFound(here.field("targetContainerName"), container.path("targetContainerName"));
            }
            for (String field : NOT_FOR_DEBUG) {
                if (Tree.has(container, field)) {
                    problems.forbidden(here.field(field), "cannot be set for an Ephemeral Container");
                }
            }
        }
    }

    /** Returns the init, regular and ephemeral containers. */
    static Stream<JsonNode> all(JsonNode spec) {
        return LISTS.stream().flatMap(list -> Tree.list(spec, list).valueStream());
    }

    /** Calls {@code check} with each init, regular and ephemeral container and its path. */
    static void each(JsonNode spec, FieldPath path, BiConsumer<JsonNode, FieldPath> check) {
        LISTS.forEach(list -> Check.each(spec, list, path, check));
    }

    /** Validates the container fields that depend on the rest of the pod: devices, resizing, /proc and sleep hooks. */
    static void inPod(ObjectNode spec, List<String> volumes, FieldPath path, Problems problems) {
        long grace = Tree.number(spec, "terminationGracePeriodSeconds");
        each(spec, path, (container, here) -> {
            PodLevelResources.checkClaimsOf(container, spec, here, problems);
            SecurityRules.userNamespace(container, spec, here, problems);
            resizePolicy(container, spec, here, problems);
            Check.each(container, "volumeDevices", here,
                    (device, at) -> device(device, container, spec, volumes, at, problems));
            Tree.view(container, "lifecycle").forEachEntry((hook, handler) -> {
                JsonNode seconds = handler.path("sleep").path("seconds");
                if (seconds.isNumber() && handler.size() == 1
                        && (seconds.longValue() < 0 || seconds.longValue() > grace)) {
                    problems.invalid(here.field("lifecycle").field(hook).field("sleep"), seconds,
                            "must be non-negative and less than terminationGracePeriodSeconds (" + grace + ")");
                }
            });
        });
    }

    private static void resizePolicy(JsonNode container, ObjectNode spec, FieldPath path, Problems problems) {
        List<String> resources = new ArrayList<>(0);
        Check.each(container, "resizePolicy", path, (policy, at) -> {
            if (resources.contains(Tree.text(policy, "resourceName"))) {
                problems.duplicate(at, policy.path("resourceName"));
            }
            resources.add(Tree.text(policy, "resourceName"));
            Check.oneOf(policy, "resourceName", at, problems, List.of("cpu", "memory"));
            Check.oneOf(policy, "restartPolicy", at, problems,
                    Tree.text(spec, "restartPolicy").equals("Never")
                            ? List.of("NotRequired")
                            : List.of("NotRequired", "RestartContainer"));
        });
    }

    private static void device(JsonNode device, JsonNode container, ObjectNode spec, List<String> volumes,
            FieldPath path,
            Problems problems) {
        String name = Tree.text(device, "name");
        Check.required(device, "name", path, problems);
        if (!volumes.contains(name)) {
            problems.notFound(path.field("name"), device.path("name"));
        } else {
            Check.invalidIf(
                    Tree.list(spec, "volumes").valueStream().anyMatch(volume -> Tree.text(volume, "name").equals(name)
                            && !volume.has("persistentVolumeClaim") && !volume.has("ephemeral")),
                    device, "name", path, problems,
                    "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode");
        }
        Check.required(device, "devicePath", path, problems);
        VolumeRules.noBacksteps(Tree.text(device, "devicePath"), path.field("devicePath"), problems);
        for (String field : List.of("name", "devicePath")) {
            JsonNode own = device.path(field);
            Check.invalidIf(
                    Tree.list(container, "volumeDevices").valueStream().takeWhile(other -> !isSame(other, device))
                            .anyMatch(other -> other.path(field).equals(own)),
                    device, field, path, problems, "must be unique");
            Check.invalidIf(uses(container, "volumeMounts", field.equals("name") ? field : "mountPath", own), device,
                    field,
                    path, problems, "must not already exist in volumeMounts");
        }
    }

    // Equal items at different places of a list must be told apart.
    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(JsonNode one, JsonNode other) {
        return one == other;
    }

    private static boolean uses(JsonNode container, String list, String field, JsonNode value) {
        return Tree.list(container, list).valueStream().anyMatch(item -> item.path(field).equals(value));
    }

    private static void recursiveReadOnly(JsonNode mount, FieldPath path, Problems problems) {
        if (Tree.has(mount, "recursiveReadOnly")
                && Check.oneOfIfGiven(mount, "recursiveReadOnly", path, problems,
                        List.of("Disabled", "Enabled", "IfPossible"))
                && !Tree.text(mount, "recursiveReadOnly").equals("Disabled")
                && (!Tree.flag(mount, "readOnly") || !mount.path("mountPropagation").asText("None").equals("None"))) {
            problems.forbidden(path.field("recursiveReadOnly"),
                    "may only be specified when readOnly is true and mountPropagation is None or not specified");
        }
    }

    /** Rejects duplicate host ports. */
    private static void hostPorts(ArrayNode containers, int from, int to, FieldPath path, Problems problems) {
        List<String> taken = List.of();
        for (int i = from; i < to; i++) {
            ArrayNode ports = Tree.list(containers.get(i), "ports");
            for (int p = 0; p < ports.size(); p++) {
                JsonNode port = ports.get(p);
                long number = Tree.number(port, "hostPort");
                if (number == 0) {
                    continue;
                }
                String key = Tree.text(port, "protocol") + "/" + Tree.text(port, "hostIP") + "/" + number;
                taken = taken.isEmpty() ? new ArrayList<>() : taken;
                if (taken.contains(key)) {
                    problems.duplicate(path.index(i - from).field("ports").index(p).field("hostPort"),
                            JsonNodeFactory.instance.textNode(key));
                }
                taken.add(key);
            }
        }
    }

    private static void common(JsonNode container, List<String> volumes, FieldPath path, Problems problems) {
        Check.format(container, "name", path, problems, NameFormats::dnsLabel);
        Check.required(container, "image", path, problems);
        Check.oneOf(container, "terminationMessagePolicy", path, problems, MESSAGE_POLICIES);
        ports(Tree.list(container, "ports"), path.field("ports"), problems);
        EnvironmentRules.variables(Tree.list(container, "env"), path.field("env"), problems);
        EnvironmentRules.sources(Tree.list(container, "envFrom"), path.field("envFrom"), problems);
        mounts(container, volumes, path.field("volumeMounts"), problems);
        Check.oneOf(container, "imagePullPolicy", path, problems, PULL_POLICIES);
        if (container.get("resources") instanceof ObjectNode resources) {
            ResourceRules.requirements(resources, path.field("resources"), problems);
        }
        if (container.get("securityContext") instanceof ObjectNode context) {
            SecurityRules.container(context, path.field("securityContext"), problems);
        }
    }

    private static void ports(ArrayNode ports, FieldPath path, Problems problems) {
        List<String> names = List.of();
        for (int i = 0; i < ports.size(); i++) {
            JsonNode port = ports.get(i);
            FieldPath here = path.index(i);
            String name = Tree.text(port, "name");
            if (!name.isEmpty() && Check.format(name, here.field("name"), problems, NameFormats::portName)) {
                names = names.isEmpty() ? new ArrayList<>() : names;
                unique(names, name, here, problems);
            }
            if (Tree.number(port, "containerPort") == 0) {
                problems.required(here.field("containerPort"), "");
            } else {
                Check.within(port, "containerPort", 1, 65535, here, problems);
            }
            if (Tree.number(port, "hostPort") != 0) {
                Check.within(port, "hostPort", 1, 65535, here, problems);
            }
            Check.oneOf(port, "protocol", here, problems, PROTOCOLS);
        }
    }

    private static void mounts(JsonNode container, List<String> volumes, FieldPath path, Problems problems) {
        ArrayNode mounts = Tree.list(container, "volumeMounts");
        List<String> points = new ArrayList<>(mounts.size());
        for (int i = 0; i < mounts.size(); i++) {
            JsonNode mount = mounts.get(i);
            FieldPath here = path.index(i);
            String name = Tree.text(mount, "name");
            Check.required(mount, "name", here, problems);
            if (!Tree.contains(volumes, name)) {
                problems.notFound(here.field("name"), JsonNodeFactory.instance.textNode(name));
            }
            Check.required(mount, "mountPath", here, problems);
            String point = Tree.text(mount, "mountPath");
            if (Tree.contains(points, point)) {
                problems.invalid(here.field("mountPath"), point, "must be unique");
            }
            points.add(point);
            subPaths(mount, here, path, problems);
            if (Tree.has(container, "volumeDevices")) {
                Check.invalidIf(uses(container, "volumeDevices", "name", mount.path("name")), mount, "name", here,
                        problems,
                        "must not already exist in volumeDevices");
                Check.invalidIf(uses(container, "volumeDevices", "devicePath", mount.path("mountPath")), mount,
                        "mountPath",
                        here, problems, "must not already exist as a path in volumeDevices");
            }
            recursiveReadOnly(mount, path, problems);
            Check.oneOfIfGiven(mount, "mountPropagation", here, problems, PROPAGATIONS);
            if (Tree.text(mount, "mountPropagation").equals("Bidirectional")
                    && !Tree.flag(Tree.view(container, "securityContext"), "privileged")) {
                problems.forbidden(path.field("mountPropagation"),
                        "Bidirectional mount propagation is available only to privileged containers");
            }
        }
    }

    private static void subPaths(JsonNode mount, FieldPath here, FieldPath list, Problems problems) {
        String sub = Tree.text(mount, "subPath");
        String expression = Tree.text(mount, "subPathExpr");
        if (!sub.isEmpty()) {
            VolumeRules.descending(sub, list.field("subPath"), problems);
        }
        if (!expression.isEmpty()) {
            if (!sub.isEmpty()) {
                problems.invalid(here.field("subPathExpr"), expression,
                        "subPathExpr and subPath are mutually exclusive");
            }
            VolumeRules.descending(expression, list.field("subPathExpr"), problems);
        }
    }

    private static void unique(List<String> names, String name, FieldPath path, Problems problems) {
        if (Tree.contains(names, name)) {
            problems.duplicate(path.field("name"), JsonNodeFactory.instance.textNode(name));
        } else if (!name.isEmpty()) {
            names.add(name);
        }
    }

    private static List<String> names(ArrayNode containers) {
        List<String> names = new ArrayList<>(containers.size());
        for (JsonNode container : containers) {
            names.add(Tree.text(container, "name"));
        }
        return names;
    }
}
