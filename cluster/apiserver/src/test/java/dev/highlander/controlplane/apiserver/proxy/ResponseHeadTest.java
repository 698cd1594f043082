package dev.highlander.controlplane.apiserver.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseHeadTest {
    @Test
    void theNextProtocolsBytesStayUnread() throws IOException {
        InputStream input = stream(
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: SPDY/3.1\r\nX-A: 1\r\nx-a: 2\r\n\r\n\nframe");

        ResponseHead head = ResponseHead.read(input);

        assertThat(head.status()).isEqualTo(101);
        assertThat(head.headers()).containsEntry("upgrade", "SPDY/3.1").containsEntry("x-a", "1, 2");
        assertThat(input).hasContent("\nframe");
    }

    @Test
    void aTruncatedEndlessOrForeignResponseIsRefused() {
        // With assertions enabled, Jetty can only reject the headers of a response whose status is an error.
        for (String response : List.of("HTTP/1.1 101 OK\r\n", "SSH-2.0-OpenSSH_10.0\r\n\r\n",
                "HTTP/1.1 500 Error\r\n" + "A: b\r\n".repeat(20_000) + "\r\n")) {
            assertThatIOException().isThrownBy(() -> ResponseHead.read(stream(response)))
                    .withMessageContaining("backend");
        }
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
    }
}
