package dev.highlander.workloads.base.runs;

import static dev.highlander.workloads.base.runs.ContainerStates.code;
import static dev.highlander.workloads.base.runs.ContainerStates.describe;
import static dev.highlander.workloads.base.runs.ContainerStates.describeCode;
import static dev.highlander.workloads.base.runs.ContainerStates.detail;
import static dev.highlander.workloads.base.runs.ContainerStates.hasLeftDaemon;
import static dev.highlander.workloads.base.runs.ContainerStates.hasNotStarted;
import static dev.highlander.workloads.base.runs.ContainerStates.isByGate;
import static dev.highlander.workloads.base.runs.ContainerStates.isBySignal;
import static dev.highlander.workloads.base.runs.ContainerStates.text;

import dev.highlander.host.HostProgram;
import dev.highlander.host.StartFailure;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Attempt.Cause;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;

/** The part of {@link Attempts} that tells an attempt's outcome from its container's exit alone. Pure. */
record ExitRules(PodFields pod, String container) {
    /** The reason that an exit is given when events show that a probe has caused it. */
    static final String PROBE_FAILED = "ProbeFailed";
    /** The output of the liveness probe that the gate fails on purpose, so that the kubelet stops a program for a switchover. */
    private static final String HAND_OVER = "the program hands over to another pod";

    /** The attempt with the outcome of its exit. The first rule that applies wins. */
    Attempt classify(Attempt attempt, ContainerStateTerminated end) {
        String reason = text(end.getReason());
        boolean lostLease = isByGate(pod.pod(), container, end) || text(end.getMessage()).contains(HAND_OVER);
        boolean guardWroteMessage = lostLease || container.equals(PodContainers.INSTALLER);
        String message = subject() + " "
                + (guardWroteMessage ? describeCode(end) + detail(end.getMessage()) : describe(end));
        if (lostLease) {
            return attempt.with(RunResult.Interrupted, Cause.LeaseLost, "its guard gave up the lease; " + message);
        }
        if (reason.equals("ContainerStatusUnknown") || reason.equals("Unknown")) {
            return attempt.with(RunResult.Interrupted, Cause.NodeLost,
                    HostProgram.isIn(pod.pod().getSpec())
                            ? "its server no longer has the process, as after a reboot"
                            : "its node no longer has the container, as after a reboot");
        }
        // The embedded node restarts a container in place after a shutdown, where a kubelet fails the pod.
        if (reason.equals(HostProgram.SHUT_DOWN)) {
            return attempt.with(RunResult.Interrupted, Cause.Evicted,
                    "its " + DisplayNames.machine(pod.pod()) + " shut down");
        }
        // The embedded node names the probe itself.
        if (reason.equals(PROBE_FAILED)
                || text(end.getMessage()).matches("(?s)(Liveness|Startup) probe failed.*")) {
            return attempt.with(RunResult.Failed, Cause.Probe, subject() + " was killed" + detail(end.getMessage()));
        }
        if (text(end.getMessage()).startsWith(StartFailure.HOOK)) {
            return attempt.with(RunResult.Failed, Cause.StartFailed,
                    subject() + " was stopped" + detail(end.getMessage()));
        }
        if (code(end) != 0) {
            return attempt.with(RunResult.Failed, classifyFailure(end), message);
        }
        if (hasLeftDaemon(end)) {
            return attempt.with(RunResult.Failed, Cause.ExitCode,
                    subject() + " went to the background" + detail(end.getMessage()));
        }
        return mustKeepRunning(end)
                ? attempt.with(RunResult.Failed, Cause.ExitCode, message)
                : attempt.with(RunResult.Succeeded, Cause.None, "");
    }

    /** Under {@code Always} even an exit with 0 is a failure, unless a host program recycles itself after some work. */
    private boolean mustKeepRunning(ContainerStateTerminated end) {
        PodSpec spec = pod.pod().getSpec();
        if (spec == null || !"Always".equals(spec.getRestartPolicy()) || !container.equals(pod.mainName())) {
            return false;
        }
        if (HostProgram.RECYCLED.equals(end.getReason())) {
            return false;
        }
        Duration ran = Duration.between(Timestamps.orEpoch(end.getStartedAt()),
                Timestamps.orEpoch(end.getFinishedAt()));
        return !HostProgram.hasMode(spec, HostProgram.Mode.PROCESS) || ran.compareTo(HostProgram.STARTED_AFTER) < 0;
    }

    private Cause classifyFailure(ContainerStateTerminated end) {
        if (!container.equals(pod.mainName())) {
            return Cause.InitContainer;
        }
        if (text(end.getReason()).equals("OOMKilled")) {
            return Cause.OOMKilled;
        }
        if (hasNotStarted(end)) {
            return Cause.StartFailed;
        }
        return isBySignal(end) ? Cause.Signal : Cause.ExitCode;
    }

    String subject() {
        return container.equals(pod.mainName()) ? "main" : "init container " + container;
    }
}
