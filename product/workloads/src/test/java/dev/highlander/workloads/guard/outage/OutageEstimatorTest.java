package dev.highlander.workloads.guard.outage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is lost together with a holder on node a. */
class OutageEstimatorTest {
    private static final Pod HOLDER = GuardedPods.of("db", "a",
            "containers: [{name: main, image: app, command: [serve]}]");

    @ParameterizedTest
    @CsvSource({"a b c, false, true, lease has to expire, false", "a a, false, true, every ready controller, true",
        "a b c, true, true, the only API server, true", "a b c, false, false, too few of the holder's witnesses, true"})
    void theEstimateDependsOnTheNodesOfControllersWitnessesAndApiServer(String nodes, boolean hostsApiServer,
            boolean clearable,
            String cause, boolean large) {
        List<Pod> controllers = Stream.of(nodes.split(" ", -1))
                .map(node -> new PodBuilder(GuardedPods.running(HOLDER)).editSpec().withNodeName(node).endSpec()
                        .build())
                .toList();
        List<OutagePart> parts = OutageEstimator.estimate(new OutageFacts(HOLDER, Optional.empty(), true, false, false,
                new OutageFacts.Controller.Present(VolumeClassifier.DEFAULT, controllers),
                new OutageFacts.Storage(PodStorage.NONE, Set.of(), List.of()),
                new OutageFacts.Candidates.Unknown("none was read"),
                hostsApiServer, clearable, Optional.empty())).parts();
        assertThat(parts).anyMatch(part -> part.cause().contains(cause) && part.large() == large);
        assertThat(parts).filteredOn(OutagePart::large).hasSize(large ? 1 : 0);
    }
}
