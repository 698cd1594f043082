package dev.highlander.app.controller.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.OwnKey;
import dev.highlander.tls.PemCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;

class WebhookServerTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void overBudgetTheHeaviestCallerLosesItsLargestConnectionAndThenItsOldest() {
        List<String> closed = new ArrayList<>();
        ConnectionBudget<String> budget = new ConnectionBudget<>(10, closed::add);
        budget.open("review", "API server", 4);
        List.of("old", "large", "new").forEach(name -> budget.open(name, "pod", 2));
        budget.charge("large", 3);
        List.of("newer", "newest").forEach(name -> budget.open(name, "pod", 2));
        assertThat(closed).containsExactly("large", "old");
    }

    @Test
    void requestsThatNeverSendTheirBodyAreEvictedAndKeepNobodyOut() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("test", InstantSource.system());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[]{PemCertificates.trusting(List.of(authority.certificate()))}, null);
        Credential own = authority.server(List.of("127.0.0.1"));
        try (WebhookServer server = WebhookServer.startPerCaller(new InetSocketAddress(LOOPBACK, 0),
                new OwnKey(own.key(), List.of(own.certificate())), false,
                (_, caller) -> caller.getBytes(UTF_8));
                Socket oldest = announce(tls, server, 8 << 20);
                Socket _ = announce(tls, server, 8 << 20);
                Socket _ = announce(tls, server, 8 << 20);
                Socket tooLarge = announce(tls, server, 9 << 20);
                Socket review = announce(tls, server, 0)) {
            assertThat(oldest.getInputStream().readAllBytes()).as("a timeout would have a response").isEmpty();
            assertThat(tooLarge.getInputStream().readAllBytes()).asString(UTF_8).startsWith("HTTP/1.1 400");
            assertThat(review.getInputStream().readAllBytes()).asString(UTF_8).endsWith(LOOPBACK.getHostAddress());
        }
    }

    private static Socket announce(SSLContext tls, WebhookServer server, int length) throws IOException {
        Socket socket = tls.getSocketFactory().createSocket(LOOPBACK, server.port());
        socket.getOutputStream()
                .write(("POST / HTTP/1.1\r\nHost: hook\r\nContent-Length: " + length + "\r\n\r\n").getBytes(UTF_8));
        return socket;
    }
}
