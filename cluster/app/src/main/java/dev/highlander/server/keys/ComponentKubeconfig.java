package dev.highlander.server.keys;

import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.PkiException;
import dev.highlander.server.roles.Access;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The kubeconfig of a process that {@code up --nodes} starts. The process reads it again by itself. */
public final class ComponentKubeconfig implements Renewals.Renewal {
    private final Access access;
    private final ClusterPki pki;
    private final URI server;
    private final Path file;
    private @Nullable Credential written;

    public ComponentKubeconfig(Access access, ClusterPki pki, URI server, Path file) {
        this.access = access;
        this.pki = pki;
        this.server = server;
        this.file = file;
    }

    @Override
    public void run() throws PkiException {
        if (written == null || (pki.isDue(written) && pki.authorityLasts())) {
            written = access.write(pki, List.of("127.0.0.1"), server, file);
        }
    }
}
