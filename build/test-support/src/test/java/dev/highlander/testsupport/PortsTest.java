package dev.highlander.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void allocatorsThatKnowNothingOfEachOtherNeverReturnTheSamePort() {
        List<Ports> allocators = List.of(new Ports(), new Ports(), new Ports(), new Ports());
        List<Integer> ports = new ArrayList<>();
        // 40 of the 200 blocks: random blocks without a reservation would almost certainly collide.
        for (int i = 0; i < 490; i++) {
            allocators.forEach(allocator -> ports.add(allocator.allocate()));
        }

        assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port > 10_000 && port < 20_000);
    }

    @Test
    void aPortThatAnotherProgramListensOnIsLeftOut() throws IOException {
        Ports allocator = new Ports();
        int first = allocator.allocate();
        try (ServerSocket other = new ServerSocket(first + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(allocator.allocate()).isNotIn(first, other.getLocalPort());
        }
    }
}
