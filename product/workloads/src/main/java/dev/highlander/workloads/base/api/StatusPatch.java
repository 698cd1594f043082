package dev.highlander.workloads.base.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadStatus;
import java.util.stream.Stream;

/** Writes a status as a merge patch, with null for each empty field so that the patch removes it. */
public final class StatusPatch {
    private static final JsonMapper ALL = JsonMapper.builder()
            .withConfigOverride(WorkloadStatus.class,
                    o -> o.setInclude(JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, null)))
            .build();

    private StatusPatch() {}

    public static ObjectNode of(WorkloadStatus status) {
        ObjectNode written = ALL.valueToTree(status);
        for (String field : new String[]{"lastError", "lastTransitionTime", "podName", "selector", "lastScheduleTime",
            "lastResult", "nextScheduleTime"}) {
            if (written.path(field).asText().isEmpty()) {
                written.putNull(field);
            }
        }
        if (status.guard().equals(GuardStatus.NONE)) {
            written.putNull("guard");
        } else {
            ObjectNode guard = written.withObjectProperty("guard");
            Stream.of("outdatedPods", "remedy", "protection", "protectionMessage", "witnesses", "guardedContainers",
                    "passiveContainers", "unguardedContainers", "warnings")
                    .filter(field -> !guard.has(field)).forEach(guard::putNull);
        }
        return written;
    }
}
