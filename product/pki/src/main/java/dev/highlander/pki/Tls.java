package dev.highlander.pki;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The server's TLS certificate, and the CAs that it trusts for clients.
 *
 * @param key the server's private key
 * @param chain the server's certificate followed by any intermediates; not empty
 * @param clientAuthorities the CAs for client certificates; if empty, none is requested
 */
@NullMarked
public record Tls(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> clientAuthorities) {
    public Tls {
        chain = List.copyOf(chain);
        clientAuthorities = List.copyOf(clientAuthorities);
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("a TLS server needs a certificate");
        }
    }
}
