package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.node.env.Environment;
import dev.highlander.controlplane.node.plan.Action;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HostLaunchTest {
    /** Otherwise a namespace under Pod Security's {@code baseline} could read the machine's files through {@code envFile}. */
    @ParameterizedTest
    @EnumSource
    void aHostProgramNeedsHostNetwork(HostProgram.Mode mode) {
        Pod pod = NodeFixture.pod("job", "true").build();
        Container main = pod.getSpec().getContainers().getFirst();
        new HostProgram(mode, "", "/etc/secret.env").applyTo(pod.getSpec(), main);
        pod.getSpec().setHostNetwork(false);
        Action.Start start = new Action.Start(main, new Attempt(new PodUid("1"), "main", 0), 0, false);

        assertThatThrownBy(
                () -> Launches.launch(pod, start, new Environment(Map.of(), List.of("true"), List.of()), List.of(),
                        Optional.empty(), "/", Optional.empty()))
                .isInstanceOf(StartRefused.class).hasMessageContaining("hostNetwork");
    }
}
