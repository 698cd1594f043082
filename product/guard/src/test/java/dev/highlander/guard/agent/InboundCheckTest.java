package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InboundCheckTest {
    private final Set<String> dropped = new HashSet<>();
    private final InboundCheck first = new InboundCheck((ip, _) -> !dropped.contains(ip));
    private final InboundCheck second = new InboundCheck((ip, _) -> !dropped.contains(ip));

    @Test
    void aHolderThatAloneCannotBeReachedHandsOver() throws IOException {
        assertThat(report(second, "b", "a", 7)).isEmpty();
        dropped.add("a");
        String report = report(second, "b", "a", 7).orElseThrow();
        assertThat(first.isConfirmed(pod("a", report), 8)).as("with another epoch").isFalse();
        assertThat(first.isConfirmed(pod("a", report), 7)).isTrue();
    }

    @Test
    void aPolicyThatIsolatesAllPodsMovesNothing() throws IOException {
        dropped.addAll(Set.of("a", "b"));
        assertThat(first.isConfirmed(pod("a", report(second, "b", "a", 7).orElseThrow()), 7)).isFalse();
    }

    @Test
    void aPolicyThatIsolatesEveryHolderMovesTheProgramOnce() throws IOException {
        dropped.add("a");
        assertThat(first.isConfirmed(pod("a", report(second, "b", "a", 7).orElseThrow()), 7)).isTrue();
        dropped.clear();
        dropped.add("b");
        assertThat(report(first, "a", "b", 8)).isEmpty();
    }

    @Test
    void aRefusedConnectionCountsAsReachable() throws IOException {
        int port;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            port = server.getLocalPort();
            assertThat(InboundCheck.connect("127.0.0.1", port)).isTrue();
        }
        assertThat(InboundCheck.connect("127.0.0.1", port)).isTrue();
        assertThat(InboundCheck.connect("no address", port)).isFalse();
    }

    private static Optional<String> report(InboundCheck standby, String own, String holder, long epoch)
            throws IOException {
        for (int i = 0; i < 2; i++) {
            assertThat(standby.report(pod(own, ""), pod(holder, ""), epoch)).isEmpty();
        }
        return standby.report(pod(own, ""), pod(holder, ""), epoch);
    }

    private static PodView pod(String ip, String report) throws IOException {
        return new PodView(Json.flatten(
                """
                        {"metadata": {"annotations": {"%s": "%s"}},
                         "spec": {"initContainers": [{"name": "highlander-guard", "env": [{"name": "GUARD_READINESS_PORT", "value": "80"}]}]},
                         "status": {"podIP": "%s", "conditions": [{"type": "ContainersReady", "status": "True"}]}}
                        """
                        .formatted(InboundCheck.ANNOTATION, report, ip)));
    }
}
