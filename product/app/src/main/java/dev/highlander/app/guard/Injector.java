package dev.highlander.app.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.UserError;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.GuardRules;
import dev.highlander.workloads.guard.GuardRights;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.guard.GuardedPod;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Adds the guard to Deployments, StatefulSets and CronJobs. All pods of one object share one lease, so replicas beyond the first are standbys. */
final class Injector {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Map<String, String> TEMPLATES = Map.of("apps/v1 Deployment", "/spec/template",
            "apps/v1 StatefulSet", "/spec/template",
            "batch/v1 CronJob", "/spec/jobTemplate/spec/template");
    private static final List<String> NODE_LOSS_TAINTS = List.of("node.kubernetes.io/unreachable",
            "node.kubernetes.io/not-ready");

    private final Options options;
    private final Consumer<String> warnings;

    /**
     * What the user has asked for.
     *
     * @param only the names of the objects to guard; all if empty
     * @param container the one to guard; else the one named {@code main}, else the first
     * @param entrypoint the image's, for a container without a command
     */
    record Options(Duration leaseDuration, String image, Set<String> only, Optional<String> container,
            List<String> entrypoint) {}

    Injector(Options options, Consumer<String> warnings) {
        this.options = options;
        this.warnings = warnings;
    }

    /** Whether an object is one that is to be guarded, or is guarded already. */
    boolean concerns(JsonNode object) {
        return TEMPLATES.containsKey(type(object))
                && (options.only.isEmpty() || options.only.contains(object.at("/metadata/name").asText()));
    }

    /**
     * Guards an object in place, unless it has a guard.
     *
     * @param all every object of the input; Services among them may be changed
     * @return the objects that give its agent its rights
     */
    List<JsonNode> inject(ObjectNode object, List<ObjectNode> all) {
        if (!concerns(object)) {
            return List.of();
        }
        String kind = object.path("kind").asText();
        String subject = kind + " " + object.at("/metadata/name").asText();
        String path = TEMPLATES.getOrDefault(type(object), "");
        PodSpec pod = podSpec(object.at(path + "/spec"), subject);
        if (GuardedPod.isGuarded(pod)) {
            return List.of();
        }
        boolean standbys = object.at("/spec/replicas").asInt(1) > 1;
        Container main = main(pod, subject);
        check(pod, main, subject + ": " + path.substring(1).replace('/', '.') + ".spec.");
        GuardSettings settings = new GuardSettings(
                GuardSettings.name(kind.toLowerCase(Locale.ROOT), object.at("/metadata/name").asText()),
                options.leaseDuration, false, standbys, "", options.image, Optional.empty());
        Map<String, String> labels = texts(object.at(path + "/metadata/labels"));
        GuardedPod.applyTo(pod, main, settings,
                kind.equals("CronJob") ? Map.of() : texts(object.at("/spec/selector/matchLabels")));
        JsonNode job = object.at("/spec/jobTemplate/spec");
        if (kind.equals("CronJob") && job.path("completions").asInt(1) == 1 && job.path("parallelism").asInt(1) == 1) {
            GuardedPod.completeOnce(pod);
        }
        tolerateBriefly(pod);
        object.withObject(path).set("spec", JSON.valueToTree(pod));
        switch (kind) {
            // A new pod that waited for the old one's lease would never become ready.
            case "Deployment" -> object.withObject("/spec").putObject("strategy").put("type", "RollingUpdate")
                    .putObject("rollingUpdate").put("maxSurge", 0).put("maxUnavailable", 1);
            case "CronJob" ->
                object.withObject("/spec/jobTemplate/spec").put("podReplacementPolicy", "TerminatingOrFailed");
            default -> {
            }
        }
        if (standbys) {
            selectHolder(object, labels, all, subject);
        }
        String namespace = object.at("/metadata/namespace").textValue();
        return GuardRights.of(settings, 1, new ObjectMetaBuilder().withNamespace(namespace).build()).stream()
                .<JsonNode>map(JSON::valueToTree).toList();
    }

