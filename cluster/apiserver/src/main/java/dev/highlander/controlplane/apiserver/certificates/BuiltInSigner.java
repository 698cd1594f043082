package dev.highlander.controlplane.apiserver.certificates;

import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.aggregation.FrontProxy;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.pki.SigningRequest;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Kubernetes' built-in CSR signers and their requirements (see "Kubernetes signers" in its documentation).
 * {@code kubernetes.io/legacy-unknown} is not available in this API version.
 */
enum BuiltInSigner {
    /** Client certificates for the API server, except for identities whose rights no role binding could revoke. */
    CLIENT("kubernetes.io/kube-apiserver-client", "client auth") {
        @Override
        String rejection(SigningRequest request) {
            for (String group : List.of(User.MASTERS, GroupAuthorizer.COMPONENTS)) {
                if (request.groups().contains(group)) {
                    return "use of " + id() + " signer with " + group + " group is not allowed";
                }
            }
            return SERVER_USERS.contains(request.user())
                    ? "the user name " + request.user() + " is reserved for the API server"
                    : "";
        }
    },
    /** Kubelet client certificates. */
    NODE_CLIENT("kubernetes.io/kube-apiserver-client-kubelet", "client auth") {
        @Override
        String rejection(SigningRequest request) {
            return request.hasFurtherNames() ? "subject alternative names are not allowed" : notANode(request);
        }
    },
    /** Kubelet serving certificates. */
    NODE_SERVER("kubernetes.io/kubelet-serving", "server auth") {
        @Override
        String rejection(SigningRequest request) {
            if (!request.namesOnlyHosts()) {
                return "subject alternative names must be DNS names or IP addresses";
            }
            return request.hasFurtherNames() ? notANode(request) : "a DNS name or an IP address is required";
        }
    };

    /** Nodes and aggregated API servers trust these names. */
    private static final Set<String> SERVER_USERS = Set.of("kube-apiserver", FrontProxy.NAME);
    private static final Set<String> OF_KEYS = Set.of("digital signature", "key encipherment");

    private final String id;
    private final String usage;

    BuiltInSigner(String id, String usage) {
        this.id = id;
        this.usage = usage;
    }

    /** The {@code signerName}. */
    String id() {
        return id;
    }

    /** Whether its certificates are for servers rather than for clients. */
    boolean isForServers() {
        return this == NODE_SERVER;
    }

    /** Why a request cannot be signed; empty if it can. */
    String rejection(SigningRequest request, Collection<String> usages) {
        if (!usages.contains(usage) || usages.stream().anyMatch(asked -> !asked.equals(usage)
                && !OF_KEYS.contains(asked))) {
            return "usages must be \"" + usage + "\" and may be \"digital signature\" and \"key encipherment\"; found "
                    + usages;
        }
        return rejection(request);
    }

    abstract String rejection(SigningRequest request);

    private static String notANode(SigningRequest request) {
        if (!request.groups().equals(List.of("system:nodes"))) {
            return "subject organization is not system:nodes";
        }
        return request.user().startsWith("system:node:") ? "" : "subject common name does not begin with system:node:";
    }
}
