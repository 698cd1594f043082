package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GateVersion;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A workload whose pods have the guard of 0.2.0 or 0.3.0. No agent runs. */
@Tag("integration")
class OutdatedGuardTest {
    private static final String SPEC = "image: busybox, command: [run], args: [%s], replicas: 1, guard: {}, suspend: %s";

    @ParameterizedTest
    @CsvSource({"SERVICE, 0.2.0", "SERVICE, 0.3.0", "PERSISTENT, 0.3.0"})
    void itIsLeftAloneUntilASuspensionHasRemovedItsPods(WorkloadKind kind, String release) throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.apply(kind, "web", SPEC.formatted("a", false));
            cluster.lead();
            cluster.until("it has a pod", () -> pods(cluster).size() == 1);
            cluster.stopLeader();
            cluster.client.resource(mainObject(cluster, kind)).unlock().accept(object -> makeOld(object, release));
            pods(cluster).forEach(pod -> cluster.client.resource(pod).delete());
            cluster.until("its pod has the old guard", () -> pods(cluster).size() == 1 && isOld(pods(cluster)));
            String uid = pods(cluster).getFirst().getMetadata().getUid();
            PodSpec old = template(mainObject(cluster, kind));

            cluster.apply(kind, "web", SPEC.formatted("b", false));
            cluster.lead();
            cluster.until("its status names the pod", () -> cluster.status("web").phase() == Phase.Refused
                    && !cluster.status("web").guard().outdatedPods().isEmpty());
            cluster.idle();
            // The condition Healthy says NotReady instead while the pod is starting.
            assertThat(cluster.status("web").condition(Condition.ACCEPTED)).map(Condition::reason)
                    .contains("OutdatedGuard");
            assertThat(cluster.status("web").guard().remedy()).contains("highlander suspend default/web");
            assertThat(template(mainObject(cluster, kind))).isEqualTo(old);
            assertThat(pods(cluster)).extracting(pod -> pod.getMetadata().getUid()).containsExactly(uid);

            cluster.apply(kind, "web", SPEC.formatted("b", true));
            cluster.until("its pod is gone", () -> pods(cluster).isEmpty());
            cluster.apply(kind, "web", SPEC.formatted("b", false));
            cluster.until("it has a new pod", () -> pods(cluster).size() == 1);
            assertThat(isOld(pods(cluster))).isFalse();
            assertThat(GuardedPod.image(pods(cluster).getFirst().getSpec())).get().isNotEqualTo("guard:" + release);
        }
    }

    private static void makeOld(HasMetadata object, String release) {
        PodSpec pod = template(object);
        GuardedPod.setImage(pod, "guard:" + release);
        if (release.equals("0.2.0")) {
            pod.getContainers().getFirst().setCommand(List.of("bash", "/.highlander/bin/gate.sh", "run"));
            return;
        }
        for (Container container : pod.getInitContainers()) {
            if (container.getName().equals(GuardedPod.AGENT)) {
                container.setStartupProbe(new ProbeBuilder().withNewExec().withCommand("true").endExec().build());
            }
        }
    }

    private static boolean isOld(List<Pod> pods) {
        return pods.stream().anyMatch(pod -> GateVersion.guardsOnlyMain(pod.getSpec()));
    }

    private static HasMetadata mainObject(WorkloadCluster cluster, WorkloadKind kind) {
        return kind == WorkloadKind.SERVICE
                ? cluster.all(Deployment.class).getFirst()
                : cluster.all(StatefulSet.class).getFirst();
    }

    private static PodSpec template(HasMetadata object) {
        return PodTemplates.of(object).orElseThrow().getSpec();
    }

    private static List<Pod> pods(WorkloadCluster cluster) {
        return cluster.client.pods().inNamespace("default").withLabel("app", "web").list().getItems();
    }
}
