package dev.highlander.workloads.guard.pod;

import dev.highlander.guard.gate.GateTools;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;

/** What the pods have in common that Highlander adds beside a guarded one: markers, barriers, the adoption Job and pre-pulls. */
public final class HelperPods {
    /** The image has Bash, and no other program that only waits. */
    public static final String IDLE = "exec 4<> <(:); read -u 4";

    private HelperPods() {}

    /** With one label, and without a mesh's proxy, which may never exit. */
    public static ObjectMeta metadata(String label, String value) {
        return new ObjectMetaBuilder().addToLabels(label, value).addToLabels("sidecar.istio.io/inject", "false")
                .addToAnnotations("linkerd.io/inject", "disabled").build();
    }

    /** One container with the agent's image, resources and security settings, so that it passes the policies which the guarded pod has passed. */
    public static PodSpecBuilder spec(PodSpec guarded, String container, String... command) {
        Container agent = agentOf(guarded);
        return new PodSpecBuilder().withImagePullSecrets(guarded.getImagePullSecrets())
                .withSecurityContext(guarded.getSecurityContext()).addNewContainer().withName(container)
                .withImage(agent.getImage()).withCommand(command).withResources(agent.getResources())
                .withSecurityContext(agent.getSecurityContext()).endContainer();
    }

    /** The same for a Bash script, which needs no token. */
    public static PodSpecBuilder script(PodSpec guarded, String container, String script) {
        return spec(guarded, container, GateTools.BASH.toString(), "-pc", script)
                .withAutomountServiceAccountToken(false);
    }

    public static Container agentOf(PodSpec guarded) {
        return guarded.getInitContainers().stream().filter(container -> GuardedPod.AGENT.equals(container.getName()))
                .findFirst().orElseThrow();
    }
}
