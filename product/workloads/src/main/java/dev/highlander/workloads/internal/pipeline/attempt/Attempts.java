package dev.highlander.workloads.internal.pipeline.attempt;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.reconcile.internal.HostProgram;
import dev.highlander.reconcile.internal.PodNotice;
import dev.highlander.reconcile.internal.StartClaim;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Attempt.Cause;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.internal.guard.pod.GateVersion;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the outcome of each attempt that a pod shows. Every view of a workload takes outcomes from here. Pure.
 *
 * <ol>
 * <li>The main container decides, or the init container beyond which the pod has not come.
 * <li>An init container's failure is an attempt of its own, also after its retry has succeeded.
 * <li>A program that was told to stop has not succeeded, whatever its exit code.
 * <li>A program that had ended before that keeps its own outcome, however late its node reports it.
 * </ol>
 *
 * <p>Some causes show only in events, so pass the pod through {@link PodEvents} first.
 */
public final class Attempts {
    /** The reason that an exit is given when events show that a probe has caused it. */
    static final String PROBE_FAILED = "ProbeFailed";
    private static final int NO_EXIT_CODE = -1;
    /** The output of the liveness probe that the gate fails on purpose, so that the kubelet stops a program for a switchover. */
    private static final String HAND_OVER = "the program hands over to another pod";
    private static final int SIGNAL_BASE = 128;
    private static final Map<Integer, String> SIGNALS = Map.of(1, "SIGHUP", 2, "SIGINT", 3, "SIGQUIT", 4, "SIGILL", 6,
            "SIGABRT", 7, "SIGBUS", 9, "SIGKILL", 11, "SIGSEGV", 13, "SIGPIPE", 15, "SIGTERM");

    private final PodFields pod;
    private final Optional<Job> job;
    private final List<ContainerStatus> inits;
    private final String container;
    private final Optional<ContainerStatus> containerStatus;
    private final int restarts;

    private Attempts(Pod pod, Optional<Job> job) {
        this.pod = new PodFields(pod);
        this.job = job;
        this.inits = this.pod.initStatuses();
        this.restarts = this.pod.restartsInPlace() + inits.stream().mapToInt(Attempts::restartCount).sum();
        this.containerStatus = decidingContainer(this.pod, inits);
        this.container = containerStatus.map(ContainerStatus::getName).orElse(this.pod.mainName());
    }

    /** Reads another container of the same pod. */
    private Attempts(Attempts ofPod, String container) {
        this.pod = ofPod.pod;
        this.job = ofPod.job;
        this.inits = ofPod.inits;
        this.restarts = ofPod.restarts;
        this.containerStatus = pod.containerStatus(container);
        this.container = container;
    }

    /** The current attempt of a pod, after the one before it if the pod has restarted in place. A pod that has yet to start has none. */
    public static List<Attempt> of(Pod pod, Optional<Job> job) {
        Attempts attempts = new Attempts(pod, job);
        Optional<Attempt> current = attempts.current();
        return Stream.concat(attempts.previous(current.isPresent()).stream(), current.stream()).toList();
    }

    /** The attempt that runs, or has ended and is not about to be restarted. */
    public static Optional<Attempt> current(Pod pod) {
        return new Attempts(pod, Optional.empty()).current();
    }

    /** The last attempt that has ended. An init container's failure is left out once its retry has succeeded, as it no longer explains the pod's state. */
    public static Optional<Attempt> lastEnded(Pod pod) {
        Attempts attempts = new Attempts(pod, Optional.empty());
        Optional<Attempt> current = attempts.current();
        return current.filter(attempt -> attempt.result().hasEnded())
                .or(() -> attempts.fromLastState(current.isPresent()));
    }

    /** The last attempt that has ended, even if it is the failure of an init container whose retry has succeeded. */
    public static Optional<Attempt> lastEndedInAnyContainer(Pod pod) {
        return of(pod, Optional.empty()).reversed().stream().filter(attempt -> attempt.result().hasEnded()).findFirst();
    }

