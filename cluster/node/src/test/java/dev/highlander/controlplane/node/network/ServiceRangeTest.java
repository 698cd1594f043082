package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceRangeTest {
    @Test
    void derivesWellKnownAddressesAndBoundsFromCidr() {
        ServiceRange range = ServiceRange.parse("10.97.128.0/20");
        assertThat(range).hasToString("10.97.128.0/20");
        assertThat(range.apiServer()).isEqualTo("10.97.128.1");
        assertThat(range.nameServer()).isEqualTo("10.97.128.10");
        assertThat(range.addresses().size()).isEqualTo(4096);
        assertThat(range.contains("10.97.143.255")).isTrue();
        assertThat(range.contains("10.97.144.0")).isFalse();
        assertThat(range.contains("fe80::1")).isFalse();
        assertThat(ServiceRange.parse("200.0.0.0/8").contains("200.255.0.1")).isTrue();
    }

    @Test
    void rejectsInvalidCidr() {
        for (String wrong : List.of("10.96.0.0", "10.96.0.0/33", "10.96.0.0/4", "10.96.0.1/16", "10.300.0.0/16",
                "services/16", "")) {
            assertThatThrownBy(() -> ServiceRange.parse(wrong)).isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected");
        }
    }
}
