package dev.highlander.pki;

import java.nio.file.Files;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;

/**
 * A kubeconfig file for one user. Its cluster, user and context are all named {@code highlander}.
 *
 * @param server the API server's URL, for example {@code https://127.0.0.1:6443}
 * @param authority the CA that issued the server's certificate
 * @param user the user's certificate and key
 */
public record Kubeconfig(URI server, X509Certificate authority, Credential user) {
    /** The file's text; it holds the user's key. */
    public String text() {
        return """
                apiVersion: v1
                kind: Config
                clusters:
                - name: highlander
                  cluster:
                    server: %s
                    certificate-authority-data: %s
                users:
                - name: highlander
                  user:
                    client-certificate-data: %s
                    client-key-data: %s
                contexts:
                - name: highlander
                  context:
                    cluster: highlander
                    user: highlander
                    namespace: default
                current-context: highlander
                preferences: {}
                """.formatted(server, base64(Pem.encode(authority)), base64(Pem.encode(user.certificate())),
                base64(Pem.encode(user.key(), user.certificate().getPublicKey())));
    }

    private static String base64(String pem) {
        return Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Writes the file atomically, with owner-only permissions.
     *
     * @throws PkiException if it cannot be written
     */
    public void write(Path file) throws PkiException {
        try {
            OwnerOnlyFiles.write(file, text().getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new PkiException("cannot write the kubeconfig " + file + ": " + e, e);
        }
    }

    /**
     * Atomically replaces a certificate and key that are embedded in any kubeconfig, and keeps the rest of its text.
     *
     * @param certificateData the present {@code client-certificate-data}
     * @param keyData the present {@code client-key-data}
     */
    public static void replaceCredential(Path file, String certificateData, String keyData, Credential next)
            throws PkiException {
        try {
            String text = Files.readString(file);
            if (!text.contains(certificateData) || !text.contains(keyData)) {
                throw new IOException("expected client-certificate-data and client-key-data, each on one line");
            }
            String replaced = text.replace(certificateData, base64(Pem.encode(next.certificate())))
                    .replace(keyData, base64(Pem.encode(next.key(), next.certificate().getPublicKey())));
            OwnerOnlyFiles.write(file.toRealPath(), replaced.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new PkiException("cannot write the kubeconfig " + file + ": " + e, e);
        }
    }
}
