package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.conformance.RollOut.Wanted;
import dev.highlander.controlplane.conformance.SingletonTenant.Leader;
import dev.highlander.controlplane.conformance.SingletonTenant.Source;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import io.fabric8.kubernetes.api.model.Event;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests kubectl's output for a singleton that is defined as a custom resource. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
@Tag("integration")
class SingletonKubectlTest {
    @Test
    void kubectlWaitsUntilItIsHealthyAndItsEventsTellItsStory(SimulatedCluster cluster) throws Exception {
        CustomResources.definitions().forEach(definition -> cluster.client().resource(definition).createOr(_ -> null));
        Kubectl kubectl = new Kubectl(cluster, new TestNamespace(cluster.client(), "watched-a"));
        try (SystemTime time = new SystemTime("singleton-kubectl");
                SingletonView view = new SingletonView(cluster.client())) {
            SingletonTenant tenant = new SingletonTenant(cluster, view, time, "watched");
            try (Leader leader = tenant.lead(WorkloadKind.PROCESS, Source.CUSTOM_RESOURCE, List.of(Wanted.P))) {
                kubectl.run("wait", "--for=condition=Healthy", "--timeout=30s", "workloadprocess/p");
                assertThat(kubectl.run("get", "wlp", "p")).contains("ACTIVE", "HEALTHY").contains("true");
                leader.want(List.of(Wanted.P.running("2")));
                leader.settles(List.of(Wanted.P.running("2")), false, "the change");
                eventuallyIgnoringExceptions(
                        () -> assertThat(cluster.client().v1().events().inNamespace("watched-a").list().getItems())
                                .filteredOn(event -> event.getInvolvedObject().getKind().equals("WorkloadProcess"))
                                .extracting(Event::getReason).contains("Created", "Stopping"));
                leader.want(List.of());
                kubectl.run("wait", "--for=delete", "--timeout=30s", "workloadprocess/p");
            }
        }
    }
}
