package dev.highlander.controlplane.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares, step by step, the steady states of our controllers and scheduler with those recorded from Kubernetes.
 *
 * <p>Node failure is covered by {@link SettledNodesTest}. Run a single scenario with {@code -Dsettled=jobs}.
 */
@Tag("long")
class SettledStatesTest {
    private static final List<String> SCENARIOS = List.of("daemonsets", "deployments", "jobs", "others", "replicasets",
            "services", "statefulsets");

    private static SimulatedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = new SimulatedCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @TestFactory
    Stream<DynamicNode> everyStepSettlesAsInKubernetes() {
        String only = System.getProperty("settled", "");
        return (only.isEmpty() ? SCENARIOS : List.of(only)).stream().map(SettledStatesTest::scenario);
    }

    private static DynamicNode scenario(String name) {
        return DynamicTest.dynamicTest(name, () -> {
            SettledStates here = new SettledStates(cluster, cluster.namespace("settled-" + name));
            SettledStates.read(name).path("steps").forEach(step -> here.replay(name, step));
        });
    }
}
