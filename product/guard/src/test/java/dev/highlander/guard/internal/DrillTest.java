package dev.highlander.guard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.gate.GateStatus;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrillTest implements TimeSource {
    private final List<String> log = new ArrayList<>();
    private final Drill drill = new Drill(this::status, Duration.ofSeconds(10), this, log::add);
    private GateStatus.State state = GateStatus.State.RUNNING;
    private Duration now = Duration.ZERO;

    @Test
    void theAgentPausesForTwoLeasesOnceAndLogsTheProgramsEnd() throws IOException {
        request("gate");
        assertThat(drill.pausesAgent()).isTrue();
        state = GateStatus.State.DONE;
        now = Duration.ofSeconds(19);
        assertThat(drill.pausesAgent()).isTrue();

        state = GateStatus.State.RUNNING;
        now = Duration.ofSeconds(20);
        request("gate");
        assertThat(drill.pausesAgent()).isFalse();
        assertThat(log).containsExactly(Drill.STARTED + "gate", Drill.STOPPED + "gate");
    }

    @Test
    void aRequestForAnotherClaimHasNoEffect() throws IOException {
        request("earlier");
        assertThat(drill.pausesAgent()).isFalse();
    }

    private void request(String claim) throws IOException {
        drill.announce(
                "{\"object\": {\"metadata\": {\"annotations\": {\"" + Drill.ANNOTATION + "\": \"" + claim + "\"}}}}");
    }

    private Optional<GateStatus> status() {
        return Optional.of(new GateStatus("gate", state, 1, 0));
    }

    @Override
    public long nanos() {
        return now.toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        throw new AssertionError("a drill sets no timer");
    }
}
