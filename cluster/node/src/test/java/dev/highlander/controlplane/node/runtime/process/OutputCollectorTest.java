package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.logs.LogStream;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputCollectorTest {
    private static final String BURST = "progress\n".repeat(60_000);

    private final Path folder;
    private final OutputCollector collector;

    OutputCollectorTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.collector = new OutputCollector(new AttemptDirectory(new Attempt(new PodUid("pod"), "main", 0), folder),
                _ -> {}, Optional.empty());
    }

    @Test
    void anErrorFollowsTheBurstThatItOvertook() throws IOException {
        append("stdout", BURST);
        append("stderr", "the disk is full\n");
        collector.collect();
        append("stdout", "still in the pipe\n");

        collector.finish();

        assertThat(log(LogOptions.ALL.lastLines(2))).isEqualTo("still in the pipe\nthe disk is full\n");
    }

    @Test
    void anEndlessBurstDoesNotHoldErrorsBack() throws IOException {
        append("stderr", "slow query\n");
        for (int turn = 0; turn < 2; turn++) {
            append("stdout", BURST);
            collector.collect();
        }
        collector.close();

        assertThat(log(LogOptions.ALL.lastLines(1))).isEqualTo("slow query\n");
    }

    @Test
    void anUnfinishedLineIsShownAndIsStoredWholeOnceItEnds() throws IOException {
        append("stdout", "begun\ntaking the lock... ");
        collector.collect();
        assertThat(log(LogOptions.ALL)).isEqualTo("begun\ntaking the lock... ");
        assertThat(log(LogOptions.ALL.lastLines(0))).isEmpty();

        append("stderr", "slow query\n");
        collector.collect();
        assertThat(log(LogOptions.ALL)).isEqualTo("begun\nslow query\ntaking the lock... ");

        append("stdout", "done\n");
        collector.collect();
        assertThat(log(LogOptions.ALL)).isEqualTo("begun\nslow query\ntaking the lock... done\n");
        collector.close();
    }

    private void append(String stream, String text) throws IOException {
        Path file = Files.writeString(folder.resolve(stream), text, StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        Files.setLastModifiedTime(file, FileTime.fromMillis(stream.equals("stdout") ? 1_010 : 1_000));
    }

    private String log(LogOptions options) throws IOException {
        try (LogStream stream = new LogStream(collector, options)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
