package dev.highlander.app.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.UserError;
import dev.highlander.app.operate.Table;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.resources.GuardRules;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.internal.inject.MainContainer;
import dev.highlander.workloads.internal.inject.ManifestException;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.inject.Selection;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The unguarded one-replica Deployments and StatefulSets of a cluster: what a node loss does to each, and whether it can be guarded. */
record Singletons(List<ManifestObject> objects) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long DEFAULT_TOLERATION_SECONDS = 300;

    /** Lists what the verdicts rest on. Only the workloads are essential; {@code warnings} is told of what else cannot be listed. */
    static Singletons read(KubernetesClient client, Optional<String> namespace, PrintWriter warnings) {
        ClientApi api = new ClientApi(client, TIMEOUT);
        String scope = namespace.map(name -> "/namespaces/" + name).orElse("");
        List<ManifestObject> objects = new ArrayList<>();
        for (String path : List.of("/apis/apps/v1" + scope + "/deployments", "/apis/apps/v1" + scope + "/statefulsets",
                "/apis/autoscaling/v2" + scope + "/horizontalpodautoscalers",
                "/api/v1" + scope + "/persistentvolumeclaims", "/api/v1/persistentvolumes")) {
            try {
                list(api, path, objects);
            } catch (IOException e) {
                String problem = "cannot list " + path.substring(path.lastIndexOf('/') + 1) + ": " + e.getMessage();
                if (path.startsWith("/apis/apps/")) {
                    throw new UserError(problem + "; check --kubeconfig, or choose one --namespace");
                }
                warnings.println("highlander: warning: " + problem + "; the verdicts leave them out");
            }
        }
        warnings.flush();
        return new Singletons(objects);
    }

    void print(PrintWriter out) {
        List<ManifestObject> singletons = objects.stream()
                .filter(object -> List.of("Deployment", "StatefulSet").contains(object.kind()) && object.replicas() == 1
                        && !object.isGuarded() && !object.hasGuardLabel() && !object.texts("/metadata/labels").containsKey(StandbyObject.LABEL))
                .sorted(Comparator.comparing(ManifestObject::namespace).thenComparing(ManifestObject::name)).toList();
        if (singletons.isEmpty()) {
            out.println("no unguarded Deployment or StatefulSet has one replica");
            out.flush();
            return;
        }
        Table table = new Table(List.of("NAMESPACE", "KIND", "NAME", "IF ITS NODE IS LOST", "CAN BE GUARDED"));
        singletons.forEach(object -> table
                .row(List.of(object.namespace(), object.kind(), object.name(), onNodeLoss(object), verdict(object))));
        table.print(out);
    }

    private String onNodeLoss(ManifestObject object) {
        PodSpec pod = object.podSpec();
        Optional<String> pin = pin(object, pod);
        if (pin.isPresent()) {
            return "down until the node is back: " + pin.get();
        }
        Optional<Toleration> toleration = pod.getTolerations().stream().filter(Singletons::toleratesUnreachable)
                .findFirst();
        if (object.kind().equals("StatefulSet")
                || toleration.filter(own -> own.getTolerationSeconds() == null).isPresent()) {
            return "down until the node is back or deleted";
        }
        // Kubernetes takes up to 50 seconds to mark a node unreachable.
        String down = "down for about " + Spans.format(Duration
                .ofSeconds(50 + toleration.map(Toleration::getTolerationSeconds).orElse(DEFAULT_TOLERATION_SECONDS)));
        return claims(object, pod).anyMatch(claim -> claim.text("/spec/accessModes/0").startsWith("ReadWriteOnce"))
                ? down + ", and until its volume is detached"
                : down + "; runs twice if the node is only cut off";
    }

    private String verdict(ManifestObject object) {
        if (Marks.MANAGER.equals(object.texts("/metadata/labels").get(Marks.MANAGED_BY))) {
            return "yes: set `guard` in its workload";
        }
        Optional<JsonNode> owner = object.tree().at("/metadata/ownerReferences").valueStream()
                .filter(reference -> reference.path("controller").asBoolean()).findFirst();
        if (owner.isPresent()) {
            return "no: its owner, " + owner.get().path("kind").asText() + " " + owner.get().path("name").asText()
                    + ", would undo it";
        }
        PodSpec pod = object.podSpec();
        try {
            Optional<String> obstacle = GuardRules.of(pod).stream().findFirst().map(found -> "it sets " + found.field())
                    .or(() -> Selection.whyNoSingleton(object, objects));
            if (obstacle.isPresent()) {
                return "no: " + obstacle.get();
            }
            if (pin(object, pod).isPresent()) {
                return "yes, but it cannot leave its node";
            }
            return MainContainer.of(object, pod, Optional.empty(), objects).getCommand().isEmpty()
                    ? "yes, with the entry point from its registry"
                    : Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                            .anyMatch(container -> container.getCommand().isEmpty())
                                    ? "yes, with the entry points of its other containers from their registries"
                                    : "yes";
        } catch (ManifestException e) {
            return "no: " + e.getMessage();
        }
    }

    /** What ties a pod to one node. */
    private Optional<String> pin(ManifestObject object, PodSpec pod) {
        if (pod.getNodeName() != null || pod.getNodeSelector().containsKey("kubernetes.io/hostname")) {
            return Optional.of("it names its node");
        }
        return claims(object, pod).flatMap(claim -> named("PersistentVolume", "", claim.text("/spec/volumeName")))
                .filter(volume -> volume.tree().at("/spec/nodeAffinity").findValuesAsText("key")
                        .contains("kubernetes.io/hostname"))
                .findFirst().map(_ -> "its volume is local");
    }

    private Stream<ManifestObject> claims(ManifestObject object, PodSpec pod) {
        return Stream.concat(
                pod.getVolumes().stream().flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                        .map(claim -> String.valueOf(claim.getClaimName())),
                object.tree().at("/spec/volumeClaimTemplates").valueStream()
                        .map(template -> template.at("/metadata/name").asText()
                                + "-" + object.name() + "-" + object.tree().at("/spec/ordinals/start").asInt(0)))
                .flatMap(name -> named("PersistentVolumeClaim", object.namespace(), name));
    }

    private Stream<ManifestObject> named(String kind, String namespace, String name) {
        return objects.stream().filter(
                object -> object.name().equals(name) && object.kind().equals(kind)
                        && object.namespace().equals(namespace));
    }

    private static boolean toleratesUnreachable(Toleration toleration) {
        return List.of("", "node.kubernetes.io/unreachable")
                .contains(Objects.requireNonNullElse(toleration.getKey(), ""))
                && List.of("", "NoExecute").contains(Objects.requireNonNullElse(toleration.getEffect(), ""));
    }

    private static void list(ClientApi api, String path, List<ManifestObject> into) throws IOException {
        String next = "";
        do {
            JsonNode page = JSON.readTree(api
                    .send("GET", path + "?limit=500&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8), "")
                    .succeeded());
            for (JsonNode item : page.path("items")) {
                into.add(new ManifestObject(((ObjectNode) item).put("apiVersion", page.path("apiVersion").asText())
                        .put("kind", page.path("kind").asText().replaceFirst("List$", ""))));
            }
            next = page.at("/metadata/continue").asText("");
        } while (!next.isEmpty());
    }
}
