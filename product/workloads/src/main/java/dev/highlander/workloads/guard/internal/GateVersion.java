package dev.highlander.workloads.guard.internal;

import dev.highlander.workloads.guard.GuardedPod;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.stream.Stream;

/** Tells pods with the Bash gate of version 0.2.0 from those with the native gate. */
public final class GateVersion {
    private static final String SCRIPT = "/.highlander/bin/gate.sh";
    private static final String INSTALLER = "highlander-gate";
    /** How the termination message of the native gate's installer starts. */
    private static final String NATIVE = "native gate";

    private GateVersion() {}

    /** Whether a pod has the Bash gate. The native gate also accepts 0.2.0's command line, so the installer's report decides. */
    public static boolean isBash(Pod pod) {
        return hasBashCommand(pod.getSpec()) && Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getInitContainerStatuses().stream())
                .noneMatch(GateVersion::installedNativeGate);
    }

    /** Whether a pod is guarded, with the command line that 0.2.0 wrote. */
    public static boolean hasBashCommand(PodSpec pod) {
        return GuardedPod.isGuarded(pod)
                && pod.getContainers().stream().anyMatch(container -> container.getCommand().contains(SCRIPT));
    }

    private static boolean installedNativeGate(ContainerStatus status) {
        if (!INSTALLER.equals(status.getName()) || status.getState() == null
                || status.getState().getTerminated() == null) {
            return false;
        }
        String message = status.getState().getTerminated().getMessage();
        return message != null && message.startsWith(NATIVE);
    }
}
