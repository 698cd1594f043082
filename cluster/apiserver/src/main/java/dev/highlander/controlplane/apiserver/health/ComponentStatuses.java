package dev.highlander.controlplane.apiserver.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.objects.ComputedObjects;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/**
 * Computes the {@code ComponentStatus} objects for the scheduler, the controller manager and the store.
 *
 * <p>A component in the API server's process is registered with {@link HealthChecks}. Any other is healthy while it
 * holds its Lease.
 */
public final class ComponentStatuses implements ComputedObjects {
    private static final String STORE = "etcd-0";
    private static final List<String> NAMES = List.of("controller-manager", STORE, "scheduler");

    private final HealthChecks health;
    private final ClusterReader cluster;
    private final InstantSource clock;

    public ComponentStatuses(HealthChecks health, ClusterReader cluster, InstantSource clock) {
        this.health = health;
        this.cluster = cluster;
        this.clock = clock;
    }

    @Override
    public boolean answers(RequestInfo.Resource request) {
        return request.kind().plural().equals("componentstatuses") && request.kind().group().isEmpty();
    }

    @Override
    public List<ObjectNode> find(RequestInfo.Resource request) {
        if (request.name().isEmpty()) {
            return NAMES.stream().map(this::status).toList();
        }
        if (!NAMES.contains(request.name())) {
            throw ApiStatus.notFound("", request.kind().plural(), request.name());
        }
        return List.of(status(request.name()));
    }

    private ObjectNode status(String name) {
        String problem = name.equals(STORE) ? store() : part("kube-" + name);
        ObjectNode status = Json.object().put("kind", "ComponentStatus").put("apiVersion", "v1");
        status.putObject("metadata").put("name", name);
        ObjectNode condition = status.putArray("conditions").addObject().put("type", "Healthy")
                .put("status", problem.isEmpty() ? "True" : "False").put("message", problem.isEmpty() ? "ok" : problem);
        if (!problem.isEmpty()) {
            condition.put("error", problem);
        }
        return status;
    }

    private String store() {
        HealthChecks.Report report = health.report("/readyz/store", false, Set.of());
        return report == null || report.healthy() ? "" : report.text().strip();
    }

    /** Returns why a control plane component is unhealthy, or empty if it is healthy. */
    private String part(String name) {
        if (health.isPart(name)) {
            return "";
        }
        ObjectNode lease = cluster.get("leases.coordination.k8s.io", "kube-system", name);
        if (lease == null) {
            return "no " + name + " has ever held the lease kube-system/" + name;
        }
        JsonNode spec = lease.path("spec");
        String renewed = spec.path("renewTime").asText("");
        boolean held = !spec.path("holderIdentity").asText("").isEmpty() && !renewed.isEmpty()
                && clock.instant().isBefore(Instant.parse(renewed)
                        .plusSeconds(spec.path("leaseDurationSeconds").asLong()));
        return held ? "" : "no " + name + " holds the lease kube-system/" + name;
    }
}
