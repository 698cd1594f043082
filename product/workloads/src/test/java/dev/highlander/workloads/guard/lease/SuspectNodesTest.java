package dev.highlander.workloads.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class SuspectNodesTest {
    private Instant now = Instant.EPOCH;
    private final SuspectNodes suspects = new SuspectNodes(() -> now);

    @Test
    void aNodeIsSuspectUntilTheLatestOfItsTimes() {
        suspects.suspect("b", now.plusSeconds(120));
        suspects.suspect("b", now.plusSeconds(15));
        suspects.suspect("a", now.plusSeconds(15));
        suspects.suspect("", now.plusSeconds(15));
        assertThat(suspects.names()).containsExactly("a", "b");
        now = now.plusSeconds(15);
        assertThat(suspects.names()).containsExactly("b");
        now = now.plusSeconds(105);
        assertThat(suspects.names()).isEmpty();
    }

    @Test
    void withTooManySuspectNodesOnlyTheLatestAreListed() {
        for (int i = 1; i <= 201; i++) {
            suspects.suspect("n" + i, now.plusSeconds(i));
        }
        assertThat(suspects.names()).hasSize(200).doesNotContain("n1");
    }
}
