package dev.highlander.controlplane.apiserver.http;

import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.ClientContext;
import dev.highlander.pki.Credential;
import dev.highlander.pki.PkiException;
import dev.highlander.pki.Tls;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A test CA, with server and client certificates. */
public final class TestPki {
    public final CertificateAuthority authority;
    final Credential server;

    public TestPki() throws IOException {
        authority = CertificateAuthority.create("test-ca", InstantSource.system());
        server = authority.server(List.of("localhost", "127.0.0.1"));
    }

    public Tls tls() {
        return new Tls(server.key(), List.of(server.certificate()), List.of(authority.certificate()));
    }

    /** A client context that trusts the CA and presents the credential, if any. */
    public SSLContext client(@Nullable Credential shown) throws PkiException {
        return ClientContext.of(authority.certificate(), shown);
    }
}
