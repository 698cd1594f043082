package dev.highlander.e2e;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A switchover, beside the deletion of the unguarded twin's pod. */
@ExtendWith(EndToEnd.class)
class TwinSwitchoverTest {
    @Test
    void aSwitchoverStopsAProgramAsADeletionDoes(Cluster cluster) {
        // An existing cluster has the chart with its default names, and allNamespaces.
        Controllers controllers = cluster.isExisting()
                ? new Controllers(cluster, "k8-highlander", "deployment/k8-highlander", "default", "default")
                : Release.shared(cluster).controllers();
        try (Twins twins = new Twins(cluster, Twins.ALL_PROGRAMS)) {
            twins.startAsWorkloads(controllers.tenant());

            twins.compareStop("switchover", instances -> instances.forEach((twin, instance) -> {
                if (twin.isGuarded()) {
                    controllers.highlander("switchover " + twin.name() + " -n " + twins.namespace().name());
                } else {
                    cluster.client().resource(instance.pod()).delete();
                }
            }));
        }
    }
}
