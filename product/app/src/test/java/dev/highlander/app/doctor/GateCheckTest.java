package dev.highlander.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class GateCheckTest {
    private static final String BASH = "/.highlander/bin/gate.sh";

    @AutoClose
    private final TestCluster cluster = TestCluster.start();

    @Test
    void podsWithTheBashGateAreNamedWithTheirRemedy() {
        create("current", Map.of(), "/.highlander/bin/highlander-gate", "Running", "native gate 1");
        create("old-command-new-image", Map.of(), BASH, "Running", "native gate 1");
        create("ended", Map.of(), BASH, "Succeeded", "");
        assertThat(new GateCheck(cluster.client(), "default").run()).isEmpty();

        create("injected", Map.of(), BASH, "Running", "");
        create("queue-pod", Map.of(Marks.APP, "queue", Marks.MANAGED_BY, Marks.MANAGER, Marks.KIND, "process"), BASH,
                "Running", "");
        assertThat(new GateCheck(cluster.client(), "other").run())
                .allMatch(finding -> finding.level() == Finding.Level.WARN).satisfiesExactly(injected -> {
                    assertThat(injected.message()).endsWith(" in default/injected");
                    assertThat(injected.remedy()).contains("inject the original manifest");
                }, workload -> {
                    assertThat(workload.message()).endsWith(" in default/queue-pod");
                    assertThat(workload.remedy()).contains("highlander suspend default/queue --kind process");
                });
    }

    @Test
    void skipsCheckIfAccountCannotListPods() {
        assertThat(new GateCheck(cluster.client("system:serviceaccount:default:bare"), "default").run())
                .extracting(Finding::level).containsExactly(Finding.Level.SKIP);
    }

    private void create(String name, Map<String, String> labels, String gate, String phase, String installed) {
        Pod pod = cluster.client().resource(new PodBuilder().withNewMetadata().withNamespace("default").withName(name)
                .withLabels(labels).endMetadata().withNewSpec().withRestartPolicy("Never")
                .addNewInitContainer().withName("highlander-gate").withImage("guard").endInitContainer()
                .addNewInitContainer().withName("highlander-guard").withImage("guard").endInitContainer()
                .addNewContainer().withName("main").withImage("app").withCommand(gate, "run").endContainer().endSpec()
                .build()).create();
        cluster.client().resource(new PodBuilder(pod).editStatus().withPhase(phase).addNewInitContainerStatus()
                .withName("highlander-gate").withNewState().withNewTerminated().withExitCode(0).withMessage(installed)
                .endTerminated().endState().endInitContainerStatus().endStatus().build()).updateStatus();
    }
}
