package dev.highlander.ownership.raft.tls;

import java.nio.file.Path;

/**
 * The PEM files for mTLS, named as in a Kubernetes TLS Secret. They may be replaced while the node runs, and new
 * connections then use the new files.
 *
 * @param ca {@code ca.crt}: the CA certificates that are trusted for peers
 * @param certificate {@code tls.crt}: this node's certificate, followed by any intermediates
 * @param key {@code tls.key}: this node's unencrypted private key
 */
public record TlsFiles(Path ca, Path certificate, Path key) {
    /** Returns the files {@code ca.crt}, {@code tls.crt} and {@code tls.key} in a directory. */
    public static TlsFiles in(Path folder) {
        return new TlsFiles(folder.resolve("ca.crt"), folder.resolve("tls.crt"), folder.resolve("tls.key"));
    }
}
