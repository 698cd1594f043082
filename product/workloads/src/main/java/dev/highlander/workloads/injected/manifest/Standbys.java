package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.workloads.guard.pod.GuardRights;
import dev.highlander.workloads.guard.pod.GuardShape;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The Deployment that holds an injected object's standbys. They cannot be replicas of the object itself: Kubernetes would scale an unguarded template
 * to that number too, when the guard is added and when a rollback takes it away.
 */
final class Standbys {
    private Standbys() {}

    /**
     * Why an object must have none, with the remedy.
     *
     * @param keepsPods whether they are replicas that the object has anyway, so that every pod keeps its name
     */
    static Optional<String> obstacle(ManifestObject object, PodSpec pod, boolean keepsPods, List<ManifestObject> all) {
        if (Selection.hasVolumesOfItsOwn(object)) {
            return Optional.of(Selection.ownVolumes());
        }
        String service = object.text("/spec/serviceName");
        if (!keepsPods && !service.isEmpty()
                && all.stream().noneMatch(other -> other.is("Service") && other.name().equals(service)
                        && other.mayShareNamespace(object) && !other.text("/spec/clusterIP").equals("None"))) {
            return Optional.of("clients may know its pod as " + object.name() + "-0." + service
                    + ", and a standby has another DNS name; use a Deployment if they do not");
        }
        return UpdateStrategy.exclusiveClaims(object, pod, all).findFirst()
                .map(claim -> "a pod on another node cannot mount " + claim + "; use ReadWriteMany");
    }

    /** The value of the agent's variable that names the object. */
    static String primary(ManifestObject object) {
        return resource(object) + "/" + object.name();
    }

    /** Whether an object holds the standbys of another. */
    static boolean isStandbyObject(ManifestObject object) {
        return object.texts("/metadata/labels").containsKey(StandbyObject.LABEL);
    }

    /** Whether it holds those of this one. */
    static boolean belongsTo(ManifestObject object, ManifestObject primary) {
        return isStandbyObject(object) && object.namespace().equals(primary.namespace())
                && object.name().equals(primary.name() + StandbyObject.SUFFIX);
    }

    /** Lets the agent's Role read the object, and its standby object if it has one. */
    static void allowReading(ManifestObject object, boolean hasStandbyObject, ManifestObject role) {
        ArrayNode rules = role.tree().withArrayProperty("rules");
        addRule(rules, resource(object), object.name());
        if (hasStandbyObject) {
            addRule(rules, "deployments", object.name() + StandbyObject.SUFFIX);
        }
    }

    /** Writes a digest of the guarded object's finished template into it. */
    static void markRevision(ManifestObject object) {
        String digest = ManifestObject.digest(object.tree().at(object.template()));
        object.mapping(object.template() + "/metadata/annotations").put(StandbyObject.REVISION, digest);
    }

    /** The Deployment with an object's template. Its pods have the object's labels, so that Services select whichever pod holds the lease. */
    static ManifestObject of(ManifestObject object, int count, List<ManifestObject> all) {
        ManifestObject standbys = new ManifestObject(ManifestObject.JSON.createObjectNode()
                .put("apiVersion", "apps/v1").put("kind", ManifestObject.DEPLOYMENT));
        String name = object.name() + StandbyObject.SUFFIX;
        if (all.stream().anyMatch(other -> other.is(ManifestObject.DEPLOYMENT) && other.name().equals(name)
                && other.mayShareNamespace(object) && !isStandbyObject(other))) {
            throw object.error("its standbys need the name " + name + ", which another Deployment has; rename one");
        }
        ObjectNode metadata = standbys.mapping("/metadata").put("name", name);
        if (!object.namespace().isEmpty()) {
            metadata.put("namespace", object.namespace());
        }
        object.texts("/metadata/labels").forEach(standbys.mapping("/metadata/labels")::put);
        // Tools that an annotation lets edit the template, such as Reloader, then edit both alike.
        object.texts("/metadata/annotations").forEach((key, value) -> {
            if (!key.startsWith(Annotations.PREFIX) && !key.equals(Original.ANNOTATION)
                    && !key.startsWith("kubectl.kubernetes.io/") && !key.startsWith("deployment.kubernetes.io/")) {
                standbys.mapping("/metadata/annotations").put(key, value);
            }
        });
        ObjectNode spec = standbys.mapping("/spec").put("replicas", count);
        spec.set("selector", object.tree().at("/spec/selector").deepCopy());
        spec.set("template", object.tree().at(object.template()).deepCopy());
        // The old standby stays until the new revision has served, unless a further pod may find no node.
        spec.set("strategy", ManifestObject.JSON
                .valueToTree(new GuardShape(count, !excludesItself(spec.path("template")), List.of()).strategy()));
        List.of("/metadata/labels", "/spec/selector/matchLabels", "/spec/template/metadata/labels")
                .forEach(labels -> standbys.mapping(labels).put(StandbyObject.LABEL, "true"));
        return standbys;
    }

    private static boolean excludesItself(JsonNode template) {
        return template.at("/spec/hostNetwork").asBoolean() || !template.findValues("hostPort").isEmpty()
                || template.at("/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution")
                        .valueStream()
                        .anyMatch(term -> !term.path("topologyKey").asText().equals(Placement.WHOLE_CLUSTER));
    }

    private static String resource(ManifestObject object) {
        return object.kind().toLowerCase(Locale.ROOT) + "s";
    }

    private static void addRule(ArrayNode rules, String resource, String name) {
        rules.add(ManifestObject.JSON.<JsonNode>valueToTree(GuardRights.ownerRule(resource, name, "get", "watch")));
    }
}
