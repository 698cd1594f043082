package dev.highlander.controlplane.apiserver.aggregation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.request.WriteOptions;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The front-proxy identity with which this server authenticates to aggregated API servers.
 *
 * @param own the client certificate, issued for {@link #NAME}
 * @param authority the CA of that certificate and of the cluster's other clients
 */
public record FrontProxy(Credential own, X509Certificate authority) {
    /** The common name of the certificate. */
    public static final String NAME = "front-proxy-client";

    private static final String NAMESPACE = "kube-system";
    private static final String MAP = "extension-apiserver-authentication";
    private static final User SELF = new User("system:apiserver", "", List.of(User.MASTERS, User.AUTHENTICATED),
            Map.of());

    /**
     * Writes the {@code extension-apiserver-authentication} ConfigMap, which aggregated API servers read at startup.
     */
    public void publish(Registry registry, ObjectVerbs verbs) {
        Registry.Snapshot snapshot = registry.snapshot();
        Kind maps = snapshot.findByKind(new GroupVersion("", "v1"), "ConfigMap");
        if (maps == null) {
            throw new IllegalStateException("the registry has no ConfigMap");
        }
        ObjectNode data = Json.object().put("client-ca-file", Pem.encode(authority))
                .put("requestheader-allowed-names", "[\"" + NAME + "\"]")
                .put("requestheader-client-ca-file", Pem.encode(authority))
                .put("requestheader-extra-headers-prefix", "[\"X-Remote-Extra-\"]")
                .put("requestheader-group-headers", "[\"X-Remote-Group\"]")
                .put("requestheader-username-headers", "[\"X-Remote-User\"]");
        try {
            verbs.modify(request(snapshot, maps, MAP), map -> map.set("data", data));
        } catch (StatusException e) {
            if (e.status().code() != 404) {
                throw e;
            }
            ObjectNode map = Json.object().put("kind", "ConfigMap").put("apiVersion", "v1");
            map.putObject("metadata").put("name", MAP).put("namespace", NAMESPACE);
            map.set("data", data);
            create(request(snapshot, maps, ""), map, verbs);
        }
    }

    /** Ignores a conflict: another server on the same store has created the same contents. */
    private static void create(WriteRequest request, ObjectNode map, ObjectVerbs verbs) {
        try {
            verbs.create(request, map);
        } catch (StatusException e) {
            if (e.status().code() != 409) {
                throw e;
            }
        }
    }

    private static WriteRequest request(Registry.Snapshot snapshot, Kind maps, String name) {
        return new WriteRequest(snapshot, maps, NAMESPACE, name, "", SELF, WriteOptions.by("kube-apiserver"),
                new ArrayList<>());
    }
}
