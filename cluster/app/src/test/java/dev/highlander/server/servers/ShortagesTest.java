package dev.highlander.server.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.pressure.Reserve;
import dev.highlander.controlplane.node.pressure.Signal;
import dev.highlander.workloads.report.notify.ServerProblem;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShortagesTest {
    private final List<String> warnings = new ArrayList<>();
    private final Shortages shortages = new Shortages(Path.of("/data"), warnings::add);

    @Test
    void aShortageThatComesAndGoesIsOneWarning() {
        measure(0, 900, 500);
        measure(1, 2000, 500);
        measure(2, 800, 500);
        assertThat(warnings).singleElement().asString().startsWith("only 900 MiB are free on the disk of /data");
        assertThat(shortages.current()).containsOnlyKeys(ServerProblem.LOW_DISK);

        measure(7, 2000, 50);
        assertThat(warnings).hasSize(2).last().asString().startsWith("only 50 MiB of memory");
        assertThat(shortages.current()).containsOnlyKeys(ServerProblem.LOW_MEMORY);
    }

    private void measure(long minute, long diskMebibytes, long memoryMebibytes) {
        shortages.update(Map.of(Signal.DISK, new Reserve(diskMebibytes << 20, 1L << 34), Signal.MEMORY,
                new Reserve(memoryMebibytes << 20, 1L << 30)), Instant.ofEpochSecond(minute * 60));
    }
}
