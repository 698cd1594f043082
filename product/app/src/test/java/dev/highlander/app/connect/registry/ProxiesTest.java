package dev.highlander.app.connect.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                 | a.test      | true
            ''                 | localhost   | false
            ''                 | 127.0.0.2   | false
            ''                 | [::1]       | false
            *                  | a.test      | false
            b.test, A.test     | a.test      | false
            a.test             | x.a.test    | false
            a.test             | xa.test     | true
            .a.test            | a.test      | true
            *.a.test           | x.a.test    | false
            a.test:443         | a.test      | false
            a.test:5000        | a.test      | true
            192.0.2.0/25       | 192.0.2.127 | false
            192.0.2.0/25       | 192.0.2.128 | true
            192.0.2.0/25       | a.test      | true
            192.0.2.1:443      | 192.0.2.1   | false
            2.1                | 192.0.2.1   | true
            2001:db8::/32      | [2001:db8::1] | false
            [2001:db8::1]:443  | [2001:db8::1] | false
            """)
    void noProxyExcludesHostsDomainsAndBlocks(String noProxy, String host, boolean proxied) throws IOException {
        Proxies proxies = new Proxies(Map.of("HTTPS_PROXY", "proxy.test:3128", "no_proxy", noProxy));
        assertThat(proxies.select("https", host, 443).isPresent()).isEqualTo(proxied);
    }

    @Test
    void eachSchemeHasItsVariableAndUpperCaseWins() throws IOException {
        Proxies proxies = new Proxies(Map.of("HTTPS_PROXY", "http://upper.test", "https_proxy", "http://lower.test"));
        assertThat(proxies.select("https", "a.test", 443)).contains(URI.create("http://upper.test:80"));
        assertThat(proxies.select("http", "a.test", 80)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"socks5://me:sesame@proxy.test:1080", "http://me:sesame @proxy.test"})
    void anInvalidValueIsNamedButNotShown(String value) {
        assertThatThrownBy(() -> new Proxies(Map.of("https_proxy", value)).select("https", "a.test", 443))
                .hasMessageContaining("HTTPS_PROXY").hasMessageNotContaining("sesame").hasNoCause();
    }
}
