package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code guard.prePull} of a declared workload. No agent runs, and no controller of DaemonSets. */
@Tag("integration")
class PrePullTest {
    private static final String SPEC = "image: 'app:%d', command: [run], args: [a], guard: {prePull: %b}";

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE"})
    void togglingPrePullRestartsNoPodAlsoUnderAnotherLeader(WorkloadKind kind) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            String more = kind == WorkloadKind.SERVICE ? ", replicas: 1" : "";
            cluster.apply(kind, "app", "image: 'app:1', command: [run], args: [a], guard: {}" + more);
            cluster.lead();
            cluster.until("it runs", () -> running(cluster).size() == 1);
            List<String> before = running(cluster);

            cluster.apply(kind, "app", String.format(Locale.ROOT, SPEC, 1, true) + more);
            awaitImages(cluster, "app:1");
            DaemonSet first = cluster.all(DaemonSet.class).getFirst();
            assertThat(first.getSpec().getTemplate().getSpec().getNodeName()).isNull();
            cluster.stopLeader();
            cluster.lead();
            cluster.idle();
            assertThat(cluster.all(DaemonSet.class)).containsExactly(first);

            cluster.stopLeader();
            cluster.apply(kind, "app", String.format(Locale.ROOT, SPEC, 1, false) + more);
            cluster.lead();
            cluster.until("it is gone", () -> cluster.all(DaemonSet.class).isEmpty());
            assertThat(running(cluster)).isEqualTo(before);
        }
    }

    @Test
    void thePrePullFollowsTheImageAndIsDeletedWithTheWorkload() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.apply(WorkloadKind.PROCESS, "app", String.format(Locale.ROOT, SPEC, 1, true));
            cluster.lead();
            awaitImages(cluster, "app:1");
            cluster.apply(WorkloadKind.PROCESS, "app", String.format(Locale.ROOT, SPEC, 2, true));
            awaitImages(cluster, "app:2");
            cluster.delete(WorkloadKind.PROCESS, "app");
            cluster.until("it is gone", () -> cluster.all(DaemonSet.class).isEmpty());
        }
    }

    @Test
    void aRejectedPrePullIsOnlyAWarning() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            var quota = cluster.client.resource(
                    """
                            ---
                            {apiVersion: v1, kind: ResourceQuota, metadata: {name: none, namespace: default}, spec: {hard: {count/daemonsets.apps: '0'}}}
                            """);
            quota.create();
            cluster.client.resourceQuotas().inNamespace("default").withName("none").subresource("status").patch(
                    PatchContext.of(PatchType.JSON_MERGE),
                    "{\"status\": {\"hard\": {\"count/daemonsets.apps\": \"0\"}, \"used\": {\"count/daemonsets.apps\": \"0\"}}}");
            cluster.apply(WorkloadKind.PROCESS, "app", String.format(Locale.ROOT, SPEC, 1, true));
            cluster.lead();
            cluster.until("it runs and warns", () -> running(cluster).size() == 1
                    && cluster.status("app").guard().warnings().toString().contains("not pulled in advance"));

            quota.delete();
            cluster.pass(Duration.ofMinutes(1));
            awaitImages(cluster, "app:1");
            cluster.until("the warning is gone", () -> cluster.status("app").guard().warnings().isEmpty());
        }
    }

    private static void awaitImages(WorkloadCluster cluster, String image) {
        cluster.until("it pulls " + image,
                () -> cluster.all(DaemonSet.class).stream()
                        .flatMap(set -> set.getSpec().getTemplate().getSpec().getContainers().stream())
                        .map(Container::getImage).toList()
                        .equals(List.of(image, WorkloadSettings.DEFAULT_GUARD_IMAGE)));
    }

    private static List<String> running(WorkloadCluster cluster) {
        return cluster.all(Pod.class).stream().filter(pod -> new PodFacts(pod).running() && !pod.isMarkedForDeletion())
                .map(pod -> pod.getMetadata().getUid()).toList();
    }
}
