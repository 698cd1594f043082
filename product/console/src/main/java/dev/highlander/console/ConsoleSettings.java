package dev.highlander.console;

import dev.highlander.console.access.Access;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Where the console is, and to whom it answers.
 *
 * @param bindAddress the address to listen on; {@code 127.0.0.1} unless others may come
 * @param port 0 for any that is free
 * @param metricsPort another port for the metrics alone; 0 for any that is free
 * @param metricsPath where the metrics are
 * @param access who may do what
 * @param tls how it speaks TLS; plain HTTP without
 */
public record ConsoleSettings(String bindAddress, int port, Optional<Integer> metricsPort, String metricsPath,
        Access access, Optional<Tls> tls) {
    /**
     * How the console speaks TLS.
     *
     * @param context its own certificate, and whose certificates it takes
     * @param certificates whether it takes any, and so asks for one
     */
    public record Tls(SSLContext context, boolean certificates) {}

    /** Loopback alone, open to who is on this machine, with the metrics on the same port. */
    public static ConsoleSettings loopback(int port) {
        return new ConsoleSettings("127.0.0.1", port, Optional.empty(), "/metrics", Access.EVERYBODY,
                Optional.empty());
    }
}
