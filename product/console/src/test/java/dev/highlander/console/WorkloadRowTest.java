package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.internal.WorkloadRow;
import dev.highlander.console.model.WorkloadStatusView;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadRowTest {
    @ParameterizedTest
    @CsvSource({"Pending,'',5,true", "Replacing,'',5,true", "Pending,'',31,false", "Pending,no such user,5,false",
        "BackingOff,'',5,false"})
    void aWorkerIsStartingOnlyBrieflyAndWithoutAnError(String phase, String error, int seconds, boolean starting) {
        WorkloadStatusView worker = new WorkloadStatusView(WorkloadStatusView.Kind.PROCESS, "default", "worker", false,
                false, phase, 0,
                Optional.of(Instant.EPOCH), error, "config.yaml", Map.of());

        assertThat(new WorkloadRow(worker, false).starting(Instant.ofEpochSecond(seconds))).isEqualTo(starting);
    }
}
