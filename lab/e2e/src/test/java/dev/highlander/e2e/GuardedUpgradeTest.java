package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** A Helm upgrade from a release, under guarded and unguarded workloads. */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
@Isolated
class GuardedUpgradeTest {
    private static final String NAMESPACE = "old";
    private static final List<String> SERVICES = List.of("declared", "injected");
    private static final String GUARDED_PROCESS = """
            apiVersion: highlander.plexobject.io/v1
            kind: WorkloadProcess
            metadata: {name: guarded}
            spec: {image: 'busybox:1.36', gracePeriod: 1s, guard: {}, command: [sleep, '100000']}
            """;
    /** Three unguarded ones, the guarded process, and two services with a standby each. */
    private static final int PODS = 8;

    private final Cluster cluster;
    private final Witness declared;
    private final Witness injected;

    GuardedUpgradeTest(Cluster cluster) {
        this.cluster = cluster;
        this.declared = new Witness(cluster);
        this.injected = new Witness(cluster);
    }

    @Test
    @Tag(EndToEnd.CORE)
    void noPodRestartsAndTheOldAgentsWork() {
        String oldTag = "released-07576f75";
        cluster.reset();
        cluster.addVolumes(1);
        Controllers controllers = installOldRelease(oldTag);
        Map<String, String> before = podStates();
        long epoch = controllers.epoch();
        long denials = cluster.guardPolicyDenials();

        cluster.kubectl(UpgradeTest.APPLY_CRDS);
        cluster.helm("upgrade old " + Release.CHART + " -n old-system --reuse-values --set image.tag=" + Release.TAG,
                "{}");

        if (cluster.hasAdmissionPolicies()) {
            cluster.kubectl("get -f deploy/guard");
        }
        await("only a new controller, which leads").untilAsserted(() -> {
            assertThat(cluster.pods(controllers.namespace(), "app=k8-highlander"))
                    .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage()).containsOnly(Release.IMAGE);
            assertThat(controllers.epoch()).isGreaterThan(epoch);
        });
        awaitHealthy(controllers);
        await("the pods stay").during(Duration.ofSeconds(5)).atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(podStates()).isEqualTo(before));
        assertThat(List.of(declared, injected)).extracting(Witness::starts).containsOnly(1);

        assertOldStandbysTakeOver("k8-highlander:" + oldTag);
        assertThat(cluster.guardPolicyDenials()).as("requests that the guard's policies denied").isEqualTo(denials);
        controllers.assertNoCrashOrDenial();
    }

    private Controllers installOldRelease(String oldTag) {
        // The injected Deployment first: it waits out one lease, in which the controller starts.
        cluster.createNamespace(NAMESPACE);
        try (TestNamespace scratch = new TestNamespace(cluster, "old-inject")) {
            cluster.apply(NAMESPACE, scratch.injectWith("k8-highlander:" + oldTag,
                    EpochService.deployment("injected", injected, false), "--policy-installed", "--keep-replicas"));
        }
        Release release = Release.install(cluster,
                UpgradeTest.RELEASED.resolve(oldTag).resolve(Release.CHART).toString(), NAMESPACE,
                "{replicaCount: 1, image: {tag: " + oldTag + "}}");
        release.apply(GUARDED_PROCESS + "---\n" + EpochService.workload("declared", declared, false)
                + Workloads.resources("plain"));
        await("all pods are ready")
                .untilAsserted(() -> assertThat(pods()).hasSize(PODS).allMatch(Readiness::isPodReady));
        awaitHealthy(release.controllers());
        SERVICES.forEach(name -> new EpochService(cluster, NAMESPACE, name).awaitEpochAbove(0));
        return release.controllers();
    }

    /** A Service follows only if the policy lets the new holder's agent label its pod. */
    private void assertOldStandbysTakeOver(String oldImage) {
        Map<String, Long> epochs = new TreeMap<>();
        SERVICES
                .forEach(name -> epochs.put(name, new EpochService(cluster, NAMESPACE, name).awaitEpochAbove(0)));

        cluster.kubectl("delete pods --wait=false -l highlander.plexobject.io/role=holder -n " + NAMESPACE);

        epochs.forEach((name, epoch) -> {
            new EpochService(cluster, NAMESPACE, name).awaitEpochAbove(epoch);
            await("one holder of " + name + ", with the old agent").untilAsserted(
                    () -> assertThat(cluster.pods(NAMESPACE, "highlander.plexobject.io/role=holder,app=" + name))
                            .singleElement().satisfies(pod -> assertThat(pod.getSpec().getInitContainers())
                                    .allMatch(container -> container.getImage().equals(oldImage))));
        });
        // Its new standby has the old agent too, and requests its first token under the policy.
        await("a new standby").untilAsserted(() -> assertThat(cluster.pods(NAMESPACE, "app=injected"))
                .filteredOn(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion()).hasSize(2));
        assertThat(List.of(declared, injected)).extracting(Witness::overlaps).containsOnly(0);
    }

    private static void awaitHealthy(Controllers controllers) {
        controllers.awaitHealthy(Stream
                .concat(Stream.of("guarded", "declared", "injected"), Stream.of(Workloads.names("plain")))
                .toArray(String[]::new));
    }

    /** By name: the uid, the restart counts of all containers, agents included, and whether the pod is being deleted. */
    private Map<String, String> podStates() {
        Map<String, String> states = new TreeMap<>();
        for (Pod pod : pods()) {
            List<Integer> restarts = Stream
                    .concat(pod.getStatus().getInitContainerStatuses().stream(),
                            pod.getStatus().getContainerStatuses().stream())
                    .map(ContainerStatus::getRestartCount).toList();
            states.put(Cluster.name(pod), pod.getMetadata().getUid() + " restarts=" + restarts + " terminating="
                    + pod.isMarkedForDeletion());
        }
        return states;
    }

    /** Without the pod of an injected manifest's adoption Job, which completes. */
    private List<Pod> pods() {
        return cluster.pods(NAMESPACE, "app.kubernetes.io/name!=highlander-adopt");
    }
}
