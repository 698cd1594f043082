package dev.highlander.controlplane.apiserver.certificates;

import dev.highlander.controlplane.apiserver.http.pki.SigningRequest;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Kubernetes' built-in CSR signers and their requirements (see "Kubernetes signers" in its documentation).
 * {@code kubernetes.io/legacy-unknown} is not available in this API version.
 */
enum BuiltInSigner {
    /** Client certificates for the API server. */
    CLIENT("kubernetes.io/kube-apiserver-client", "client auth") {
        @Override
        String rejection(SigningRequest request) {
            return "";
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
            return request.hasFurtherNames() ? notANode(request) : "a DNS name or an IP address is required";
        }
    };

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
