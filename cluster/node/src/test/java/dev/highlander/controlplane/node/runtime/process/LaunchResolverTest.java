package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.HostProgram;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LaunchResolverTest {
    private final LaunchResolver resolver = new LaunchResolver(Machines.detected(), () -> Map.of("SHOP", "orders"));

    LaunchResolverTest() throws Exception {}

    @Test
    void containersInheritNoVariables() throws Exception {
        HostProgram host = new HostProgram(HostProgram.Mode.PROCESS, "", "");

        assertThat(variablesOf(launch("main").host(host))).containsKey("SHOP");
        assertThat(variablesOf(launch("main"))).doesNotContainKey("SHOP");
    }

    private static LaunchBuilder launch(String container) {
        return new LaunchBuilder(new Attempt(new PodUid("pod"), container, 0), List.of("true"));
    }

    private Map<String, String> variablesOf(LaunchBuilder launch) throws Exception {
        return resolver.resolve(launch.build()).program().environment();
    }
}
