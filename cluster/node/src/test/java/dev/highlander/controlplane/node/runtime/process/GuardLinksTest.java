package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** scripts/quickstart-as-user runs the real gate and agent over these links. */
class GuardLinksTest {
    @TempDir
    Path pod;

    @Test
    void theAgentSeesTheStatusOfEachGate() throws IOException {
        Files.writeString(links("main", "").resolve("gate/status"), "of main");
        Files.writeString(links("proxy", "sidecar.proxy").resolve("gate/status"), "of proxy");

        Path agent = links("agent", "");

        assertThat(agent.resolve("gate/status")).hasContent("of main");
        assertThat(agent.resolve("gate/sidecar.proxy/status")).hasContent("of proxy");
    }

    @Test
    void eachGateFindsItsVolumesFromItsStatusDirectoryEvenIfOtherVolumesHaveTheirNames() throws IOException {
        volume("bin");
        volume("agent");
        for (Path root : List.of(links("main", ""), links("proxy", "sidecar.proxy"))) {
            assertThat(root.resolve("gate/../bin").toRealPath()).isEqualTo(volume("tools"));
            assertThat(root.resolve("gate/../agent").toRealPath()).isEqualTo(volume("grant"));
        }
    }

    @Test
    void onlyTheGuardsPathsAreRelocated() {
        GuardLinks links = new GuardLinks(Path.of("/a"));

        assertThat(links.relocate(List.of("/.highlander/bin/highlander-gate", "run", "--", "ls", "/data")))
                .containsExactly("/a/guard/bin/highlander-gate", "run", "--grant", "/a/guard/agent/grant", "--status",
                        "/a/guard/gate/status", "--", "ls", "/data");
        assertThat(links.relocate(List.of("/.highlander/bin/highlander-gate", "probe", "/.highlander/gate/status")))
                .containsExactly("/a/guard/bin/highlander-gate", "probe", "/a/guard/gate/status");
    }

    @Test
    void otherMountPathsGetNoLinks() {
        assertThat(List.of("/data", "/.highlander/../up", "/.highlander//etc")).noneMatch(
                target -> GuardLinks.areNeeded(Isolation.NONE, List.of(new Mount("data", pod, target, false))));
    }

    private Path links(String container, String statusSubPath) throws IOException {
        GuardLinks links = new GuardLinks(Files.createDirectory(pod.resolve(container)));
        links.create(List.of(new Mount("tools", volume("tools"), "/.highlander/bin", true),
                new Mount("grant", volume("grant"), "/.highlander/agent", true),
                new Mount("status", volume("status/" + statusSubPath), "/.highlander/gate", false)), Isolation.NONE);
        return links.root();
    }

    private Path volume(String name) throws IOException {
        return Files.createDirectories(pod.resolve("volumes").resolve(name)).toRealPath();
    }
}
