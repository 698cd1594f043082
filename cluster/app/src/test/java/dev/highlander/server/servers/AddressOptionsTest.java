package dev.highlander.server.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import dev.highlander.pki.ClusterPki;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressOptionsTest {
    private final AddressOptions options = new AddressOptions();

    @Test
    void aNetworkMeansTheMachinesOnlyAddressInIt() {
        List<InetAddress> own = List.of(InetAddress.ofLiteral("192.168.0.2"), InetAddress.ofLiteral("192.168.1.2"));
        assertThat(AddressOptions.inNetwork("192.168.1.0/24", own, Set::of)).isEqualTo(own.getLast());
        assertThatThrownBy(() -> AddressOptions.inNetwork("192.168.0.0/16", own, Set::of))
                .hasMessageContaining("has 2 addresses");
        assertThatThrownBy(() -> AddressOptions.inNetwork("10.0.0.0/8", own, Set::of))
                .hasMessageContaining("has 0 addresses");
        assertThatThrownBy(() -> AddressOptions.inNetwork("10.0.0.0/33", own, Set::of))
                .hasMessageContaining("from 0 to 32");
    }

    @Test
    void theKubeletPortDefaultsTo10250() {
        assertThat(endpoint()).isEmpty();
        options.address = "127.0.0.2";
        assertThat(endpoint()).contains(new InetSocketAddress("127.0.0.2", 10250));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            localhost     |       | --address localhost: expected an IPv4 address
            ::1           |       | --address ::1: expected an IPv4 address
            ''            |       | --address : expected an IPv4 address
            10.0.0.1:6443 |       | --address 10.0.0.1:6443: expected an IPv4 address
            0.0.0.0       |       | --address 0.0.0.0 is not an address of this machine
            203.0.113.77  |       | --address 203.0.113.77 is not an address of this machine
            127.0.0.1     | 65536 | --kubelet-port 65536: expected a port
                          | 1     | --kubelet-port requires --address
            """)
    void anInvalidOptionIsRejectedWithItsValue(@Nullable String address, @Nullable Integer port, String message) {
        options.address = address;
        options.kubeletPort = port;
        assertThatThrownBy(this::endpoint).isInstanceOf(UserError.class).hasMessageStartingWith(message);
    }

    @Test
    void besideAFloatingAddressTheServerKeepsItsLastOne(@TempDir Path pki) throws Exception {
        var _ = ClusterPki.open(pki, List.of("10.0.0.2"), InstantSource.system());
        List<InetAddress> own = List.of(InetAddress.ofLiteral("10.0.0.100"), InetAddress.ofLiteral("10.0.0.2"));

        assertThat(
                AddressOptions.inNetwork("10.0.0.0/24", own, () -> AddressOptions.namesIn(pki.resolve("server.crt"))))
                .isEqualTo(own.getLast());
    }

    private Optional<InetSocketAddress> endpoint() {
        return options.endpoint(() -> Path.of("missing.crt"));
    }
}
