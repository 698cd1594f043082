package dev.highlander.workloads.internal.pipeline.apply;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.reconcile.internal.HostProgram;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.internal.guard.failover.placement.NodeView;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.internal.pipeline.cache.PagedList;
import dev.highlander.workloads.internal.pipeline.snapshot.Scope;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads from the API server, for decisions that must not rest on the informer cache. */
public record ApiReader(KubernetesClient client) {
    public static final Duration LEASE_TIMEOUT = Duration.ofSeconds(5);

    public <T extends HasMetadata> List<T> list(Class<T> type, Scope scope) {
        return list(type, scope, UnaryOperator.identity());
    }

    /** The same page by page, where {@code intern} may replace each object by an equal one that is in memory anyway. */
    public <T extends HasMetadata> List<T> list(Class<T> type, Scope scope, UnaryOperator<T> intern) {
        List<T> own = new ArrayList<>();
        PagedList.<T>forEach(client.resources(type).inNamespace(scope.key().namespace())
                .withLabel(Marks.APP, scope.key().name()).withLabel(Marks.MANAGED_BY, Marks.MANAGER), object -> {
                    if (scope.owns(object)) {
                        // They are most of an object's size.
                        object.getMetadata().setManagedFields(new ArrayList<>());
                        own.add(intern.apply(object));
                    }
                });
        return own;
    }

    public <T extends HasMetadata> Optional<T> get(Class<T> type, String namespace, String name) {
        return Optional.ofNullable(client.resources(type).inNamespace(namespace).withName(name).get());
    }

    public Optional<HasMetadata> get(ObjectName name) {
        return get(name.type(), name.namespace(), name.name()).map(HasMetadata.class::cast);
    }

    /** An object of a kind whose model the image leaves out; empty if it does not exist. */
    public Optional<JsonNode> json(String path) {
        return Optional.ofNullable(client.raw(path))
                .map(text -> client.getKubernetesSerialization().unmarshal(text, JsonNode.class));
    }

    public LeaseObject leaseObject(String namespace, String name) {
        return new RemoteLeaseObject(new ClientApi(client, LEASE_TIMEOUT), namespace, name);
    }

    /** A guard's Lease; empty if it does not exist. */
    public Optional<LeaseRecord> lease(String namespace, String name) {
        try {
            return leaseObject(namespace, name).read();
        } catch (IOException e) {
            throw ClientApi.unchecked(namespace + "/" + name, e);
        }
    }

    /** The nodes that run host programs; none if the controller may not list nodes. */
    public List<Node> hostNodes() {
        try {
            return client.nodes().withLabel(HostProgram.NODE_LABEL).list().getItems();
        } catch (KubernetesClientException e) {
            if (e.getCode() == 403) {
                return List.of();
            }
            throw e;
        }
    }

    /** Whether a node is gone, or its Ready condition is unknown. */
    public boolean isNodeLost(String name) {
        Node node = client.nodes().withName(name).get();
        return node == null || NodeView.of(node).isSilent();
    }
}
