package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;
import java.util.Set;

/** What makes a deployment fail, for {@code --wait} and for the copies that wait for their turn. */
public final class StartFailures {
    private static final Set<String> CANNOT_START = Set.of("CrashLoopBackOff", "ImagePullBackOff", "ErrImageNeverPull",
            "InvalidImageName", "CreateContainerConfigError", "CreateContainerError");

    private StartFailures() {}

    /** The last attempt of a pod that has ended, if that has failed or timed out. */
    public static Optional<Attempt> last(Pod pod) {
        return Attempts.lastEnded(pod)
                .filter(attempt -> attempt.result() == RunResult.Failed || attempt.result() == RunResult.TimedOut);
    }

    public static boolean cannotStart(PodFacts pod) {
        return CANNOT_START.contains(pod.waitingFor());
    }
}
