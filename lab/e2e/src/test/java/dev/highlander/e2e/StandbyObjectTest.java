package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The standbys of an injected Deployment under the commands that change only that Deployment. */
@ExtendWith(EndToEnd.class)
class StandbyObjectTest {
    private static final String STANDBY = "highlander.plexobject.io/standby";

    private final Cluster cluster;
    private final Witness witness;

    StandbyObjectTest(Cluster cluster) {
        this.cluster = cluster;
        this.witness = new Witness(cluster);
    }

    @Test
    void aStandbyThatRunsTheProgramFollowsScalingAndEdits() {
        try (TestNamespace namespace = new TestNamespace(cluster, "standby-follows")) {
            String guarded = namespace.injectWith(Release.IMAGE, chart("Recreate"));
            long epoch = moveToStandby(namespace, install(namespace, guarded));

            kubectl(namespace, "scale deployment web --replicas 0");
            await("the standby is idle").until(() -> holders(namespace).isEmpty() && ready(namespace).isEmpty());
            assertThat(new EpochService(cluster, namespace.name(), "web").request()).isEmpty();
            cluster.apply(namespace.name(), guarded);
            epoch = moveToStandby(namespace, namespace.awaitServedEpochAbove(epoch));

            kubectl(namespace, "set env deployment/web -c main VERSION=2");
            namespace.awaitServedEpochAbove(epoch);
            await("only the edited pod is ready").until(() -> ready(namespace).size() == 1
                    && ready(namespace).equals(holders(namespace)) && !isStandby(holders(namespace).getFirst()));
            assertThat(witness.overlaps()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Recreate", "RollingUpdate"})
    void anUpdateStartsOnceAndABrokenOneBringsTheOldRevisionBack(String strategy) {
        try (TestNamespace namespace = new TestNamespace(cluster, "standby-update")) {
            long first = install(namespace, namespace.injectWith(Release.IMAGE, chart(strategy)));

            long second = install(namespace,
                    namespace.injectWith(Release.IMAGE, chart(strategy).replace("-p 8000", "-p 0.0.0.0:8000")));
            assertThat(
                    cluster.client().leases().inNamespace(namespace.name()).withName("guard.deployment.web").require()
                            .getMetadata().getAnnotations())
                    .as("no epoch between the two")
                    .containsEntry("guard.highlander.plexobject.io/previous-epoch", second + "," + first);
            assertThat(witness.starts()).isEqualTo(2);

            cluster.apply(namespace.name(),
                    namespace.injectWith(Release.IMAGE, chart(strategy).replace("-p 8000", "-p no-port")));
            namespace.awaitServedEpochAbove(second);
            assertThat(witness.overlaps()).isZero();
        }
    }

    @Test
    void aControllerFinishesAnUndoToTheUnguardedRevision(Release release) {
        try (TestNamespace namespace = new TestNamespace(cluster, "standby-undo")) {
            String plain = chart("Recreate").replace("  replicas: 2\n", "");
            String guarded = namespace.injectWith(Release.IMAGE, plain, "--standbys", "1");
            String target = " -n " + release.namespace();
            EpochService service = apply(release, plain);
            awaitUnguarded(service);
            apply(release, guarded).awaitEpochAbove(0);
            await("a holder and a standby").until(() -> cluster.pods(release.namespace(), "app=web").stream()
                    .filter(Readiness::isPodReady).count() == 2);

            cluster.kubectl("rollout undo deployment web" + target);
            awaitUnguarded(service);
            assertThat(cluster.pods(release.namespace(), "app=web")).hasSize(1);
            assertThat(witness.overlaps()).isZero();
            cluster.kubectl(
                    "delete deployment,service web web-standby --ignore-not-found --cascade=foreground" + target);
        }
    }

    private static void awaitUnguarded(EpochService service) {
        await("the unguarded program serves the epoch 0").until(() -> service.request().orElse(-1) == 0);
    }

    private EpochService apply(Release release, String manifest) {
        cluster.apply(release.namespace(), manifest);
        return new EpochService(cluster, release.namespace(), "web");
    }

    private String chart(String strategy) {
        return EpochService.deployment("web", witness, false).replace("  replicas: 2\n",
                "  replicas: 2\n  strategy: {type: " + strategy + "}\n");
    }

    /** Returns the epoch that serves when both rollouts have finished. */
    private long install(TestNamespace namespace, String manifest) {
        cluster.apply(namespace.name(), manifest);
        kubectl(namespace, "rollout status deployment/web --timeout=3m");
        kubectl(namespace, "rollout status deployment/web-standby --timeout=3m");
        return namespace.awaitServedEpochAbove(0);
    }

    private long moveToStandby(TestNamespace namespace, long epoch) {
        await("a holder and a standby").until(() -> ready(namespace).size() == 2 && holders(namespace).size() == 1);
        if (isStandby(holders(namespace).getFirst())) {
            return epoch;
        }
        cluster.client().resource(holders(namespace).getFirst()).delete();
        long next = namespace.awaitServedEpochAbove(epoch);
        await("the standby holds the lease").until(() -> ready(namespace).size() == 2
                && holders(namespace).stream().map(StandbyObjectTest::isStandby).toList().equals(List.of(true)));
        return next;
    }

    private void kubectl(TestNamespace namespace, String line) {
        cluster.kubectl(line + " -n " + namespace.name());
    }

    private static List<Pod> ready(TestNamespace namespace) {
        return namespace.pods("web").stream().filter(pod -> Readiness.isPodReady(pod) && !pod.isMarkedForDeletion())
                .toList();
    }

    private static List<Pod> holders(TestNamespace namespace) {
        return namespace.pods("web").stream()
                .filter(pod -> pod.getMetadata().getLabels().containsKey("highlander.plexobject.io/role")).toList();
    }

    private static boolean isStandby(Pod pod) {
        return pod.getMetadata().getLabels().containsKey(STANDBY);
    }
}
