package dev.highlander.workloads.guard.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramLimits;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SpareCapacityTest {
    private static final Map<String, String> PLAIN = Map.of(HostProgram.NODE_LABEL, "true");
    private static final Map<String, String> FAILOVER = Map.of(HostProgram.NODE_LABEL, "true",
            HostProgram.FAILOVER_NODE_LABEL, "true");

    private final List<Node> nodes = List.of(server("one"), server("two"), server("three"));
    private final Map<String, List<Pod>> active = new HashMap<>();

    @Test
    void theRoomOfAllOtherServersCounts() {
        workers("one", 4, FAILOVER);
        workers("two", 2, FAILOVER);
        workers("three", 2, FAILOVER);
        assertThat(SpareCapacity.shortage("one", nodes, active)).isEmpty();

        workers("three", 1, FAILOVER);
        assertThat(SpareCapacity.shortage("one", nodes, active))
                .isEqualTo("the other servers have no room for 1 of its workers: Too many host programs with failover"
                        + " (the limit is 4; raise it with --max-failover-programs)");
    }

    @Test
    void aWorkerThatIsTiedToItsServerNeedsNoRoomElsewhere() {
        workers("two", 10, PLAIN);
        workers("three", 10, PLAIN);
        workers("one", 3, Map.of(HostProgram.NODE_LABEL, "true", "kubernetes.io/hostname", "one"));
        assertThat(SpareCapacity.shortage("one", nodes, active)).isEmpty();

        workers("one", 2, PLAIN);
        assertThat(SpareCapacity.shortage("one", nodes, active)).contains("2 of its workers", "--max-programs");
    }

    private void workers(String server, int count, Map<String, String> selector) {
        for (int i = 0; i < count; i++) {
            active.computeIfAbsent(server, _ -> new ArrayList<>()).add(new PodBuilder().withNewMetadata().endMetadata()
                    .withNewSpec().withNodeName(server).withNodeSelector(selector).endSpec().build());
        }
    }

    private static Node server(String name) {
        Map<String, Quantity> allocatable = new HashMap<>(Map.of("pods", new Quantity("110")));
        new ProgramLimits(10, 4).asResources()
                .forEach((resource, limit) -> allocatable.put(resource, new Quantity(limit.toString())));
        return new NodeBuilder().withNewMetadata().withName(name).withLabels(FAILOVER)
                .addToLabels("kubernetes.io/hostname", name).endMetadata().withNewSpec().endSpec().withNewStatus()
                .withAllocatable(allocatable).addNewCondition().withType("Ready").withStatus("True").endCondition()
                .endStatus().build();
    }
}
