package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.ProcessResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class HeapLimitTest {
    private static final long MEBI = 1 << 20;

    @Test
    void aClustersSmallHeapIsLeftAloneAndACrowdedOneMayDouble() {
        assertThat(HeapLimit.clusterLimit(0)).isEqualTo(256 * MEBI);
        assertThat(HeapLimit.clusterLimit(100 * MEBI)).isEqualTo(256 * MEBI);
        assertThat(HeapLimit.clusterLimit(500 * MEBI)).isEqualTo(1_032 * MEBI);
    }

    @Test
    void promotedGarbageDoesNotGrowTheHeap() throws Exception {
        assertThat(Integer.parseInt(churn("-XX:+UseSerialGC"))).as("largest heap in MiB").isLessThan(48);
    }

    @Test
    void anotherCollectorIsLeftAlone() throws Exception {
        assertThat(churn("-XX:+UseG1GC")).isEqualTo("no limit");
    }

    private static String churn(String collector) throws IOException, InterruptedException {
        return ProcessResult.of(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                collector,
                "-Xms16m", "-Xmn6m", "-Xmx512m", "-cp", System.getProperty("java.class.path"), Churn.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)).successfulOutput();
    }

    /** Allocates 400 MB, of which the last 4 MB are live: long enough to be promoted. Prints the largest heap. */
    static final class Churn {
        private Churn() {}

        public static void main(String[] arguments) {
            Optional<HeapLimit> limit = HeapLimit.ofOldGeneration();
            if (limit.isEmpty()) {
                System.out.print("no limit");
                return;
            }
            byte[][] live = new byte[4_000][];
            long largest = 0;
            for (int round = 0; round < 100; round++) {
                Arrays.setAll(live, _ -> new byte[1_000]);
                limit.get().enforce();
                largest = Math.max(largest, Runtime.getRuntime().totalMemory());
            }
            System.out.print(largest >> 20);
        }
    }
}
