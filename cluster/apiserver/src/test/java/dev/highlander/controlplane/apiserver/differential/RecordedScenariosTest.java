package dev.highlander.controlplane.apiserver.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.replay.ServerInMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replays scenarios of custom resources against the responses that kube-apiserver 1.34.3 gave. */
class RecordedScenariosTest {
    @Test
    void everyRequestGetsTheResponseOfTheRealServer() throws IOException {
        List<Recording> recordings = new String(Sample.resource("custom-resources.jsonl"), StandardCharsets.UTF_8)
                .lines().map(Recording::parse).toList();
        try (ServerInMemory server = new ServerInMemory()) {
            Comparison comparison = new Comparison(server::send);
            for (Recording recording : recordings) {
                assertThat(comparison.replay(recording)).isEmpty();
            }
            assertThat(comparison.requests()).isPositive().isEqualTo(recordings.stream()
                    .flatMap(recording -> recording.outcomes().stream())
                    .filter(outcome -> !outcome.equals(Outcome.SKIPPED)).count());
        }
    }
}