    /** Whether an attempt's container has started again, so that the attempt's log is what the kubelet calls the previous one. */
    public static boolean hasPreviousLog(Pod pod, Attempt attempt) {
        return ofContainer(pod, attempt).current().filter(current -> !current.id().equals(attempt.id())).isPresent();
    }

    /** What an attempt's program has left as its termination message. That is output, so the attempt's cause omits it. */
    public static String terminationMessage(Pod pod, Attempt attempt) {
        Attempts attempts = ofContainer(pod, attempt);
        ContainerStatus status = attempts.containerStatus.orElse(null);
        if (status == null) {
            return "";
        }
        boolean isCurrent = attempts.current().filter(current -> current.id().equals(attempt.id())).isPresent();
        String message = exit(isCurrent ? status.getState() : status.getLastState()).map(end -> text(end.getMessage()))
                .orElse("");
        return attempt.message().endsWith(detail(message)) ? "" : message;
    }

    /** The outcome of an attempt whose pod is gone. */
    public static Attempt afterRemoval(Attempt attempt) {
        return attempt.result().hasEnded()
                ? attempt
                : attempt.with(RunResult.Interrupted, Cause.NodeLost,
                        onServer(attempt) + "its pod was removed before its node reported an exit");
    }

    /** What is wrong with a container in this state: a failure, or why it cannot start. */
    public static Optional<String> problem(@Nullable ContainerState state) {
        return exit(state).filter(end -> code(end) != 0).map(end -> describe(end, false))
                .or(() -> Optional.ofNullable(state).map(ContainerState::getWaiting)
                        .filter(waiting -> !Set.of("", "ContainerCreating", "PodInitializing")
                                .contains(text(waiting.getReason())))
                        .map(waiting -> "waits: " + waiting.getReason() + detail(waiting.getMessage())));
    }

    /** Whether the guard's gate has ended a container, rather than its program. */
    public static boolean isEndedByGate(Pod pod, ContainerStatus container) {
        return exit(container.getState()).filter(end -> isByGate(pod, container.getName(), end)).isPresent();
    }

    /** Reads the container in which an attempt ran. */
    private static Attempts ofContainer(Pod pod, Attempt attempt) {
        return new Attempts(new Attempts(pod, Optional.empty()), attempt.container());
    }

    private Optional<Attempt> current() {
        if (StartClaim.isWithdrawn(pod.pod())) {
            return Optional.empty();
        }
        Optional<ContainerState> state = containerStatus.map(ContainerStatus::getState);
        Optional<Attempt> ended = state.flatMap(Attempts::exit).map(end -> exited(end, restarts)).or(this::withoutExit);
        return ended.map(attempt -> namingServer(Interruptions.apply(attempt, pod.pod(), job)))
                .or(() -> state.map(ContainerState::getRunning)
                        .map(running -> attempt(restarts, running.getStartedAt(), "", NO_EXIT_CODE)
                                .with(RunResult.Running, Cause.None, PodNotice.PROCESSES_REMAIN.messageOf(pod.pod()))));
    }

    /**
     * The exit that has caused the pod's last restart. A node restarts a container at once after its first failure, so the controller may first see the
     * pod when an init container has failed and succeeded already.
     */
    private Optional<Attempt> previous(boolean hasCurrent) {
        if (containerStatus.filter(Attempts::hasRunBefore).isPresent()) {
            return fromLastState(hasCurrent);
        }
        for (ContainerStatus init : inits.reversed()) {
            if (hasRunBefore(init)) {
                return new Attempts(this, init.getName()).fromLastState(true);
            }
        }
        return Optional.empty();
    }

