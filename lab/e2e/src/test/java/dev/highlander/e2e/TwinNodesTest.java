package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.NODE;
import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.Twin.Instance;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Events of a whole node. Every program runs on the first node, and every standby on another. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
class TwinNodesTest {
    private final Cluster cluster;
    private final Twins twins;

    TwinNodesTest(Cluster cluster) {
        this.cluster = cluster;
        this.twins = new Twins(cluster, Twins.ALL_PROGRAMS);
    }

    @BeforeEach
    void startOnTheFirstNode() {
        String[] others = cluster.client().nodes().list().getItems().stream()
                .filter(node -> !Boolean.TRUE.equals(node.getSpec().getUnschedulable())).map(Cluster::name)
                .filter(name -> !name.equals(NODE)).toArray(String[]::new);
        assertThat(others).as("schedulable nodes besides " + NODE + "; scripts/e2e nodes starts one").isNotEmpty();
        cluster.kubectl("cordon", others);
        try {
            twins.startInjected(0);
            twins.awaitServing();
        } finally {
            cluster.kubectl("uncordon", others);
        }
        twins.setStandbys(1);
    }

    @AfterEach
    void remove() {
        twins.close();
    }

    @Test
    void aDrainStopsAProgramCleanly() {
        String apps = String.join(",", twins.all().stream().map(Twin::name).toList());
        try {
            twins.compareStop("drain", _ -> cluster.kubectl("drain " + NODE + " --delete-emptydir-data --timeout=2m",
                    "--pod-selector=app in (" + apps + ")"));
        } finally {
            cluster.kubectl("uncordon " + NODE);
        }
    }

    @Test
    void onANodeThatIsCutOffOnlyTheGuardedProgramStops() {
        Map<Twin, Instance> instances = twins.awaitServing();
        cluster.script("cut", List.of(NODE));
        try {
            await("every standby has taken over").until(() -> instances.entrySet().stream().allMatch(
                    each -> !each.getKey().isGuarded() || each.getKey().records().starts() > each.getValue().start()));

            instances.forEach((twin, instance) -> assertThat(twin.process(instance).isPresent())
                    .as("%s runs on the node that is cut off", twin.name()).isEqualTo(!twin.isGuarded()));
            twins.compare("node cut", instances, Twin::survival);
        } finally {
            cluster.script("reconnect", List.of(NODE));
        }
    }
}
