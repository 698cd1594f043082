package dev.highlander.console.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.console.CapturedLog;
import dev.highlander.console.internal.Caller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessTest {
    private static final String READS = "reads-0123456789abcdef";
    private static final String OPERATES = "operates-0123456789abcdef";

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-03-14T12:00:00Z"));
    @TempDir
    Path folder;
    private Access access;

    @BeforeEach
    void open() throws IOException {
        access = Access.by(List.of(
                TokenFile.open(Role.READ, Files.writeString(folder.resolve("read"), "# of March\n" + READS + "\n")),
                TokenFile.open(Role.OPERATE, Files.writeString(folder.resolve("operate"), OPERATES))), Optional.empty(),
                false, null,
                now::get);
    }

    private Optional<Role> role(String token) {
        return access.role("Bearer " + token, "", Optional.empty());
    }

    private Optional<Role> session(String session) {
        return access.role("", session, Optional.empty());
    }

    @Test
    void aTokenGrantsTheRoleOfItsFile() {
        assertThat(role(READS)).contains(Role.READ);
        assertThat(role(OPERATES)).contains(Role.OPERATE);
        assertThat(role(OPERATES + "x")).isEmpty();
        assertThat(role("")).isEmpty();
        assertThat(access.role("Basic " + OPERATES, "", Optional.empty())).isEmpty();
        assertThat(Role.OPERATE.covers(Role.READ)).isTrue();
        assertThat(Role.READ.covers(Role.OPERATE)).isFalse();
    }

    @Test
    void removingATokenRevokesItAndItsSessions() throws IOException {
        String session = access.open("Bearer " + READS).orElseThrow();
        assertThat(session(session)).contains(Role.READ);
        Files.writeString(folder.resolve("read"), "another-0123456789abcdef\n");
        assertThat(role(READS)).isEmpty();
        assertThat(session(session)).isEmpty();
        assertThat(role("another-0123456789abcdef")).contains(Role.READ);
        Files.delete(folder.resolve("read"));
        assertThat(role("another-0123456789abcdef")).as("a file that is away for a moment").contains(Role.READ);
    }

    @Test
    void aSessionEndsAndCannotBeProlongedByItsHolder() {
        String session = access.open("Bearer " + OPERATES).orElseThrow();
        assertThat(session(session)).contains(Role.OPERATE);
        assertThat(session).doesNotContain(OPERATES);
        String later = Long.toString(now.get().plusSeconds(1_000_000).getEpochSecond());
        assertThat(session(later + session.substring(session.indexOf('.')))).isEmpty();
        assertThat(session("." + session)).isEmpty();
        assertThat(session("x".repeat(5000))).isEmpty();
        now.set(now.get().plus(Sessions.LIFETIME));
        assertThat(session(session)).isEmpty();
        assertThat(access.open("Bearer nobody-0123456789abcdef")).isEmpty();
    }

    @Test
    void aShortLineDoesNotKeepARemovedTokenValidAndIsLoggedOnce() throws IOException {
        try (CapturedLog log = new CapturedLog("dev.highlander.console.access")) {
            Files.writeString(folder.resolve("read"), "\uFEFFanother-0123456789abcdef\r\nshort\r\n");

            assertThat(role(READS)).isEmpty();
            assertThat(role("short")).isEmpty();
            assertThat(role("another-0123456789abcdef")).contains(Role.READ);
            assertThat(log.lines("credential-ignored file=\"" + folder)).hasSize(1);
        }
    }

    @Test
    void aFileThatStaysUnreadableGrantsNothingUntilItIsBack() throws IOException {
        Files.delete(folder.resolve("read"));
        assertThat(role(READS)).isPresent();
        now.set(now.get().plus(CredentialFile.GRACE));
        assertThat(role(READS)).isEmpty();

        Files.writeString(folder.resolve("read"), READS);
        assertThat(role(READS)).isPresent();
        Files.delete(folder.resolve("read"));
        assertThat(role(READS)).as("another short absence").isPresent();
    }

    @Test
    void aCertificateKeepsItsRoleBesideAnotherOrganisation() throws CertificateException {
        // O=developers+O=highlander:operate,CN=ops, as Go encodes two organisations.
        String pem = """
                -----BEGIN CERTIFICATE-----
                MIIBkTCCAUOgAwIBAgIUKtlyEf6v3d6Ay9JCLYvMlBiCU3AwBQYDK2VwMD4xLjAR
                BgNVBAoMCmRldmVsb3BlcnMwGQYDVQQKDBJoaWdobGFuZGVyOm9wZXJhdGUxDDAK
                BgNVBAMMA29wczAeFw0yNzAxMDgxMjIxMDhaFw0yNzAxMDkxMjIxMDhaMD4xLjAR
                BgNVBAoMCmRldmVsb3BlcnMwGQYDVQQKDBJoaWdobGFuZGVyOm9wZXJhdGUxDDAK
                BgNVBAMMA29wczAqMAUGAytlcAMhAJOHX/Micvy5U5SjW/AyqhSk/Ao2WYjRdixZ
                Te/wwe6do1MwUTAdBgNVHQ4EFgQUPFb4mNlsnG85qFinLVetV9DtADYwHwYDVR0j
                BBgwFoAUPFb4mNlsnG85qFinLVetV9DtADYwDwYDVR0TAQH/BAUwAwEB/zAFBgMr
                ZXADQQDRrcKpjdPSSyw3SK/XcbsatFDnojaHtj/wcwe9sCz1LHcaconYz3pVaMCu
                Hn47fuGGVAKgbZhRbgK4TE6+VMMA
                -----END CERTIFICATE-----
                """;
        X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));

        assertThat(access.caller("", "", Optional.of(certificate)))
                .contains(new Caller("ops", Role.OPERATE, List.of()));
    }

    @Test
    void anUnusableTokenFileIsRejectedWithARemedy() throws IOException {
        Path file = folder.resolve("tokens");
        assertThatThrownBy(() -> TokenFile.open(Role.READ, file)).hasMessageContaining("cannot be read");
        Files.writeString(file, "# nothing\n\n");
        assertThatThrownBy(() -> TokenFile.open(Role.READ, file)).hasMessageContaining("has no token")
                .hasMessageContaining("openssl rand -hex 32");
        Files.writeString(file, "secret\n");
        assertThatThrownBy(() -> TokenFile.open(Role.READ, file)).hasMessageContaining("less than 16 characters")
                .hasMessageNotContaining("secret");
    }
}
