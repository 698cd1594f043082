package dev.highlander.host;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Set;

/** Tells by its spec whether a pod's agent runs in its server's one agent process. The guard's containers then reserve nothing. */
public final class SharedAgent {
    /** The names of the containers, and of the programs that they install and run. */
    public static final String INSTALLER = "highlander-gate";
    public static final String AGENT = "highlander-guard";
    /** The reason of a pod that its node has failed, because its agent kept failing before the program started. */
    public static final String FAILED = "GuardFailed";
    private static final Set<String> NEED_OWN_JVM = Set.of("GUARD_STORE", "GUARD_JAVA_OPTS");

    private SharedAgent() {}

    /** The init containers whose requests count against a node's capacity. */
    public static List<Container> reservingInitContainers(PodSpec pod) {
        return isUsedBy(pod) ? List.of() : requireNonNullElse(pod.getInitContainers(), List.<Container>of());
    }

    /** Pod Security forbids {@code hostNetwork}, and thereby this. */
    public static boolean isUsedBy(PodSpec pod) {
        List<Container> inits = requireNonNullElse(pod.getInitContainers(), List.<Container>of());
        return HostProgram.failsOver(pod) && Boolean.TRUE.equals(pod.getHostNetwork())
                && inits.stream().map(Container::getName).toList().equals(List.of(INSTALLER, AGENT))
                && inits.getLast().getEnvFrom().isEmpty()
                && inits.getLast().getEnv().stream().noneMatch(variable -> NEED_OWN_JVM.contains(variable.getName()));
    }
}
