package dev.highlander.workloads.base.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.host.HostProgram;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.informer.PartialMetadata;
import dev.highlander.reconcile.informer.Responses;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Scope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads from the API server, for decisions that must not rest on the informer cache. */
public record ApiReader(KubernetesClient client) {
    public static final Duration LEASE_TIMEOUT = Duration.ofSeconds(5);
    private static final String WHOLE_OBJECTS = "application/json";

    /** A workload's objects of one type. They must not be changed. */
    public <T extends HasMetadata> List<T> list(Class<T> type, Scope scope) {
        return listPages(type, scope, WHOLE_OBJECTS, UnaryOperator.identity());
    }

    /**
     * The same for objects that an informer is likely to have. The list then only tells which versions are current.
     *
     * @param intern returns the cached object with the uid and version of its argument, or else the argument
     */
    @SuppressWarnings("ReferenceEquality")
    public <T extends HasMetadata> List<T> list(Class<T> type, Scope scope, UnaryOperator<T> intern) {
        List<T> own = new ArrayList<>();
        for (T metadata : listPages(type, scope, PartialMetadata.ACCEPT_LIST, UnaryOperator.identity())) {
            T cached = intern.apply(metadata);
            if (cached == metadata) {
                return listPages(type, scope, WHOLE_OBJECTS, intern);
            }
            own.add(cached);
        }
        return own;
    }

    private <T extends HasMetadata> List<T> listPages(Class<T> type, Scope scope, String mediaType,
            UnaryOperator<T> intern) {
        String selector = Marks.APP + "=" + scope.key().name() + "," + Marks.MANAGED_BY + "=" + Marks.MANAGER;
        String firstPage = new ObjectName(type, scope.key().namespace(), "").collection() + "?labelSelector="
                + URLEncoder.encode(selector, UTF_8) + "&limit=" + PagedList.PAGE;
        ApiRequests requests = new ApiRequests(client);
        List<T> own = new ArrayList<>();
        PagedList.readPages(token -> {
            String page = token.isEmpty() ? firstPage : firstPage + "&continue=" + URLEncoder.encode(token, UTF_8);
            return Responses.readPage(requests.get(page, mediaType), type, object -> {
                if (scope.owns(object)) {
                    own.add(intern.apply(object));
                }
            });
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

    /** Empty if it is gone. */
    public Optional<Node> node(String name) {
        return Optional.ofNullable(client.nodes().withName(name).get());
    }
}
