package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.generated.Campaign;
import dev.highlander.e2e.generated.CoreSeeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Generated shapes and operations beside their unguarded twins: see the package {@code generated}. */
@ExtendWith(EndToEnd.class)
class GeneratedCasesTest {
    /** The tag of the test that only {@code scripts/e2e generated} runs. */
    private static final String GENERATED = "generated";

    @Test
    @Tag(EndToEnd.CORE)
    void aWholePodAndAStandbyAreSafe(Cluster cluster) {
        assertSafe(cluster, campaign -> campaign.runSeeds(CoreSeeds.WHOLE_POD, CoreSeeds.STANDBY));
    }

    @Test
    @Tag(GENERATED)
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void everyCaseOfACampaignIsSafe(Cluster cluster) {
        assertThat(cluster.nodes()).as("the nodes of scripts/kubernetes up --nodes 3").hasSize(3);
        String seeds = System.getProperty("e2e.seeds", "");
        assertSafe(cluster, campaign -> seeds.isEmpty()
                ? campaign.runFor(Duration.ofMinutes(Long.getLong("e2e.minutes", 10)), Long.getLong("e2e.from", 1))
                : campaign.runSeeds(Stream.of(seeds.split(",", -1)).mapToLong(Long::parseLong).toArray()));
    }

    private static void assertSafe(Cluster cluster, Function<Campaign, List<String>> run) {
        try (ClusterTestbed testbed = new ClusterTestbed(cluster)) {
            assertThat(run.apply(new Campaign(testbed, Path.of(System.getProperty("e2e.logs"))))).as("failed cases")
                    .isEmpty();
        }
    }
}
