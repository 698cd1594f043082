package dev.highlander.app;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Locale;
import java.util.Set;

/** Has a second processor make the JDK's tables that every API server needs, while the first reads the command line: a tenth of a start. */
final class HeadStart {
    private static final Set<String> SERVERS = Set.of("up", "apiserver");

    private HeadStart() {}

    /** Begins, if these arguments start a server; nobody waits for it. */
    static void give(String... arguments) {
        if (arguments.length > 0 && SERVERS.contains(arguments[0])) {
            Thread.ofPlatform().name("head-start").daemon().start(HeadStart::makeTables);
        }
    }

    private static void makeTables() {
        try {
            KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
            keys.initialize(new ECGenParameterSpec("secp256r1"));
            keys.generateKeyPair();
        } catch (GeneralSecurityException _) {
            return; // who makes the real keys will tell
        }
        // Jetty asks for them with its media types.
        Locale[] _ = Locale.getAvailableLocales();
    }
}