    /** The attempt in the container's {@code lastState}. While a container waits for its restart, the kubelet has not counted that restart yet. */
    private Optional<Attempt> fromLastState(boolean restartIsCounted) {
        ContainerStatus shown = containerStatus.orElse(null);
        if (shown == null || Objects.equals(shown.getState(), shown.getLastState())) {
            return Optional.empty();
        }
        ContainerStateTerminated end = exit(shown.getLastState()).orElse(null);
        int index = restartIsCounted ? restarts - 1 : restarts;
        if (end == null || index < 0) {
            return Optional.empty();
        }
        Attempt attempt = exited(end, index);
        // After a reboot, an init container that had succeeded runs again.
        if (attempt.result() == RunResult.Succeeded && !container.equals(pod.mainName())) {
            return Optional.empty();
        }
        return Optional.of(namingServer(attempt));
    }

    /** A pod can end without an exit: its node rejects it, or it is deleted while its image cannot be pulled. */
    private Optional<Attempt> withoutExit() {
        if (!pod.ended() && (!pod.pod().isMarkedForDeletion()
                || containerStatus.flatMap(each -> exit(each.getLastState())).isPresent())) {
            return Optional.empty();
        }
        if (pod.phase().equals("Succeeded")) {
            return Optional.of(exited(new ContainerStateTerminated(), restarts));
        }
        Attempt attempt = attempt(restarts, "", "", NO_EXIT_CODE);
        return containerStatus.flatMap(each -> problem(each.getState())).map(problem -> subject() + " " + problem)
                .or(() -> Optional
                        .of("pod failed" + detail(pod.status().getReason()) + detail(pod.status().getMessage()))
                        .filter(_ -> pod.ended()))
                .map(message -> attempt.with(RunResult.Failed, Cause.StartFailed, message));
    }

