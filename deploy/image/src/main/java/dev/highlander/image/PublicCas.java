package dev.highlander.image;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.Collections;
import java.util.List;

/**
 * Removes the building machine's own CAs from a Java runtime. A distribution links its JDK's {@code cacerts} to the
 * machine's trust store, so a company's or a proxy's CA would otherwise be trusted wherever the runtime is installed.
 */
final class PublicCas {
    /** Where the package ca-certificates has Mozilla's list. An administrator's own CAs are elsewhere. */
    static final Path MOZILLA = Path.of("/usr/share/ca-certificates/mozilla");
    /** The same on Fedora and RHEL, Arch and SUSE. These also list distrusted CAs, so they only select among the JDK's. */
    static final List<Path> TRUST_SOURCES = List.of(Path.of("/usr/share/pki/ca-trust-source"),
            Path.of("/usr/share/ca-certificates/trust-source"), Path.of("/usr/share/pki/trust"));
    /** OpenJDK's build ends the alias of each CA that it bundles with this. */
    private static final String BUNDLED = " [jdk]";
    private static final String DEFAULT_PASSWORD = "changeit";

    private PublicCas() {}

    /** Rewrites a trust store with only the CAs that came with the JDK, and those of the distribution. */
    static void keepOnly(Path cacerts, Path publicList, List<Path> trustSources) throws IOException {
        String distributed = readWithoutLineBreaks(trustSources);
        try {
            KeyStore all = KeyStore.getInstance(cacerts.toFile(), DEFAULT_PASSWORD.toCharArray());
            // Java reads its trust store without a password, which would hide the entries of a PKCS #12 file.
            KeyStore kept = KeyStore.getInstance("JKS");
            kept.load(null, null);
            for (String alias : Collections.list(all.aliases())) {
                String encoded = Base64.getEncoder().encodeToString(all.getCertificate(alias).getEncoded());
                if (alias.endsWith(BUNDLED) || distributed.contains(encoded)) {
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

    /** Reads the distribution's p11-kit files, which hold certificates as PEM. An administrator's own are in subfolders. */
    private static String readWithoutLineBreaks(List<Path> folders) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path folder : folders) {
            if (Files.isDirectory(folder)) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.p11-kit")) {
                    for (Path file : files) {
                        Files.readAllLines(file, StandardCharsets.ISO_8859_1).forEach(text::append);
                    }
                }
            }
        }
        return text.toString();
    }
}
