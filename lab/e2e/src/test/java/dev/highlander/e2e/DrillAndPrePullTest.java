package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An injected StatefulSet of one pod with a ReadWriteOnce claim, on two nodes or more. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
class DrillAndPrePullTest {
    private static final String PRE_PULL = "highlander.plexobject.io/pre-pull";

    @Test
    void prePullsImagesOnEveryNodeAndDrillMovesWorkload(Cluster cluster, Release release) {
        Witness witness = new Witness(cluster);
        String namespace = release.namespace();
        cluster.addVolumes(1);
        try (TestNamespace tools = new TestNamespace(cluster, "drill")) {
            release.apply(tools.injectWith(Release.IMAGE, chart(witness)));
            cluster.kubectl("rollout status statefulset/drilled --timeout=3m -n " + namespace);
            await("the program").until(() -> witness.starts() == 1);
            Pod before = holder(cluster, namespace);

            release.apply(tools.injectWith(Release.IMAGE, chart(witness), "--pre-pull"));
            List<Pod> idle = await("an idle pod on every node").until(() -> cluster.pods(namespace, PRE_PULL),
                    pods -> pods.stream().filter(Readiness::isPodReady).count() == cluster.nodes().size());
            assertThat(holder(cluster, namespace).getMetadata().getUid()).isEqualTo(before.getMetadata().getUid());
            for (Pod pod : idle) {
                assertThat(
                        cluster.kubectl("exec -n " + namespace + " " + Cluster.name(pod) + " -c image-0 -- ps -o args"))
                        .contains("highlander-gate idle").doesNotContain("sleep");
                assertThat(Cluster.restarts(pod)).isZero();
            }
            assertThat(witness.starts()).isOne();

            await("the controller's offer").until(() -> !cluster.client().leases().inNamespace(namespace)
                    .withName("guard.statefulset.drilled").require().getMetadata().getAnnotations()
                    .getOrDefault("guard.highlander.plexobject.io/witness-offers", "").isEmpty());
            String report = release.controllers().highlander("drill drilled --yes --timeout 3m -n " + namespace);
            System.out.println(report);
            assertThat(report).contains("Ready:     again after", "claim data-drilled-0 moved from",
                    "drill --storage-class", "PASSED");
            assertThat(holder(cluster, namespace).getSpec().getNodeName())
                    .isNotEqualTo(before.getSpec().getNodeName());
            await("the second start").until(() -> witness.starts() == 2);
            assertThat(witness.overlaps()).isZero();
        } finally {
            cluster.kubectl("delete --ignore-not-found statefulset/drilled pvc/data-drilled-0"
                    + " daemonset/highlander-pre-pull-statefulset-drilled -n " + namespace);
        }
    }

    private static Pod holder(Cluster cluster, String namespace) {
        return cluster.client().pods().inNamespace(namespace).withName("drilled-0").require();
    }

    private static String chart(Witness witness) {
        return """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: drilled, annotations: {highlander.plexobject.io/accept-late-writes: data}}
                spec:
                  serviceName: drilled
                  selector: {matchLabels: {app: drilled}}
                  volumeClaimTemplates:
                    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
                  template:
                    metadata: {labels: {app: drilled}}
                    spec:
                      terminationGracePeriodSeconds: 2
                      volumes: [%s]
                      containers:
                        - {name: main, image: 'busybox:1.36', command: [sh, -c, %s], volumeMounts: [%s, {name: data, mountPath: /data}]}
                """
                .formatted(witness.volume(), witness.command().replaceFirst("\"$", "; exec sleep 100000\""),
                        witness.mount());
    }
}
