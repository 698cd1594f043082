package dev.highlander.controlplane.apiserver.proxy;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.net.InetAddress;

/**
 * A server behind the proxy.
 *
 * @param scheme {@code http} or {@code https}
 * @param address its IP address
 * @param port 1 to 65535
 */
public record Upstream(String scheme, InetAddress address, int port) {
    /**
     * Creates an upstream for a pod's or node's IP. As in Kubernetes, loopback and other special addresses are
     * rejected, except for a loopback address that is also the node's own.
     *
     * @param address the IP from the object's status
     * @param machine its node's IP
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if the address is invalid or not
     *     allowed; 503 if there is none yet
     */
    public static Upstream at(String scheme, String address, String machine, int port) {
        if (address.isEmpty()) {
            throw ApiStatus.serviceUnavailable("the pod or node has no address yet", 1);
        }
        InetAddress parsed;
        try {
            parsed = InetAddress.ofLiteral(address);
        } catch (IllegalArgumentException e) {
            throw ApiStatus.badRequest("address \"" + address + "\" is not an IP address");
        }
        boolean own = parsed.isLoopbackAddress() && !address.equals(machine);
        if (own || parsed.isLinkLocalAddress() || parsed.isMulticastAddress() || parsed.isAnyLocalAddress()) {
            throw ApiStatus.badRequest("address not allowed");
        }
        return new Upstream(scheme, parsed, port);
    }

    /** Formats host and port for a URL. */
    String authority() {
        String host = address.getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
