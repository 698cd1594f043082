package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Database.Version;
import dev.highlander.testsupport.ChildProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@code highlander bench soak} beside a guarded PostgreSQL on a ReadWriteOnce volume, which its faults of nodes and the API server hit too. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.THREE_NODES)
@Timeout(value = 7, unit = TimeUnit.DAYS)
class VolumeSoakTest {
    /** No fault of the soak hits it. */
    private static final String SPARED_NODE = "node-3";
    /** Beyond the longest fault, the kubelet's back-off after it, and a failover. */
    private static final Duration LONGEST_OUTAGE = Duration.ofMinutes(5);

    @Test
    void nothingRunsTwiceAndNoCommitIsLost(Cluster cluster) throws Exception {
        cluster.kubectl("cordon " + SPARED_NODE);
        try (Database database = Database.guarded(cluster, new Version(Release.CHART, Release.TAG, SPARED_NODE, true),
                "ReadWriteOnce")) {
            database.start();

            int exitCode = soak(cluster);

            Map<Instant, Duration> outages = database.gapsOver(Duration.ofSeconds(2));
            outages.forEach((began, length) -> System.out.printf("%s no commit for %d s%n", began, length.toSeconds()));
            database.assertIntact();
            assertThat(outages.values()).allSatisfy(length -> assertThat(length).isLessThan(LONGEST_OUTAGE));
            assertThat(exitCode).as("the soak's exit code").isZero();
        }
    }

    private static int soak(Cluster cluster) throws IOException, InterruptedException {
        String minutes = System.getProperty("e2e.minutes", "");
        Path timeline = Path.of(System.getProperty("e2e.logs"), "soak-timeline.txt");
        ProcessBuilder command = new ProcessBuilder("./highlander", "bench", "soak", "--kubernetes",
                cluster.folder().toString(), "--minutes", minutes.isEmpty() ? "60" : minutes, "--seed",
                System.getProperty("e2e.from"), "--timeline", timeline.toString());
        Process soak = ChildProcesses.start(command.redirectErrorStream(true));
        try (BufferedReader output = soak.inputReader()) {
            output.lines().forEach(System.out::println);
            return soak.waitFor();
        } finally {
            soak.destroy();
        }
    }
}
