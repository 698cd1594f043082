package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.resources.config.NotificationConfig.Encryption;
import dev.highlander.resources.config.NotificationConfig.Mail;
import jakarta.mail.Header;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.subethamail.smtp.auth.EasyAuthenticationHandlerFactory;
import org.subethamail.smtp.auth.LoginFailedException;
import org.subethamail.smtp.helper.SimpleMessageListener;
import org.subethamail.smtp.server.SMTPServer;

/** Against an SMTP server on loopback, which takes mail only for {@code ops@example.test}. */
@Tag("integration")
class MailerTest {
    private static final String OPS = "ops@example.test";
    private static final String PASSWORD = "a sécret";
    private static final String INJECTION = "\r\nBcc: other@example.test\r\n.\r\nRSET\r\n";
    private static final Message FAILED = new Message("default", "default", "one", "http://console",
            List.of(Notice.of(NoticeType.RunFailed,
                    "cronjob/shop/backup" + INJECTION, 60, "code 3" + INJECTION,
                    "2027-03-01T12:00:00.123456789Z first é😀\n" + "x".repeat(5000) + INJECTION + "last line")));

    @TempDir
    private Path directory;
    @AutoClose("stop")
    private @Nullable SMTPServer server;
    private final List<byte[]> received = new CopyOnWriteArrayList<>();
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private Map<String, String> environment = Map.of();

    @ParameterizedTest
    @EnumSource(names = {"starttls", "tls"})
    void aMessageArrivesAfterALoginAndItsTextAddsNoHeader(Encryption encryption) throws Exception {
        start(encryption, "127.0.0.1");
        assertThat(send(encryption, PASSWORD + "\r\n", OPS)).isEqualTo(Delivery.SUCCESS);

        assertThat(logins).containsExactly("highlander");
        assertThat(received).hasSize(1);
        MimeMessage mail = new MimeMessage(null, new ByteArrayInputStream(received.getFirst()));
        assertThat(Collections.list(mail.getAllHeaders())).map(Header::getName).containsExactlyInAnyOrder("Received",
                "Date", "From", "To", "Subject", "Message-ID",
                "MIME-Version", "Content-Type", "Content-Transfer-Encoding", "Auto-Submitted");
        assertThat(mail.getSubject()).startsWith("[Highlander] cronjob shop/backup");
        assertThat(mail.getMessageID()).contains(FAILED.id());
        assertThat(mail.getContent().toString()).containsSubsequence("code 3", "first é😀", "...", "last line")
                .doesNotContain("123456789");
    }

    @ParameterizedTest
    @CsvSource({"none,starttls,127.0.0.1,true", "starttls,starttls,other.test,true", "tls,tls,other.test,true",
        "starttls,starttls,127.0.0.1,false", "tls,tls,127.0.0.1,false"})
    void nothingIsSentWithoutVerifiedTls(Encryption offered, Encryption wanted, String certifiedName, boolean trusted)
            throws Exception {
        start(offered, certifiedName);
        if (!trusted) {
            trustNewAuthority();
        }
        Delivery delivery = send(wanted, PASSWORD, OPS);

        assertThat(delivery.status()).isEqualTo(Delivery.Status.RETRY);
        assertThat(delivery.error()).contains("TLS");
        assertThat(logins).isEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void theGreetingHasAFullNameOrAnAddress() throws Exception {
        start(Encryption.starttls, "127.0.0.1");
        assertThat(send(Encryption.starttls, PASSWORD, OPS)).isEqualTo(Delivery.SUCCESS);

        assertThat(new String(received.getFirst(), UTF_8))
                .containsPattern("^Received: from (\\[127\\.0\\.0\\.1]|[-\\w.]+\\.[a-zA-Z][-\\w]*) ");
    }

    @Test
    void aWrongPasswordIsRetriedAndNotQuoted() throws Exception {
        start(Encryption.starttls, "127.0.0.1");
        Delivery delivery = send(Encryption.starttls, "mistyped", OPS);

        assertThat(delivery.status()).isEqualTo(Delivery.Status.RETRY);
        assertThat(delivery.error()).contains("rejected the login").doesNotContain("mistyped");
    }

    @Test
    void aRejectedRecipientIsRetriedOnlyIfNobodyHasTheMessage() throws Exception {
        start(Encryption.starttls, "127.0.0.1");
        assertThat(send(Encryption.starttls, PASSWORD, "gone@example.test").status()).isEqualTo(Delivery.Status.RETRY);

        Delivery partial = send(Encryption.starttls, PASSWORD, "gone@example.test", OPS);
        assertThat(partial.status()).isEqualTo(Delivery.Status.REJECTED);
        assertThat(partial.error()).contains("rejected the recipient gone@example.test");
        assertThat(received).hasSize(1);
    }

    @Test
    void theMachinesAuthoritiesCountUnlessACaFileIsGiven() throws Exception {
        start(Encryption.tls, "127.0.0.1");
        environment = Map.of("SSL_CERT_FILE",
                Files.move(directory.resolve("ca"), directory.resolve("bundle")).toString());
        assertThat(send(Encryption.tls, PASSWORD, OPS)).isEqualTo(Delivery.SUCCESS);

        trustNewAuthority();
        assertThat(send(Encryption.tls, PASSWORD, OPS).error()).contains("TLS");
    }

    private Delivery send(Encryption encryption, String password, String... to) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), password);
        return new Mailer(new Mail("127.0.0.1", Optional.of(requireNonNull(server).getPortAllocated()), encryption,
                Optional.of(directory.resolve("ca")).filter(Files::exists).map(Path::toString),
                Optional.of("highlander"), Optional.of(file.toString()), "cron@example.test", List.of(to)), environment)
                .send(FAILED, Duration.ofMinutes(1), Duration.ofMinutes(1));
    }

    private void start(Encryption encryption, String certifiedName) throws Exception {
        SSLContext tls = serving(trustNewAuthority().server(List.of(certifiedName)));
        SMTPServer.Builder builder = SMTPServer.port(0).bindAddress(InetAddress.ofLiteral("127.0.0.1"))
                .hostName("mail.test").requireAuth()
                .simpleMessageListener(new Mailbox())
                .authenticationHandlerFactory(new EasyAuthenticationHandlerFactory((name, password, _) -> {
                    logins.add(name);
                    if (!password.equals(PASSWORD)) {
                        throw new LoginFailedException();
                    }
                }));
        server = switch (encryption) {
            case starttls -> builder.enableTLS().requireTLS().startTlsSocketFactory(tls).build();
            case tls -> builder.serverSocketFactory(tls).build();
            case none -> builder.build();
        };
        server.start();
    }

    private CertificateAuthority trustNewAuthority() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("mail", InstantSource.system());
        Files.write(directory.resolve("ca"), authority.certificate().getEncoded());
        return authority;
    }

    private static SSLContext serving(Credential credential) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("server", credential.key(), new char[0], new X509Certificate[]{credential.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private final class Mailbox implements SimpleMessageListener {
        @Override
        public boolean accept(String from, String recipient) {
            return recipient.equals(OPS);
        }

        @Override
        public void deliver(String from, String recipient, InputStream data) throws IOException {
            received.add(data.readAllBytes());
        }
    }
}