    private Container main(PodSpec pod, String subject) {
        List<Container> containers = pod.getContainers();
        return containers.stream().filter(container -> options.container.orElse("main").equals(container.getName()))
                .findFirst()
                .or(() -> containers.stream().findFirst().filter(_ -> options.container.isEmpty()))
                .orElseThrow(() -> new UserError(
                        subject + " has no container " + options.container.orElse("at all") + "; it has "
                                + containers.stream().map(Container::getName).toList()
                                + ". Name one with --container, or choose objects with --only"));
    }

    private void check(PodSpec pod, Container main, String where) {
        List<GuardRules.Obstacle> obstacles = new ArrayList<>(GuardRules.of(pod));
        if (main.getCommand().isEmpty() && options.entrypoint.isEmpty()) {
            obstacles.add(new GuardRules.Obstacle("containers[" + pod.getContainers().indexOf(main) + "].command",
                    "nothing",
                    "expected a command, as the guard cannot see the image's entry point; set it, or pass --entrypoint once for each of its words"));
        }
        if (!obstacles.isEmpty()) {
            throw new UserError(obstacles.stream()
                    .map(found -> where + found.field() + ": found `" + found.found() + "`, " + found.expected())
                    .collect(Collectors.joining("\n")));
        }
        if (main.getCommand().isEmpty()) {
            main.setCommand(options.entrypoint);
        }
    }

    /** Without a controller, only the taint removes a pod from a lost node; the usual five minutes protect nothing here. */
    private void tolerateBriefly(PodSpec pod) {
        List<Toleration> tolerations = new ArrayList<>(pod.getTolerations());
        NODE_LOSS_TAINTS.stream()
                .filter(taint -> pod.getTolerations().stream()
                        .noneMatch(own -> own.getKey() == null || own.getKey().equals(taint)))
                .forEach(taint -> tolerations
                        .add(new Toleration("NoExecute", taint, "Exists", options.leaseDuration.toSeconds(), null)));
        pod.setTolerations(tolerations);
    }

    private void selectHolder(JsonNode object, Map<String, String> podLabels, List<ObjectNode> all, String subject) {
        List<ObjectNode> services = all.stream()
                .filter(other -> type(other).equals("v1 Service")
                        && other.at("/metadata/namespace").equals(object.at("/metadata/namespace")))
                .filter(service -> selects(service, podLabels)).toList();
        for (ObjectNode service : services) {
            Optional<ObjectNode> shared = all.stream()
                    .filter(other -> !other.equals(object) && TEMPLATES.containsKey(type(other))
                            && selects(service, texts(other.at(TEMPLATES.get(type(other)) + "/metadata/labels"))))
                    .findFirst();
            shared.ifPresent(other -> warnings.accept("Service " + service.at("/metadata/name").asText()
                    + " now selects only the holder of " + subject + ", no longer the pods of "
                    + other.at("/metadata/name").asText()));
            service.withObject("/spec/selector").put(PodLayout.ROLE_LABEL, PodLayout.HOLDER);
        }
        if (services.isEmpty()) {
            warnings.accept(subject + " has standbys, which count as ready: a Service for it must also select "
                    + PodLayout.ROLE_LABEL + "=" + PodLayout.HOLDER);
        }
    }

    private static boolean selects(JsonNode service, Map<String, String> labels) {
        Map<String, String> selector = texts(service.at("/spec/selector"));
        selector.remove(PodLayout.ROLE_LABEL);
        return !selector.isEmpty() && labels.entrySet().containsAll(selector.entrySet());
    }

    private static PodSpec podSpec(JsonNode spec, String subject) {
        try {
            return spec.isObject() ? JSON.convertValue(spec, PodSpec.class) : new PodSpec();
        } catch (IllegalArgumentException e) {
            throw new UserError(subject + ": its pod spec is invalid: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private static Map<String, String> texts(JsonNode mapping) {
        Map<String, String> texts = new TreeMap<>();
        mapping.properties().forEach(entry -> texts.put(entry.getKey(), entry.getValue().asText()));
        return texts;
    }

    private static String type(JsonNode object) {
        return object.path("apiVersion").asText() + " " + object.path("kind").asText();
    }
}
