package dev.highlander.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.controller.Definitions;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RemovalCheckTest {
    @Test
    void aWorkloadThatNobodyReleasesGetsTheRescueCommand() throws Exception {
        try (TestCluster cluster = TestCluster.start()) {
            KubernetesClient client = cluster.client();
            RemovalCheck later = new RemovalCheck(client, InstantSource.system().instant().plus(Duration.ofHours(1)));
            assertThat(later.findings()).isEmpty();
            Definitions.install(client, CustomResources.GROUP);
            HasMetadata workload = client.resource("""
                    apiVersion: highlander.plexobject.io/v1
                    kind: WorkloadProcess
                    metadata: {name: worker, namespace: default, finalizers: [%s]}
                    spec: {image: busybox}
                    """.formatted(Marks.FINALIZER)).create();
            assertThat(later.findings()).isEmpty();
            client.resource(workload).delete();

            assertThat(later.findings()).map(Finding::remedy).singleElement().asString()
                    .contains("kubectl patch -n default workloadprocesses/worker", "delete the workloads first");
        }
    }
}
