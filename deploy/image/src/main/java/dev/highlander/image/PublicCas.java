package dev.highlander.image;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Collections;
import java.util.List;

/**
 * Removes the building machine's own CAs from a Java runtime. A distribution links its JDK's {@code cacerts} to the
 * machine's trust store, so a company's or a proxy's CA would otherwise be trusted wherever the runtime is installed.
 */
final class PublicCas {
    /** Where the package ca-certificates has Mozilla's list. An administrator's own CAs are elsewhere. */
    static final Path MOZILLA = Path.of("/usr/share/ca-certificates/mozilla");
    /** OpenJDK's build ends the alias of each CA that it bundles with this. */
    private static final String BUNDLED = " [jdk]";
    private static final String DEFAULT_PASSWORD = "changeit";

    private PublicCas() {}

    /** Rewrites a trust store with only the CAs that came with the JDK, and those in the folder {@code publicList}. */
    static void keepOnly(Path cacerts, Path publicList) throws IOException {
        try {
            KeyStore all = KeyStore.getInstance(cacerts.toFile(), DEFAULT_PASSWORD.toCharArray());
            // Java reads its trust store without a password, which would hide the entries of a PKCS #12 file.
            KeyStore kept = KeyStore.getInstance("JKS");
            kept.load(null, null);
            for (String alias : Collections.list(all.aliases())) {
                if (alias.endsWith(BUNDLED)) {
                    kept.setCertificateEntry(alias, all.getCertificate(alias));
                }
            }
            for (Path file : Files.isDirectory(publicList) ? Folders.files(publicList) : List.<Path>of()) {
                try (InputStream in = Files.newInputStream(file)) {
                    kept.setCertificateEntry(file.getFileName().toString(),
                            CertificateFactory.getInstance("X.509").generateCertificate(in));
                }
            }
            if (kept.size() == 0) {
                throw new IOException(
                        "the JDK's cacerts has no CA that is known to be public; install Mozilla's list in "
                                + publicList
                                + " (the package ca-certificates), or build with the JDK's original cacerts");
            }
            Files.delete(cacerts);
            try (OutputStream out = Files.newOutputStream(cacerts)) {
                kept.store(out, DEFAULT_PASSWORD.toCharArray());
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot select the public CAs of " + cacerts + ": " + e.getMessage(), e);
        }
    }
}
