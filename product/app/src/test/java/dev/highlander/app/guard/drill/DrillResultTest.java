package dev.highlander.app.guard.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrillResultTest {
    private static final Instant RENEWED = Instant.parse("2030-01-01T00:00:00Z");
    private static final Optional<DrillResult.Takeover> TAKEOVER = Optional
            .of(new DrillResult.Takeover("b", "node-2", 8, RENEWED.plusSeconds(15),
                    Optional.of(Duration.ofSeconds(1))));

    @Test
    void aTakeoverAfterTheStopPasses() {
        assertThat(result(Optional.of(12_800L), TAKEOVER).lines()).contains("Margin:    2.2 s", "Overlap:   0.0 s")
                .endsWith("PASSED");
    }

    @Test
    void anOverlapAnUnseenStopAndNoTakeoverFail() {
        assertThat(result(Optional.of(15_500L), TAKEOVER).lines()).contains("Overlap:   0.5 s").last().asString()
                .startsWith("FAILED: two copies");
        assertThat(result(Optional.empty(), TAKEOVER).failure().orElseThrow()).contains("cannot be excluded");
        assertThat(result(Optional.of(12_800L), Optional.empty()).failure())
                .contains("no standby took over within 30.0 s");
    }

    @Test
    void theReportLeadsWithTheTimeUntilReadyAndNamesWhatIsUnproven() {
        assertThat(replacement("node-2", true).lines())
                .startsWith(
                        "Ready:     again after 6 min 21 s, counted from the last renewal; 3 s of that after the takeover")
                .endsWith("Volume:    claim data moved from node-1 to node-2", "Unproven:  that it leaves", "PASSED");
    }

    @Test
    void aReplacementOnTheSameNodeFailsUnlessThatIsAllowed() {
        assertThat(replacement("node-1", true).failure().orElseThrow()).contains("the same node");
        assertThat(replacement("node-1", false).lines()).noneMatch(line -> line.startsWith("Volume:"))
                .anyMatch(line -> line.startsWith("Warning:   a took over on the same node")).endsWith("PASSED");
    }

    private static DrillResult result(Optional<Long> stoppedMillis, Optional<DrillResult.Takeover> takeover) {
        return new DrillResult(DrillScope.STANDBY, "a", "node-1", RENEWED, stoppedMillis.map(RENEWED::plusMillis),
                takeover, Duration.ofSeconds(30));
    }

    private static DrillResult replacement(String node, boolean needsOtherNode) {
        return new DrillResult(new DrillScope(false, needsOtherNode, List.of("data"), List.of("that it leaves")), "a",
                "node-1", RENEWED, Optional.of(RENEWED.plusSeconds(13)),
                Optional.of(new DrillResult.Takeover("a", node, 8, RENEWED.plusSeconds(378),
                        Optional.of(Duration.ofSeconds(3)))),
                Duration.ofSeconds(381));
    }
}
