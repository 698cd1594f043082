package dev.highlander.workloads.base.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusPatchTest {
    @Test
    void aMessageThatNoLongerAppliesIsRemoved() {
        JsonNode guard = StatusPatch
                .of(WorkloadStatus.UNKNOWN.with(GuardStatus.NONE.withProtection("Protected", "", List.of("witness"))))
                .path("guard");
        assertThat(guard.path("protection").asText()).isEqualTo("Protected");
        assertThat(guard.path("witnesses")).hasSize(1);
        assertThat(guard.path("protectionMessage").isNull()).isTrue();
    }
}
