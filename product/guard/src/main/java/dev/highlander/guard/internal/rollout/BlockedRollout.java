package dev.highlander.guard.internal.rollout;

import dev.highlander.guard.internal.pod.FlatTemplate;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The rollout of a Deployment that gains or loses its injected guard. Guarded and unguarded pods exclude each other, so a strategy that keeps the old pod
 * until the new one is ready would wait for ever.
 *
 * <p>Scaling the old ReplicaSet to 0 ends that, and Kubernetes does not scale it up again. It is one conditional write that starts no pod, so it needs
 * no ownership.
 */
public final class BlockedRollout {
    /** The label of a pod template that {@code inject} has guarded. */
    public static final String INJECTED = "highlander.plexobject.io/injected";
    /** The label of a pod template whose pods are guarded at admission. */
    public static final String GUARD = "highlander.plexobject.io/guard";
    private static final String DESIRED_REPLICAS = "/metadata/annotations/deployment.kubernetes.io~1desired-replicas";
    private static final String MATCH_LABELS = "/spec/selector/matchLabels/";

    private final KubernetesApi api;
    private final String namespace;
    private final Map<String, String> deployment;

    /** What {@link #unblock} has found. */
    public enum Result {
        /** No pod of the other kind is wanted any more. */
        NOT_BLOCKED,
        /** The old pod stays for now: the new one does not exist yet, the rollout is paused, or several unguarded pods would start. */
        WAITING,
        /** The old pods are being stopped. */
        UNBLOCKED
    }

    /** A ReplicaSet to scale to 0, and the resource version on which that was decided. */
    public record Blocker(String name, String version) {}

    private record Finding(Result result, List<Blocker> blockers) {}

    private BlockedRollout(KubernetesApi api, String namespace, Map<String, String> deployment) {
        this.api = api;
        this.namespace = namespace;
        this.deployment = deployment;
    }

    /** Reads a Deployment; empty if it does not exist. */
    public static Optional<BlockedRollout> read(KubernetesApi api, String namespace, String name) throws IOException {
        KubernetesApi.Response response = api.send("GET", path(namespace) + "deployments/" + name, "");
        return response.status() == 404
                ? Optional.empty()
                : Optional.of(new BlockedRollout(api, namespace, Json.flatten(response.succeeded())));
    }

    /** Whether the present template is guarded. */
    public boolean isGuarded() {
        return hasGuardedPods(template());
    }

    /** A label selector that matches at least the Deployment's ReplicaSets and pods. */
    public String selector() {
        return deployment.entrySet().stream().filter(field -> field.getKey().startsWith(MATCH_LABELS))
                .map(field -> field.getKey().substring(MATCH_LABELS.length()).replace("~1", "/") + "="
                        + field.getValue())
                .sorted().collect(Collectors.joining(","));
    }

    /**
     * Stops the pods that keep those of the present template from being scheduled.
     *
     * @throws IOException also after a conflict; read the Deployment again then
     */
    public Result unblock() throws IOException {
        Finding finding = find();
        for (Blocker set : finding.blockers) {
            String _ = api.send("PATCH", path(namespace) + "replicasets/" + set.name + "/scale", Json.write(
                    Map.of("spec", Map.of("replicas", 0), "metadata", Map.of("resourceVersion", set.version))))
                    .succeeded();
        }
        return finding.result;
    }

    /** The ReplicaSets that {@link #unblock} would stop now. */
    public List<Blocker> blockers() throws IOException {
        return find().blockers;
    }

    private Finding find() throws IOException {
        Map<String, String> list = Json
                .flatten(api.send("GET", path(namespace) + "replicasets?labelSelector="
                        + URLEncoder.encode(selector(), StandardCharsets.UTF_8), "").succeeded());
        List<Blocker> blockers = new ArrayList<>();
        long created = 0;
        long wanted = 0;
        boolean missedScaling = false;
        for (int i = 0; list.containsKey("/items/" + i + "/metadata/name"); i++) {
            String set = "/items/" + i;
            long replicas = number(list, set + "/spec/replicas");
            if (replicas == 0 || !list.getOrDefault(set + "/metadata/ownerReferences/0/uid", "")
                    .equals(deployment.get("/metadata/uid"))) {
                continue;
            }
            if (blocks(new FlatTemplate(list, set))) {
                missedScaling = replicas == 1 && number(list, set + DESIRED_REPLICAS) > 1;
                blockers.add(new Blocker(list.getOrDefault(set + "/metadata/name", ""),
                        list.getOrDefault(set + "/metadata/resourceVersion", "")));
            } else {
                wanted += replicas;
                created += number(list, set + "/status/replicas");
            }
        }
        if (blockers.isEmpty()) {
            return new Finding(Result.NOT_BLOCKED, List.of());
        }
        boolean single = number(deployment, "/spec/replicas") == 1;
        boolean runsOnce = isGuarded() || (wanted == 1 && single);
        // Scaled to 1 during a rollback, Kubernetes may leave the old ReplicaSet marked as still to be scaled, and then never resumes the rollout.
        boolean stuck = !isGuarded() && single && wanted == 0 && blockers.size() == 1 && missedScaling;
        if (!(stuck || (created > 0 && runsOnce)) || Boolean.parseBoolean(deployment.get("/spec/paused"))) {
            return new Finding(Result.WAITING, List.of());
        }
        return new Finding(Result.UNBLOCKED, blockers);
    }

    private boolean blocks(FlatTemplate set) {
        return hasGuardedPods(set) != isGuarded();
    }

    private FlatTemplate template() {
        return new FlatTemplate(deployment, "");
    }

    private static boolean hasGuardedPods(FlatTemplate template) {
        return !template.label(INJECTED).isEmpty() || template.label(GUARD).equals("true");
    }

    private static long number(Map<String, String> fields, String pointer) {
        return Long.parseLong(fields.getOrDefault(pointer, "0"));
    }

    private static String path(String namespace) {
        return "/apis/apps/v1/namespaces/" + namespace + "/";
    }
}
