package dev.highlander.pki;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a cluster's keys and certificates in one directory: {@code ca}, {@code server} and one per client, each as
 * {@code NAME.crt} and {@code NAME.key}.
 *
 * <p>A missing certificate is created. One that expires within a month, was signed by another CA or lacks a name is
 * reissued. The CA key and the service account key are kept when their certificates are renewed. A corrupt file is
 * never overwritten, because the user may have supplied it.
 */
public final class ClusterPki {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterPki.class);
    private static final Duration RENEWED_BEFORE = Duration.ofDays(30);

    private static final String SERVICE_ACCOUNTS = "service-accounts";

    private final Path folder;
    private final InstantSource clock;
    private final CertificateAuthority authority;
    private final List<String> names;
    private volatile Credential server;
    /** The client certificates in use, by file name. */
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    private record Client(String user, List<String> groups, Credential credential) {}

    private ClusterPki(Path folder, InstantSource clock, CertificateAuthority authority, Set<String> names,
            Credential server) {
        this.folder = folder;
        this.clock = clock;
        this.authority = authority;
        this.names = List.copyOf(names);
        this.server = server;
    }

    /**
     * Loads the CA and the server certificate, creating or renewing them if necessary.
     *
     * @param folder the directory; created if missing
     * @param furtherNames the server's DNS names and IP addresses in addition to those of {@link ServerNames}
     * @param clock the wall clock
     * @throws PkiException if a file is corrupt or cannot be written; the message names it
     */
    public static ClusterPki open(Path folder, Collection<String> furtherNames, InstantSource clock)
            throws PkiException {
        CertificateAuthority authority = authority(folder, clock);
        Set<String> names = ServerNames.with(furtherNames);
        Credential server = read(folder, "server");
        if (server == null || !good(server, authority, clock) || !ServerNames.covers(server.certificate(), names)) {
            server = authority.server(names);
            write(folder, "server", server);
        }
        return new ClusterPki(folder, clock, authority, names, server);
    }

    private static CertificateAuthority authority(Path folder, InstantSource clock) throws PkiException {
        Credential own = read(folder, "ca");
        if (own != null) {
            if (own.certificate().getBasicConstraints() < 0) {
                throw new PkiException(folder.resolve("ca.crt") + " is not a CA certificate", null);
            }
            if (own.validFor(RENEWED_BEFORE, clock.instant())) {
                return new CertificateAuthority(own, clock);
            }
            LOG.warn("event=authority-renewed folder={} reason=\"the old CA certificate expires {}\"", folder,
                    own.certificate().getNotAfter().toInstant());
            if (own.issuedBy(own.certificate()) && own.key().getAlgorithm().equals("EC")) {
                CertificateAuthority extended = new CertificateAuthority(own, clock).extended();
                writeCertificate(folder, "ca", extended.own());
                return extended;
            }
        }
        CertificateAuthority made = CertificateAuthority.create("highlander-ca", clock);
        write(folder, "ca", made.own());
        return made;
    }

    private static boolean good(Credential leaf, CertificateAuthority authority, InstantSource clock) {
        return leaf.validFor(RENEWED_BEFORE, clock.instant()) && leaf.issuedBy(authority.certificate());
    }

    /** Whether a certificate needs renewal: it expires within a month or was issued by another CA. */
    public boolean isDue(Credential leaf) {
        return !good(leaf, authority, clock);
    }

    /** The cluster's CA. */
    public CertificateAuthority authority() {
        return authority;
    }

    /**
     * Renews the server certificate if it expires within a month. For long-running processes.
     *
     * @return whether {@link #server} and {@link #tls} have changed
     */
    public synchronized boolean renewServer() throws PkiException {
        if (good(server, authority, clock)) {
            return false;
        }
        Credential made = authority.server(names);
        write(folder, "server", made);
        server = made;
        return true;
    }

    /**
     * Whether the CA is valid for at least another month; logs a warning if not. Only {@link #open} renews the CA,
     * because its new certificate must be distributed.
     */
    public boolean authorityLasts() {
        boolean lasts = authority.own().validFor(RENEWED_BEFORE, clock.instant());
        if (!lasts) {
            LOG.warn("event=authority-ends folder={} at={} expected=\"a restart, which renews it\"", folder,
                    authority.certificate().getNotAfter().toInstant());
        }
        return lasts;
    }

    /** The server's certificate and key. */
    public Credential server() {
        return server;
    }

    /** The TLS configuration for an HTTPS server. */
    public Tls tls() {
        Credential shown = server;
        return new Tls(shown.key(), List.of(shown.certificate()), List.of(authority.certificate()));
    }

    /**
     * Loads a client certificate, or issues one if it is missing or due for renewal.
     *
     * @param file the base name of its files, for example {@code admin}
     * @param user the user's name
     * @param groups the user's groups
     */
    public Credential client(String file, String user, List<String> groups) throws PkiException {
        Credential credential = read(folder, file);
        if (credential != null && !good(credential, authority, clock) && file.equals(SERVICE_ACCOUNTS)) {
            // Keep the key, so that existing tokens stay valid. Token verification ignores the certificate.
            credential = authority.reissue(credential);
            writeCertificate(folder, file, credential);
        } else if (credential == null || !good(credential, authority, clock)) {
            credential = authority.client(user, groups);
            write(folder, file, credential);
        }
        clients.put(file, new Client(user, List.copyOf(groups), credential));
        return credential;
    }

    /** The key that signs the tokens of service accounts: made once, and never replaced. */
    public KeyPair serviceAccountKey() throws PkiException {
        Credential credential = client(SERVICE_ACCOUNTS, "highlander-service-accounts", List.of());
        return new KeyPair(credential.certificate().getPublicKey(), credential.key());
    }

    /**
     * Like {@link #client}, for long-lived clients. The supplier returns the current certificate from memory, including
     * renewals by {@link #renew}.
     */
    public Supplier<Credential> renewedClient(String file, String user, List<String> groups) throws PkiException {
        Credential _ = client(file, user, groups);
        return () -> Objects.requireNonNull(clients.get(file)).credential();
    }

    /**
     * Renews the server certificate and the client certificates in use if they expire within a month. A file lock
     * serializes processes that share the directory.
     */
    public synchronized void renew() throws IOException {
        try (FileChannel channel = FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE); FileLock _ = channel.lock()) {
            boolean _ = renewServer();
            for (Map.Entry<String, Client> each : Map.copyOf(clients).entrySet()) {
                Credential _ = client(each.getKey(), each.getValue().user(), each.getValue().groups());
            }
        }
    }

    /** The expiry time of each certificate in use, by file name. */
    public Map<String, Instant> expiries() {
        Map<String, Instant> ends = new TreeMap<>();
        ends.put("ca", authority.certificate().getNotAfter().toInstant());
        ends.put("server", server.certificate().getNotAfter().toInstant());
        clients.forEach((file, client) -> ends.put(file, client.credential().certificate().getNotAfter().toInstant()));
        return ends;
    }

    /**
     * Creates or renews a peer's mTLS files: {@code ca.crt}, {@code tls.crt} and {@code tls.key}, as in a Kubernetes
     * TLS Secret.
     *
     * @param peerFolder the directory; created if missing
     * @param name the peer's common name
     * @param addresses its DNS names and IP addresses; not empty
     */
    public void peer(Path peerFolder, String name, Collection<String> addresses) throws PkiException {
        Credential present = read(peerFolder, "tls");
        if (present == null || !good(present, authority, clock)
                || !ServerNames.covers(present.certificate(), Set.copyOf(addresses))) {
            write(peerFolder, "tls", authority.peer(name, addresses));
        }
        try {
            OwnerOnlyFiles.write(peerFolder.resolve("ca.crt"), bytes(Pem.encode(authority.certificate())));
        } catch (IOException e) {
            throw new PkiException("cannot write ca.crt to " + peerFolder + ": " + e, e);
        }
    }

    private static @Nullable Credential read(Path folder, String name) throws PkiException {
        Path certificateFile = folder.resolve(name + ".crt");
        Path keyFile = folder.resolve(name + ".key");
        if (!Files.exists(keyFile)) {
            // The key is written first, and a certificate is useless without it.
            return null;
        }
        if (!Files.exists(certificateFile)) {
            LOG.warn("event=certificate-missing file={} action=made-again", certificateFile);
            return null;
        }
        Credential credential;
        try {
            credential = new Credential(Pem.privateKey(keyFile), Pem.certificates(certificateFile).getFirst());
        } catch (PkiException e) {
            throw new PkiException(e.getMessage() + ", or remove both certificate and key to have them regenerated", e);
        }
        if (!credential.belongsTogether()) {
            throw new PkiException(keyFile + " is not the key of " + certificateFile
                    + "; put the right one there, or remove both to have them regenerated", null);
        }
        return credential;
    }

    private static void write(Path folder, String name, Credential credential) throws PkiException {
        try {
            // Delete the old certificate first, so that a crash cannot leave it next to the new key.
            Files.deleteIfExists(folder.resolve(name + ".crt"));
            OwnerOnlyFiles.write(folder.resolve(name + ".key"),
                    bytes(Pem.encode(credential.key(), credential.certificate().getPublicKey())));
            OwnerOnlyFiles.write(folder.resolve(name + ".crt"), bytes(Pem.encode(credential.certificate())));
        } catch (IOException e) {
            throw new PkiException("cannot write " + name + ".key and " + name + ".crt to " + folder + ": " + e, e);
        }
    }

    /** Atomically replaces only the certificate, so that a crash cannot leave a retained key without one. */
    private static void writeCertificate(Path folder, String name, Credential credential) throws PkiException {
        try {
            OwnerOnlyFiles.write(folder.resolve(name + ".crt"), bytes(Pem.encode(credential.certificate())));
        } catch (IOException e) {
            throw new PkiException("cannot write " + name + ".crt to " + folder + ": " + e, e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
