package dev.highlander.app;

import java.security.Security;

/**
 * Shortens the JVM's DNS cache to a second. A Raft member that is moved, or a store that fails over, has another address under the same
 * name, and the JVM would keep the old one for half a minute.
 */
final class DnsCache {
    private static final String SECONDS = "1";

    private DnsCache() {}

    /** The JVM reads these settings once, at its first lookup, so this must come before everything else. What the user has set stays. */
    static void shorten() {
        if (Security.getProperty("networkaddress.cache.ttl") == null
                && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", SECONDS);
        }
        // The JDK's own java.security sets this one, to ten seconds.
        if ("10".equals(Security.getProperty("networkaddress.cache.negative.ttl"))) {
            Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
        }
    }
}
