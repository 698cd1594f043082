package dev.highlander.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates libpq's {@code sslmode}, {@code sslrootcert} and {@code sslkey} to JDBC driver properties with the same
 * effect.
 */
final class TlsSettings {
    /** The {@code sslrootcert} that stands for the CAs which the platform trusts. */
    static final String SYSTEM = "system";

    private static final Logger LOG = LoggerFactory.getLogger(TlsSettings.class);
    private static final List<String> MODES = List.of("disable", "allow", "prefer", "require", "verify-ca",
            "verify-full");

    private TlsSettings() {}

    /** Adds to the driver's properties what follows from them and from the files in {@code ~/.postgresql}. */
    static void complete(Map<String, String> properties, String home) {
        Path defaults = Path.of(home, ".postgresql");
        useIfPresent(properties, "sslrootcert", defaults.resolve("root.crt"));
        if (Files.exists(defaults.resolve("postgresql.key"))) {
            useIfPresent(properties, "sslcert", defaults.resolve("postgresql.crt"));
            useIfPresent(properties, "sslkey", defaults.resolve("postgresql.key"));
        }
        String root = properties.get("sslrootcert");
        String mode = properties.get("sslmode");
        if (mode != null && MODES.stream().noneMatch(mode::equalsIgnoreCase)) {
            throw new IllegalArgumentException("sslmode '" + mode + "', expected one of " + String.join(", ", MODES));
        }
        if (SYSTEM.equals(root)) {
            if (mode != null && !mode.equalsIgnoreCase("verify-full")) {
                throw new IllegalArgumentException("sslmode '" + mode
                        + "' with sslrootcert=system would accept anybody's certificate, expected verify-full");
            }
            properties.put("sslmode", "verify-full");
        } else if (root != null && "require".equalsIgnoreCase(mode)) {
            if (Files.exists(Path.of(root))) {
                properties.put("sslmode", "verify-ca");
            } else {
                LOG.warn("store=postgres event=server-not-verified reason=\"sslrootcert {} does not exist\"", root);
            }
        }
        String key = properties.get("sslkey");
        if (SYSTEM.equals(root) || (key != null && isPem(Path.of(key)))) {
            properties.putIfAbsent("sslfactory", PemSslFactory.class.getName());
        }
    }

    private static void useIfPresent(Map<String, String> properties, String name, Path file) {
        if (Files.exists(file)) {
            properties.putIfAbsent(name, file.toString());
        }
    }

    /** Keys in DER and PKCS#12 are left to the driver. */
    private static boolean isPem(Path key) {
        try {
            return Files.readString(key, StandardCharsets.ISO_8859_1).contains("PRIVATE KEY-----");
        } catch (IOException ignored) {
            // The driver reports the file when a server asks for the key.
            return false;
        }
    }
}
