package dev.highlander.controlplane.apiserver.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.replay.ServerInMemory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Records the seeds that a file lacks, if there is a real server, and replays all. {@code scripts/differential} runs it. */
@EnabledIfSystemProperty(named = "differential.recording", matches = ".+")
class CustomResourceDifferentialTest {
    /** The share of requests that may differ without a matching {@link KnownDifference}. */
    private static final double TOLERATED = 0.001;

    private final long first = Long.getLong("differential.first", 1);
    private final long last = Long.getLong("differential.last", 500);
    private final Path file = Path.of(System.getProperty("differential.recording"));

    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void bothServersAgree() throws Exception {
        String url = System.getProperty("differential.url", "");
        if (!url.isEmpty()) {
            new Recorder(Server.at(url, Path.of(System.getProperty("differential.credentials"))), file)
                    .record(LongStream.rangeClosed(first, last));
        }
        try (ServerInMemory server = new ServerInMemory(); Stream<String> lines = Files.lines(file)) {
            Comparison comparison = new Comparison(server::send);
            Selection selection = new Selection();
            for (Iterator<Recording> all = lines.map(Recording::parse).iterator(); all.hasNext();) {
                Recording recording = all.next();
                if (recording.seed() >= first && recording.seed() <= last && comparison.replay(recording).isEmpty()) {
                    selection.offer(recording);
                }
            }
            Files.write(Path.of("target", "custom-resource-differences.jsonl"), comparison.report());
            Files.writeString(Path.of("target", "custom-resources.jsonl"), selection.lines());
            System.out.println(comparison.summary());
            assertThat(comparison.seeds()).as("recorded seeds from %d to %d", first, last).isEqualTo(last - first + 1);
            assertThat((double) comparison.unexplained() / comparison.requests())
                    .as("share of unexplained differences; see target/custom-resource-differences.jsonl")
                    .isLessThan(TOLERATED);
        }
    }
}
