package dev.highlander.controlplane.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopbackAddressesTest {
    @Test
    void socketsOfEitherVersionAreReadFromTheKernelsTables() {
        assertThat(LoopbackAddresses.address("0A00600A:0035")).isEqualTo("10.96.0.10");
        assertThat(LoopbackAddresses.address("0000000000000000FFFF00000A00600A:0035")).isEqualTo("10.96.0.10");
        assertThat(LoopbackAddresses.address("00000000000000000000000001000000:0035")).isEmpty();
        assertThat(LoopbackAddresses.address("local_address")).isEmpty();
    }
}
