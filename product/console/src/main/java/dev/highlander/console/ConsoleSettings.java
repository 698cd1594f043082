package dev.highlander.console;

import dev.highlander.console.access.Access;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The console's addresses, authentication and TLS.
 *
 * @param bindAddress the address to listen on; {@code 127.0.0.1} for local access only
 * @param port 0 for any free port
 * @param metricsPort a separate port for the metrics; 0 for any free port
 * @param metricsPath the URL path of the metrics
 * @param access authenticates requests
 * @param tls empty for plain HTTP
 */
public record ConsoleSettings(String bindAddress, int port, Optional<Integer> metricsPort, String metricsPath,
        Access access, Optional<Tls> tls) {
    /**
     * The console's TLS settings.
     *
     * @param context has the server's certificate and the trusted client CAs
     * @param certificates whether clients are asked for a certificate
     */
    public record Tls(SSLContext context, boolean certificates) {}

    /** Listens on loopback for root and the own account, with the metrics on the same port. */
    public static ConsoleSettings loopback(int port) {
        return new ConsoleSettings("127.0.0.1", port, Optional.empty(), "/metrics", Access.OWN_ACCOUNT,
                Optional.empty());
    }
}
