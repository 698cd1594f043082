package dev.highlander.console;

import dev.highlander.tls.Loopback;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/**
 * Checks the {@code Host} header against DNS rebinding, in which a hostile site points its own name at loopback. On
 * other addresses every host is accepted, because the console does not know its public names.
 */
final class HostRule {
    private final boolean strict;

    HostRule(String bindAddress) {
        strict = isLoopback(bindAddress);
    }

    /** Whether a bind address is a loopback address. */
    static boolean isLoopback(String bindAddress) {
        try {
            return InetAddress.getByName(bindAddress).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false; // binding will fail, and say so
        }
    }

    /** Whether this host name, without a port, is allowed. */
    boolean accepts(String host) {
        return !strict || Loopback.isHost(host) || host.toLowerCase(Locale.ROOT).endsWith(".localhost");
    }
}
