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
     * An upstream at a pod's or node's address. Addresses that lead back into the API server's own machine are refused, as in
     * Kubernetes, unless it is the machine that the pod or node says it runs on.
     *
     * @param address the address that its status tells
     * @param machine the address of its node
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if nothing can be or nothing may be there; 503 if it
     *     has no address yet
     */
    public static Upstream at(String scheme, String address, String machine, int port) {
        if (address.isEmpty()) {
            throw ApiStatus.serviceUnavailable("it has no address yet", 1);
        }
        InetAddress parsed;
        try {
            parsed = InetAddress.ofLiteral(address);
        } catch (IllegalArgumentException e) {
            throw ApiStatus.badRequest("address \"" + address + "\" is no IP address");
        }
        boolean own = parsed.isLoopbackAddress() && !address.equals(machine);
        if (own || parsed.isLinkLocalAddress() || parsed.isMulticastAddress() || parsed.isAnyLocalAddress()) {
            throw ApiStatus.badRequest("address not allowed");
        }
        return new Upstream(scheme, parsed, port);
    }

    /** Host and port as they stand in a URL. */
    String authority() {
        String host = address.getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
