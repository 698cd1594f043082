package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.pipeline.status.UnknownStatus;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.luaj.vm2.Globals;
import org.luaj.vm2.LuaTable;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.lib.jse.JsePlatform;

/** Runs the health checks for Argo CD on the statuses that the controller writes. */
class ArgoHealthTest {
    private static final JsonMapper JSON = new JsonMapper();

    @ParameterizedTest
    @CsvSource({"Running, Running, true, Healthy", "Completed, Completed, true, Healthy",
        "Scheduled, Scheduled, true, Healthy",
        "Suspended, Suspended, true, Suspended", "Pending, InactiveCluster, false, Suspended",
        "Pending, ErrImagePull, false, Progressing",
        "BackingOff, BackOff, false, Progressing", "Stalled, ReadinessTimeout, false, Degraded",
        "Failed, RestartLimitReached, false, Degraded",
        "Refused, InvalidSpec, false, Degraded", "Scheduled, LastRunFailed, false, Degraded",
        "Scheduled, FailedCreate, false, Degraded"})
    void eachStatusHasItsHealth(Phase phase, String reason, boolean healthy, String expected) throws IOException {
        for (WorkloadKind kind : WorkloadKind.values()) {
            assertThat(health(kind, 1, status(phase, reason, healthy)))
                    .isEqualTo(expected + ": " + (healthy ? phase : "the cause"));
        }
    }

    @Test
    void aStatusThatIsMissingOutdatedOrUnknownIsNotHealthy() throws IOException {
        WorkloadStatus running = status(Phase.Running, "Running", true);

        assertThat(health(WorkloadKind.SERVICE, 1, null)).startsWith("Progressing");
        assertThat(health(WorkloadKind.SERVICE, 1, WorkloadStatus.UNKNOWN)).startsWith("Progressing");
        assertThat(health(WorkloadKind.SERVICE, 2, running)).startsWith("Progressing");
        assertThat(health(WorkloadKind.SERVICE, 1, UnknownStatus.of(running, Instant.EPOCH)))
                .startsWith("Unknown: no controller leads");
    }

    @ParameterizedTest
    @CsvSource({"Ready, Healthy", "Reconciling, Progressing", "Stalled, Degraded"})
    void aShardConfigHasTheHealthOfItsTrueCondition(String type, String expected) throws IOException {
        List<Condition> conditions = Stream.of(Condition.READY, Condition.RECONCILING, Condition.STALLED)
                .map(each -> Condition.of(each, each.equals(type), "Reason", "the cause", 1, List.of(), "")).toList();
        ShardConfigStatus status = new ShardConfigStatus(1, 1, 0, 0, 0, 0, null, conditions);

        assertThat(health("shard.io_ShardConfig", 1, status)).isEqualTo(expected + ": the cause");
        assertThat(health("shard.io_ShardConfig", 2, status)).startsWith("Progressing: No controller");
    }

    private static WorkloadStatus status(Phase phase, String reason, boolean healthy) {
        return new Finding(phase, reason, healthy ? "" : "the cause", healthy, healthy, healthy, "", Optional.empty())
                .status(Figures.ofProcess("", 0, 0), 1, WorkloadStatus.UNKNOWN, Instant.EPOCH);
    }

    private static String health(WorkloadKind kind, int generation, @Nullable WorkloadStatus status)
            throws IOException {
        return health("highlander.plexobject.io_" + kind.resourceKind(), generation, status);
    }

    private static String health(String groupAndKind, int generation, @Nullable Object status) throws IOException {
        String script = new KubernetesSerialization()
                .unmarshal(Files.readString(Path.of("argocd", "health.yaml")), ConfigMap.class).getData()
                .get("resource.customizations.health." + groupAndKind);
        ObjectNode resource = JSON.createObjectNode().set("status", JSON.valueToTree(status));
        resource.putObject("metadata").put("generation", generation);
        Globals lua = JsePlatform.standardGlobals();
        // Argo CD does not open these by default.
        List.of("string", "math", "io").forEach(library -> lua.set(library, LuaValue.NIL));
        lua.set("obj", value(resource));
        LuaValue health = lua.load(script).call();
        return health.get("status").checkjstring() + ": " + health.get("message").checkjstring();
    }

    private static LuaValue value(JsonNode node) {
        if (node.isValueNode()) {
            return node.isNull()
                    ? LuaValue.NIL
                    : node.isNumber() ? LuaValue.valueOf(node.asDouble()) : LuaValue.valueOf(node.asText());
        }
        LuaTable table = new LuaTable();
        if (node.isArray()) {
            node.forEach(element -> table.insert(0, value(element)));
        } else {
            node.properties().forEach(field -> table.set(field.getKey(), value(field.getValue())));
        }
        return table;
    }
}
