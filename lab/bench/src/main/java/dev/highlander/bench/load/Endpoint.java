package dev.highlander.bench.load;

import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An API server's address and the client's credentials.
 *
 * @param host the host name or IP address
 * @param port from 1 to 65535
 * @param tls the trusted CAs and the client certificate, if any
 * @param token a bearer token, or null; never printed
 */
public record Endpoint(String host, int port, SSLContext tls, @Nullable String token) {
    /** The server's base URL. */
    public String url() {
        return "https://" + authority();
    }

    /** Host and port, for the Host header. */
    String authority() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return url();
    }
}
