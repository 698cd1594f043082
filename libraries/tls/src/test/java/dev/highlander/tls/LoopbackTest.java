package dev.highlander.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopbackTest {
    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LOCALHOST:80", "127.0.0.1", "127.8.9.10:5000", "[::1]",
        "[0:0:0:0:0:0:0:1]:443"})
    void loopbackIsRecognised(String authority) {
        assertThat(Loopback.isAuthority(authority)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost.example.org", "127.0.0.1.example.org:80", "127.0.0.999", "10.0.0.1", "[::]",
        "0.0.0.0:80",
        "127.0.0.1:5432,db:5432"})
    void whatOnlyLooksLikeItIsNot(String authority) {
        assertThat(Loopback.isAuthority(authority)).isFalse();
    }
}
