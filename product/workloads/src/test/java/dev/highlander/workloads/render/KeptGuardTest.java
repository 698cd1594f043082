package dev.highlander.workloads.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.guard.GuardedPod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import org.junit.jupiter.api.Test;

/** What an update keeps of a template with the guard of 0.2.0. {@code GuardUpgradeTest} has the templates that 0.2.0 itself writes. */
@SuppressWarnings("deprecation")
class KeptGuardTest {
    private static final String BASH = "/.highlander/bin/gate.sh";
    private static final String NATIVE = "/.highlander/bin/highlander-gate";

    @Test
    void theOldGuardStaysWhileAnEditedFieldIsRestored() {
        Deployment present = deployment(1, "same", BASH, "guard:old");
        Deployment wanted = deployment(1, "same", NATIVE, "guard:new");
        PodTemplates.main(present.getSpec().getTemplate()).setImage("edited");

        WorkloadGuard.keepImage(present, wanted);

        assertThat(wanted).isEqualTo(deployment(1, "same", BASH, "guard:old"));
    }

    @Test
    void aChangedTemplateGetsTheNewGuardWithItsImage() {
        Deployment wanted = deployment(1, "changed", NATIVE, "guard:new");
        WorkloadGuard.keepImage(deployment(1, "same", BASH, "guard:old"), wanted);
        assertThat(wanted).isEqualTo(deployment(1, "changed", NATIVE, "guard:new"));
    }

    @Test
    void aSuspendedWorkloadGetsTheNewGuardWithItsImage() {
        Deployment wanted = deployment(1, "same", NATIVE, "guard:new");
        WorkloadGuard.keepImage(deployment(0, "same", BASH, "guard:old"), wanted);
        assertThat(wanted).isEqualTo(deployment(1, "same", NATIVE, "guard:new"));
    }

    private static Deployment deployment(int replicas, String template, String gate, String guardImage) {
        return new DeploymentBuilder().withNewMetadata().withName("queue").addToAnnotations(Marks.TEMPLATE, template)
                .endMetadata().withNewSpec().withReplicas(replicas).withNewTemplate().withNewSpec()
                .addNewInitContainer().withName(GuardedPod.AGENT).withImage(guardImage).endInitContainer()
                .addNewInitContainer().withName("prepare").withImage("app").endInitContainer()
                .addNewContainer().withName("main").withImage("app").withCommand(gate, "serve").endContainer()
                .endSpec().endTemplate().endSpec().build();
    }
}
