package dev.highlander.workloads.internal.guard.pod;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.GuardedPod;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.stream.Stream;

/** Tells pods with the guard of an earlier version from those with the current one. */
public final class GateVersion {
    private static final String SCRIPT = "/.highlander/bin/gate.sh";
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

    /** Whether a pod has the guard of 0.2.0 or 0.3.0, which gates only the main container. No later agent has a startup probe. */
    public static boolean guardsOnlyMain(PodSpec pod) {
        return hasBashCommand(pod) || (GuardedPod.isGuarded(pod) && pod.getInitContainers().stream()
                .anyMatch(container -> GuardedPod.AGENT.equals(container.getName())
                        && container.getStartupProbe() != null));
    }

    /** How to replace a workload's Bash gates. They hang on SIGINT and SIGQUIT, so the next pod must not start before the old ones have been killed. */
    public static String remedy(WorkloadKey key) {
        if (key.kind() == WorkloadKind.CRON_JOB) {
            return "let the active run finish; the next run gets the current gate";
        }
        String workload = key.namespace() + "/" + key.name() + " --kind " + key.kind().type();
        return "run `highlander suspend " + workload + "`, wait until the pods are gone and their grace period has"
                + " passed, then run `highlander resume " + workload + "`";
    }

    private static boolean installedNativeGate(ContainerStatus status) {
        if (!PodContainers.INSTALLER.equals(status.getName()) || status.getState() == null
                || status.getState().getTerminated() == null) {
            return false;
        }
        String message = status.getState().getTerminated().getMessage();
        return message != null && message.startsWith(NATIVE);
    }
}