    private Attempt exited(ContainerStateTerminated end, int index) {
        Attempt attempt = attempt(index, end.getStartedAt(), end.getFinishedAt(), code(end));
        String reason = text(end.getReason());
        boolean lostLease = isByGate(pod.pod(), container, end) || text(end.getMessage()).contains(HAND_OVER);
        String message = subject() + " " + describe(end, lostLease || container.equals(GateVersion.INSTALLER));
        if (lostLease) {
            return attempt.with(RunResult.Interrupted, Cause.LeaseLost, "its guard gave up the lease; " + message);
        }
        if (reason.equals("ContainerStatusUnknown") || reason.equals("Unknown")) {
            return attempt.with(RunResult.Interrupted, Cause.NodeLost,
                    "its node no longer has the container, as after a reboot");
        }
        // The embedded node restarts a container in place after a shutdown, where a kubelet fails the pod.
        if (reason.equals("NodeShutdown")) {
            return attempt.with(RunResult.Interrupted, Cause.Evicted, "its node shut down");
        }
        // The embedded node names the probe itself.
        if (reason.equals(PROBE_FAILED)
                || text(end.getMessage()).matches("(?s)(Liveness|Startup) probe failed.*")) {
            return attempt.with(RunResult.Failed, Cause.Probe, subject() + " was killed" + detail(end.getMessage()));
        }
        if (code(end) != 0) {
            return attempt.with(RunResult.Failed, cause(end), message);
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
        Duration ran = Duration.between(Timestamps.orEpoch(end.getStartedAt()),
                Timestamps.orEpoch(end.getFinishedAt()));
        return !HostProgram.hasMode(spec, HostProgram.Mode.PROCESS) || ran.compareTo(HostProgram.STARTED_AFTER) < 0;
    }

    private Cause cause(ContainerStateTerminated end) {
        if (!container.equals(pod.mainName())) {
            return Cause.InitContainer;
        }
        if (text(end.getReason()).equals("OOMKilled")) {
            return Cause.OOMKilled;
        }
        if (hasNotStarted(end)) {
            return Cause.StartFailed;
        }
        return signal(end) != 0 || SIGNALS.containsKey(code(end) - SIGNAL_BASE) ? Cause.Signal : Cause.ExitCode;
    }

    /** A container that could not start has no start time, or that of 1970. */
    private Attempt attempt(int index, @Nullable String startedAt, @Nullable String finishedAt, int exitCode) {
        ObjectMeta metadata = pod.pod().getMetadata();
        String start = Stream.of(text(startedAt), text(finishedAt), text(metadata.getCreationTimestamp()))
                .filter(time -> !time.isEmpty() && !time.startsWith("1970")).findFirst().orElse("");
        return new Attempt(metadata.getUid() + "/" + index, metadata.getName(), container, start, text(finishedAt),
                RunResult.Running, Cause.None, exitCode, "", "", server());
    }

    private String server() {
        PodSpec spec = pod.pod().getSpec();
        return HostProgram.isIn(spec) ? text(spec.getNodeName()) : "";
    }

    /** The cause of a program that may run on any server says on which it was. */
    private Attempt namingServer(Attempt attempt) {
        if (!StartClaim.isRequired(pod.pod()) || !attempt.result().isFailure()) {
            return attempt;
        }
        return attempt.with(attempt.result(), attempt.cause(), onServer(attempt) + attempt.message());
    }

    private static String onServer(Attempt attempt) {
        return attempt.server().isEmpty() ? "" : "on server " + attempt.server() + ", ";
    }

    private String subject() {
        return container.equals(pod.mainName()) ? "main" : "init container " + container;
    }

    /** Quotes the exit's message only if the runtime or the guard has written it. */
    private static String describe(ContainerStateTerminated end, boolean byGuard) {
        String label = Set.of("", "Error", "Completed").contains(text(end.getReason()))
                ? SIGNALS.getOrDefault(code(end) - SIGNAL_BASE, "")
                : end.getReason();
        return (signal(end) != 0 ? "was ended by signal " + signal(end) : "exited with code " + code(end))
                + (label.isEmpty() ? "" : " (" + label + ")")
                + (byGuard || hasNotStarted(end) ? detail(end.getMessage()) : "");
    }

    private static boolean hasNotStarted(ContainerStateTerminated end) {
        return Set.of("StartError", "ContainerCannotRun").contains(text(end.getReason()));
    }

    private static boolean isByGate(Pod pod, String container, ContainerStateTerminated end) {
        return (code(end) == Gate.LEASE_LOST || code(end) == GuardedContainer.POD_OUTDATED)
                && pod.getSpec() != null && PodContainers.all(pod.getSpec())
                        .anyMatch(each -> each.getName().equals(container) && PodContainers.isGated(each));
    }

    /** An init container that has failed, else the first that has not succeeded, else the main container. */
    private static Optional<ContainerStatus> decidingContainer(PodFields pod, List<ContainerStatus> inits) {
        return inits.stream().filter(init -> exit(init.getState()).filter(end -> code(end) == 0).isEmpty())
                .min(Comparator.comparing(init -> exit(init.getState()).isEmpty()))
                .or(() -> pod.containerStatus(pod.mainName()));
    }

    private static boolean hasRunBefore(ContainerStatus container) {
        return restartCount(container) > 0 || exit(container.getLastState()).isPresent();
    }

    private static int restartCount(ContainerStatus container) {
        return requireNonNullElse(container.getRestartCount(), 0);
    }

    static Optional<ContainerStateTerminated> exit(@Nullable ContainerState state) {
        return Optional.ofNullable(state).map(ContainerState::getTerminated);
    }

    static int code(ContainerStateTerminated end) {
        return requireNonNullElse(end.getExitCode(), 0);
    }

    private static int signal(ContainerStateTerminated end) {
        return requireNonNullElse(end.getSignal(), 0);
    }

    static String detail(@Nullable String text) {
        return text(text).isEmpty() ? "" : ": " + text(text);
    }

    private static String text(@Nullable String text) {
        return text == null ? "" : text.strip();
    }
}
