package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublicCasTest {
    @Test
    void onlyBundledAndListedCasStay(@TempDir Path folder) throws Exception {
        char[] password = "changeit".toCharArray();
        KeyStore jdk = KeyStore.getInstance(Path.of(System.getProperty("java.home"), "lib/security/cacerts").toFile(),
                password);
        Iterator<String> samples = jdk.aliases().asIterator();
        KeyStore machine = KeyStore.getInstance("JKS");
        machine.load(null, null);
        for (String alias : List.of("bundled [jdk]", "debian:public.pem", "debian:company.pem", "fedora")) {
            machine.setCertificateEntry(alias, jdk.getCertificate(samples.next()));
        }
        Path cacerts = folder.resolve("cacerts");
        try (OutputStream out = Files.newOutputStream(cacerts)) {
            machine.store(out, password);
        }
        Path list = Files.createDirectory(folder.resolve("mozilla"));
        Files.write(list.resolve("public.crt"), machine.getCertificate("debian:public.pem").getEncoded());

        Files.writeString(folder.resolve("ca-bundle.trust.p11-kit"),
                "[p11-kit-object-v1]\n-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder().encodeToString(machine.getCertificate("fedora").getEncoded()));

        PublicCas.keepOnly(cacerts, list, List.of(folder));

        assertThat(Collections.list(KeyStore.getInstance(cacerts.toFile(), password).aliases()))
                .containsExactlyInAnyOrder("bundled [jdk]", "public.crt", "fedora");
    }
}
