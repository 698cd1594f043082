package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.fleet.Span;
import io.fabric8.kubernetes.api.model.Quantity;
import org.junit.jupiter.api.Test;

class SimulationFileTest {
    @Test
    void aNumberIsThatManyNodes() {
        assertThat(SimulationFile.read("--simulated-nodes", "1000")).isEqualTo(Simulation.ofNodes(1000));
        assertThatThrownBy(() -> SimulationFile.read("--simulated-nodes", "99999999")).isInstanceOf(UserError.class)
                .hasMessageContaining("more than 50000");
        assertThatThrownBy(() -> SimulationFile.read("--simulated-nodes", "many"))
                .hasMessage("--simulated-nodes many: expected a number of nodes, or a file that describes them");
    }

    @Test
    void parsesNodesAndPodBehavior() {
        Simulation simulation = SimulationFile.parse("s.yaml", """
                nodes:
                  - {name: small, count: 5, cpu: 4}
                  - {name: gpu, count: 2, resources: {nvidia.com/gpu: 8}, labels: {disk: ssd}}
                pods:
                  - match: {app: web}
                    starts: 1s..3s
                  - runs: 10s
                    fails: 5
                """);
        assertThat(simulation.nodes()).hasSize(2);
        assertThat(simulation.nodes().getFirst().capacity()).containsEntry("cpu", new Quantity("4"));
        assertThat(simulation.nodes().getLast().capacity()).containsEntry("nvidia.com/gpu", new Quantity("8"));
        assertThat(simulation.pods().getFirst().course().starts()).isEqualTo(Span.parse("1s..3s"));
        assertThat(simulation.pods().getLast().course().runs()).contains(Span.parse("10s"));
    }

    @Test
    void reportsInvalidFieldsWithTheirLocation() {
        assertThatThrownBy(() -> SimulationFile.parse("s.yaml", "nodes:\n  - {count: -1, cpus: 3}\n"))
                .isInstanceOf(UserError.class).hasMessageContaining("s.yaml:2").hasMessageContaining("cpus")
                .hasMessageContaining("count");
        assertThatThrownBy(() -> SimulationFile.parse("s.yaml", "nodes: [{count: 1}]\npods: [{starts: soon}]"))
                .isInstanceOf(UserError.class).hasMessageContaining("s.yaml: 'soon': expected a time such as");
    }
}
