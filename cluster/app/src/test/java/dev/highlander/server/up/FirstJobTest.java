package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.internal.NativeGate;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The README's first steps. It starts processes but stays in the unit tier, so that {@code mvn verify} shows that {@code up} works. */
@EnabledOnOs(OS.LINUX)
class FirstJobTest {
    @Test
    void upRunsAJobOnRequest(@TempDir Path folder) throws Exception {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
        Path result = folder.resolve("result");
        try (RunningWorld world = RunningWorld.start(folder, """
                workloads:
                  cronJobs:
                    - name: backup
                      schedule: "0 0 29 2 *"
                      script: {strict: true, commands: ["echo saved > '%s'"]}
                """.formatted(result))) {
            await().until(() -> world.workload("backup").path("healthy").asBoolean());

            RunningWorld.Printed run = world.cli("run", "backup", "--wait");

            assertThat(run.code()).as("%s", run).isZero();
            assertThat(run.err()).contains("Succeeded");
            assertThat(result).hasContent("saved");
        }
    }
}
