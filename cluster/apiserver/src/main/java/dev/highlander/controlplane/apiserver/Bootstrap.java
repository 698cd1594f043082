package dev.highlander.controlplane.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.internal.rbac.RbacIndex;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Creates the default namespaces, PriorityClasses and RBAC objects if they are missing, and repairs the RBAC objects.
 * They are defined in JSON resources next to this class.
 */
final class Bootstrap {
    /** The objects that every cluster has. */
    static final String ALWAYS = "bootstrap.json";
    /** Kubernetes' default roles and bindings; they need the namespaces of {@link #ALWAYS}. */
    static final String ROLES = "bootstrap-roles.json";

    /** Additional objects for a cluster that serves the metrics API. */
    static final String WITH_METRICS = "bootstrap-metrics.json";

    private static final String SERVICE_CIDRS = "servicecidrs";
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());

    private Bootstrap() {}

    /** Creates a file's objects concurrently: they are independent, and each write waits for the disk. */
    static void run(String file, Registry registry, ObjectVerbs verbs) {
        Registry.Snapshot kinds = registry.snapshot();
        try (ExecutorService together = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> made = new ArrayList<>();
            for (JsonNode row : rows(file)) {
                Kind kind = kinds.find(row.path("group").asText(), row.path("version").asText(),
                        row.path("resource").asText());
                if (kind == null) {
                    throw new IllegalStateException("the registry has no " + row.path("resource").asText());
                }
                for (JsonNode object : row.path("objects")) {
                    for (String shared : List.of("labels", "annotations")) {
                        if (row.get(shared) instanceof ObjectNode all) {
                            object.withObject("/metadata/" + shared).setAll(all);
                        }
                    }
                    made.add(together.submit(() -> ensure(kinds, verbs, kind, (ObjectNode) object)));
                }
            }
            for (Future<?> one : made) {
                one.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while creating the default namespaces and objects", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot create the default namespaces and objects", e.getCause());
        }
    }

    /** Publishes the range of cluster IPs as the default ServiceCIDR. */
    static void serviceCidr(String cidr, Registry.Snapshot registry, ObjectVerbs verbs) {
        ObjectNode object = Json.object();
        object.putObject("metadata").put("name", "kubernetes");
        object.putObject("spec").putArray("cidrs").add(cidr);
        ensure(registry, verbs, Objects.requireNonNull(registry.find("networking.k8s.io", "v1", SERVICE_CIDRS)),
                object);
    }

    private static JsonNode rows(String name) {
        try (InputStream file = Bootstrap.class.getResourceAsStream(name)) {
            return Json.mapper().readTree(Objects.requireNonNull(file, name));
        } catch (IOException e) {
            throw new UncheckedIOException(name, e);
        }
    }

    private static void ensure(Registry.Snapshot registry, ObjectVerbs verbs, Kind kind, ObjectNode object) {
        object.put("kind", kind.names().kind()).put("apiVersion", kind.groupVersion().toString());
        WriteRequest request = new WriteRequest(registry, kind, Metadata.of(object).namespace(),
                Metadata.of(object).name(), "", SELF,
                WriteOptions.by("kube-apiserver"), new ArrayList<>());
        try {
            ObjectNode stored = find(verbs, request);
            if (stored == null) {
                verbs.create(request, object);
            } else if (kind.group().equals(RbacIndex.GROUP)) {
                DefaultRoles.reconcile(verbs, request, stored, object);
            } else if (kind.plural().equals(SERVICE_CIDRS)
                    && !stored.at("/spec/cidrs/0").equals(object.at("/spec/cidrs/0"))) {
                // The server has been given another range, and the field is immutable.
                verbs.delete(request, DeleteOptions.read(Query.parse(""), null));
                verbs.create(request, object);
            }
        } catch (StatusException e) {
            // Another server that starts on the same store may have been faster.
            if (e.status().code() != 409 && e.status().code() != 404) {
                throw e;
            }
        }
    }

    private static @Nullable ObjectNode find(ObjectVerbs verbs, WriteRequest request) {
        try {
            return ObjectCodec.decode(verbs.get(request.kind(), request.namespace(), request.name()), request.kind());
        } catch (StatusException e) {
            if (e.status().code() != 404) {
                throw e;
            }
            return null;
        }
    }
}
