package dev.highlander.app.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.workloads.injected.manifest.Manifest;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class InjectCommandTest {
    private static final String CHART = """
            ---
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
              template: {spec: {containers: [{name: web, image: web, command: [run]}, {name: sync, image: 'sync:1'}]}}}}
            """;

    @Test
    void noContainerStaysUnguardedForAnUnreadableImage() {
        assertThatThrownBy(() -> inject("--offline")).hasMessageContainingAll("`sync:1`", "--entrypoint", "passive");
        assertThat(inject("--offline", "--entrypoint", "sync=/sync")).contains("GUARD_GATES")
                .isEqualTo(inject("--offline", "--strict", "--entrypoint", "sync=/sync"));
    }

    private static String inject(String... options) {
        return CommandLine.populateCommand(new InjectCommand(), options).edit(Manifest.read("chart", CHART), _ -> {});
    }
}
