package dev.highlander.bench.raft.node;

import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;

/** A temporary CA that issues certificates for the nodes of one group. */
public final class NodeCertificates {
    private final CertificateAuthority authority;

    private NodeCertificates(CertificateAuthority authority) {
        this.authority = authority;
    }

    /** Creates a CA. */
    public static NodeCertificates make(InstantSource clock) throws IOException {
        return new NodeCertificates(CertificateAuthority.create("raft bench", clock));
    }

    /**
     * Writes a node's {@code ca.crt}, {@code tls.crt} and {@code tls.key}.
     *
     * @param folder the directory to create
     * @param id the node's id
     * @param addresses the certificate's subject alternative names
     */
    public void write(Path folder, String id, List<String> addresses) throws IOException {
        Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(
                PosixFilePermissions.fromString("rwx------")));
        Credential credential = authority.peer(id, addresses);
        Files.writeString(folder.resolve("ca.crt"), Pem.encode(authority.certificate()));
        Files.writeString(folder.resolve("tls.crt"), Pem.encode(credential.certificate()));
        Files.writeString(folder.resolve("tls.key"),
                Pem.encode(credential.key(), credential.certificate().getPublicKey()));
    }
}
