package dev.highlander.resources.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IpLiteralTest {
    @ParameterizedTest
    @ValueSource(strings = {"0", "127.1", "127.0.1", "127.0.0.1", "255.255.255.255", "010.0.0.1", "4294967295", "::",
        "::1",
        "[::1]", "::ffff:127.0.0.1", "2001:db8::7"})
    void aLiteralIsParsedAsTheJdkDoes(String text) {
        assertThat(IpLiteral.parse(text)).contains(InetAddress.ofLiteral(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "256.0.0.1", "1.2.3.256", "1.2.3.4.5", "1..2", "4294967296", "[127.0.0.1]",
        "127.0.0.1:80", "host:80", "[::1", ":::"})
    void anythingElseIsRejected(String text) {
        assertThat(IpLiteral.parse(text)).isEmpty();
    }
}
