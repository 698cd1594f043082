package dev.highlander.tls;

import java.net.InetAddress;

/** Recognises this machine's loopback interface by a name, without DNS. Traffic to it needs no TLS. */
public final class Loopback {
    private Loopback() {}

    /** Whether a host is {@code localhost} or a loopback address. An IPv6 address may be in brackets. */
    public static boolean isHost(String host) {
        try {
            return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException _) {
            return false; // another name
        }
    }

    /** The same for a host with an optional port, such as {@code [::1]:5000}. */
    public static boolean isAuthority(String authority) {
        return isHost(authority.replaceFirst(":[0-9]+$", ""));
    }
}
