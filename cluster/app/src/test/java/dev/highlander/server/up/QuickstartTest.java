package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.Configuration;
import dev.highlander.resources.Workload;
import dev.highlander.server.node.RuntimeKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QuickstartTest {
    @Test
    void theProcessRuntimeGetsHostPrograms() {
        assertThat(workloads(RuntimeKind.HOST, false)).hasSize(3).allMatch(QuickstartTest::isHostProgram);
        assertThat(workloads(RuntimeKind.PROCESS, false)).hasSize(3).allMatch(QuickstartTest::isHostProgram);
    }

    @ParameterizedTest
    @EnumSource(names = {"HOST", "PROCESS"}, mode = EnumSource.Mode.EXCLUDE)
    void anotherRuntimeGetsContainers(RuntimeKind runtime) {
        assertThat(workloads(runtime, false)).hasSize(3).noneMatch(QuickstartTest::isHostProgram);
    }

    @Test
    void simulatedNodesGetContainers() {
        assertThat(workloads(RuntimeKind.PROCESS, true)).hasSize(3).noneMatch(QuickstartTest::isHostProgram);
    }

    private static List<Workload> workloads(RuntimeKind runtime, boolean simulatedNodes) {
        return Configuration.load(Quickstart.file(ChildUp.home(), runtime, simulatedNodes), Map.of()).config()
                .workloads();
    }

    private static boolean isHostProgram(Workload workload) {
        return workload.spec().orElseThrow().template().isHostProgram();
    }
}
