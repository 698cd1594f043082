package dev.highlander.workloads.guard.pod;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import io.fabric8.kubernetes.api.model.PodSpec;

/** Recognises a guard that is too old to be replaced in a rolling update, in which its program could run twice. */
public final class GateVersion {
    private static final String SCRIPT = "/.highlander/bin/gate.sh";

    private GateVersion() {}

    /** Whether a pod has the guard of 0.2.0 or 0.3.0. The first has a Bash gate, and no later agent has a startup probe. */
    public static boolean guardsOnlyMain(PodSpec pod) {
        if (!GuardedPod.isGuarded(pod)) {
            return false;
        }
        boolean bashGate = pod.getContainers().stream().anyMatch(container -> container.getCommand().contains(SCRIPT));
        return bashGate || pod.getInitContainers().stream()
                .anyMatch(container -> GuardedPod.AGENT.equals(container.getName())
                        && container.getStartupProbe() != null);
    }

    /** How to replace such pods of a declared workload. A Bash gate hangs on some stop signals, so the next pod must wait until it has been killed. */
    public static String remedy(WorkloadKey key) {
        if (key.kind() == WorkloadKind.CRON_JOB) {
            return "let the active run finish; the next run gets the current guard";
        }
        String workload = key.namespace() + "/" + key.name() + " --kind " + key.kind().type();
        return "run `highlander suspend " + workload + "`, wait until the pods are gone and their grace period has"
                + " passed, then run `highlander resume " + workload + "`";
    }
}
