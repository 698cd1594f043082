package dev.highlander.app.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.resources.GuardRules;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.guard.pod.NodeSelectors;
import dev.highlander.workloads.injected.manifest.EgressCheck;
import dev.highlander.workloads.injected.manifest.MainContainer;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import dev.highlander.workloads.injected.manifest.Preflight;
import dev.highlander.workloads.injected.manifest.RelatedObjects;
import dev.highlander.workloads.injected.manifest.Selection;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The unguarded one-replica Deployments and StatefulSets of a cluster: what a node loss does to each, and whether it can be guarded. */
record Singletons(List<ManifestObject> objects, RelatedObjects cluster, InstalledControllers controllers,
        ImageEntrypoints images) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long DEFAULT_TOLERATION_SECONDS = 300;

    /** Only the workloads are essential; {@code warnings} is told if the autoscalers cannot be listed. */
    static Singletons read(KubernetesClient client, Optional<String> namespace, ImageEntrypoints images,
            PrintWriter warnings) {
        RelatedObjects cluster = new RelatedObjects(new ClientApi(client, TIMEOUT));
        String scope = namespace.map(name -> "/namespaces/" + name).orElse("");
        List<ManifestObject> objects = new ArrayList<>();
        for (String path : List.of("/apis/apps/v1" + scope + "/deployments", "/apis/apps/v1" + scope + "/statefulsets",
                "/apis/autoscaling/v2" + scope + "/horizontalpodautoscalers")) {
            try {
                objects.addAll(cluster.read(path, _ -> true));
            } catch (IOException e) {
                String problem = "cannot list " + path.substring(path.lastIndexOf('/') + 1) + ": " + e.getMessage();
                if (path.startsWith("/apis/apps/")) {
                    throw new UserError(problem + "; check --kubeconfig, or choose one --namespace");
                }
                warnings.println("highlander: warning: " + problem + "; the verdicts leave them out");
            }
        }
        warnings.flush();
        return new Singletons(objects, cluster, new InstalledControllers(client, Optional.empty()), images);
    }

    void print(PrintWriter out) {
        List<ManifestObject> singletons = unguarded();
        if (singletons.isEmpty()) {
            out.println("no unguarded Deployment or StatefulSet has one replica");
            out.flush();
            return;
        }
        Table table = new Table(List.of("NAMESPACE", "KIND", "NAME", "IF ITS NODE IS LOST", "CAN BE GUARDED"));
        singletons.forEach(object -> table
                .row(List.of(object.namespace(), object.kind(), object.name(), onNodeLoss(object), verdict(object))));
        table.print(out);
        for (ManifestObject object : singletons) {
            List<String> warnings = warnings(object);
            if (!warnings.isEmpty()) {
                out.printf("%nBefore you guard %s %s/%s:%n", object.kind(), object.namespace(), object.name());
                warnings.forEach(warning -> out.println("  - " + Printable.line(warning)));
            }
        }
        notChecked().forEach(error -> out.printf("%nNot checked: %s%n", Printable.line(error)));
        out.flush();
    }

    Map<String, Object> document() {
        return Map.of("singletons",
                unguarded().stream().map(object -> Map.of("namespace", object.namespace(), "kind", object.kind(),
                        "name", object.name(), "onNodeLoss", onNodeLoss(object), "canBeGuarded", verdict(object),
                        "warnings", warnings(object))).toList(),
                "notChecked", notChecked());
    }

    private List<String> notChecked() {
        return Stream.concat(cluster.errors().stream(), images.errors().stream()).toList();
    }

    private List<ManifestObject> unguarded() {
        return objects.stream()
                .filter(object -> List.of("Deployment", "StatefulSet").contains(object.kind()) && object.replicas() == 1
                        && !object.isGuarded() && !object.hasGuardLabel()
                        && !object.texts("/metadata/labels").containsKey(StandbyObject.LABEL))
                .sorted(Comparator.comparing(ManifestObject::namespace).thenComparing(ManifestObject::name)).toList();
    }

    private List<String> warnings(ManifestObject object) {
        return Preflight.warnings(object, images.complete(object.podSpec()), cluster.of(object),
                controllers.of(object).classifier());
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
        return related(object, "PersistentVolumeClaim")
                .anyMatch(claim -> claim.text("/spec/accessModes/0").startsWith("ReadWriteOnce"))
                        ? down + ", and until its volume is detached"
                        : down + "; runs twice if the node is only cut off";
    }

    private String verdict(ManifestObject object) {
        if (Marks.MANAGER.equals(object.texts("/metadata/labels").get(Marks.MANAGED_BY))) {
            return "yes: set `guard` in its workload";
        }
        Optional<JsonNode> owner = object.tree().at("/metadata/ownerReferences").valueStream()
                .filter(reference -> reference.path("controller").asBoolean()).findFirst();
        String ownerName = owner.map(found -> found.path("kind").asText() + " " + found.path("name").asText())
                .orElse("");
        if (owner.isPresent() && object.kind().equals("Deployment")
                && !object.text("/spec/strategy/type").equals("Recreate")) {
            return "no: its owner, " + ownerName + ", would undo inject, and the label needs the strategy Recreate";
        }
        PodSpec pod = object.podSpec();
        try {
            Optional<String> obstacle = GuardRules.of(pod).stream().findFirst().map(found -> "it sets " + found.field())
                    .or(() -> Selection.whyNoSingleton(object, objects));
            if (obstacle.isPresent()) {
                return "no: " + obstacle.get();
            }
            if (new EgressCheck(object, cluster.networkOf(object.namespace())).blocksApiServer()) {
                return "not yet: a NetworkPolicy would block its agent";
            }
            if (pin(object, pod).isPresent()) {
                return "yes, but it cannot leave its node";
            }
            if (owner.isPresent()) {
                return "yes, by the label, unless its owner, " + ownerName + ", has a failover of its own";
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
        if (pod.getNodeName() != null || NodeSelectors.selectsOneNode(pod)) {
            return Optional.of("it names its node");
        }
        return related(object, "PersistentVolume")
                .filter(volume -> volume.tree().at("/spec/nodeAffinity").findValuesAsText("key")
                        .contains("kubernetes.io/hostname"))
                .findFirst().map(_ -> "its volume is local");
    }

    private Stream<ManifestObject> related(ManifestObject object, String kind) {
        return cluster.of(object).stream().filter(other -> other.kind().equals(kind));
    }

    private static boolean toleratesUnreachable(Toleration toleration) {
        return List.of("", "node.kubernetes.io/unreachable")
                .contains(Objects.requireNonNullElse(toleration.getKey(), ""))
                && List.of("", "NoExecute").contains(Objects.requireNonNullElse(toleration.getEffect(), ""));
    }
}
