package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Failovers of a service with a standby while agents and controller are of different versions. The controller has the third node to itself. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.THREE_NODES)
@Timeout(1200)
class MixedVersionsTest {
    private static final String OLD_TAG = "released-07576f75";
    private static final String NAMESPACE = "mixed";
    private static final String VALUES = """
            replicaCount: 1
            image: {tag: %s}
            nodeSelector: {kubernetes.io/hostname: node-3}
            tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]
            """;

    private final Cluster cluster;
    private final Witness program;

    MixedVersionsTest(Cluster cluster) {
        this.cluster = cluster;
        this.program = new Witness(cluster);
    }

    @Test
    void nothingRunsTwiceThroughAnUpgradeAndItsRollback() {
        cluster.reset();
        cluster.kubectl("cordon node-3");
        Release release = Release.install(cluster,
                UpgradeTest.RELEASED.resolve(OLD_TAG).resolve(Release.CHART).toString(), NAMESPACE,
                VALUES.formatted(OLD_TAG));
        release.apply(EpochService.workload("web", program, false));
        EpochService service = new EpochService(cluster, NAMESPACE, "web");
        awaitTwoPods(service);

        cluster.kubectl(UpgradeTest.APPLY_CRDS);
        cluster.helm("upgrade mixed " + Release.CHART + " -n mixed-system --reuse-values --wait",
                VALUES.formatted(Release.TAG));
        release.controllers().awaitReady();
        assertThat(agents()).containsOnly("k8-highlander:" + OLD_TAG);
        failOver("old agents, new controller", service);

        release.apply(EpochService.workload("web", program, false).replace("gracePeriod: 2s", "gracePeriod: 3s"));
        await("new agents, whose holder sends heartbeats").atMost(Duration.ofMinutes(6)).ignoreExceptions()
                .until(() -> agents().equals(List.of(Release.IMAGE, Release.IMAGE)) && lease().getMetadata()
                        .getAnnotations().containsKey("guard.highlander.plexobject.io/write-interval"));
        awaitTwoPods(service);

        Command.run("", List.of("helm", "rollback", NAMESPACE, "-n", "mixed-system", "--wait", "--force-conflicts"))
                .succeeded();
        release.controllers().awaitReady();
        // Several leases, in which a controller that misreads a rarely written Lease would free it.
        await("no overlap under the old controller").during(Duration.ofSeconds(45))
                .until(() -> program.overlaps() == 0);
        awaitTwoPods(service);
        failOver("after the rollback", service);
    }

    private void failOver(String name, EpochService service) {
        long epoch = service.awaitEpochAbove(0);
        String node = cluster.client().pods().inNamespace(NAMESPACE).withName(lease().getSpec().getHolderIdentity())
                .require().getSpec().getNodeName();
        System.out.printf("%s: agents %s, %d starts so far%n", name, agents(), program.starts());
        try (ServiceClient client = new ServiceClient(service)) {
            await("a response").until(() -> client.responses() > 0);
            cluster.script("cut", List.of(node));
            await("a response of the successor").until(() -> client.epochs().getLast() > epoch);
            System.out.printf("%s: gap %d ms%n", name, client.longestGap().toMillis());
        } finally {
            cluster.script("reconnect", List.of(node));
        }
        awaitTwoPods(service);
        assertThat(program.overlaps()).isZero();
    }

    private void awaitTwoPods(EpochService service) {
        service.awaitEpochAbove(0);
        await("a holder and a standby").untilAsserted(
                () -> assertThat(pods()).hasSize(2)
                        .allMatch(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion()));
    }

    private List<Pod> pods() {
        return cluster.pods(NAMESPACE, "app=web");
    }

    private List<String> agents() {
        return pods().stream().map(pod -> pod.getSpec().getInitContainers().getFirst().getImage()).toList();
    }

    private Lease lease() {
        return cluster.client().leases().inNamespace(NAMESPACE).withName("guard.service.web").require();
    }
}
