package dev.highlander.workloads.base.runs;

import static dev.highlander.workloads.base.runs.ContainerStates.code;
import static dev.highlander.workloads.base.runs.ContainerStates.detail;
import static dev.highlander.workloads.base.runs.ContainerStates.exit;
import static dev.highlander.workloads.base.runs.ContainerStates.hasLeftDaemon;
import static dev.highlander.workloads.base.runs.ContainerStates.hasRunBefore;
import static dev.highlander.workloads.base.runs.ContainerStates.problem;
import static dev.highlander.workloads.base.runs.ContainerStates.text;

import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.host.StartFailure;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Attempt.Cause;
import dev.highlander.resources.custom.RunResult;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the outcome of each attempt that a pod shows. Every view of a workload takes outcomes from here. Pure.
 *
 * <ol>
 * <li>The main container decides, or the init container beyond which the pod has not come.
 * <li>An init container's failure is an attempt of its own, also after its retry has succeeded.
 * <li>A program that was told to stop has not succeeded, whatever its exit code. Neither has one whose daemon was killed.
 * <li>A program that had ended before that keeps its own outcome, however late its node reports it.
 * </ol>
 *
 * <p>Some causes show only in events, so pass the pod through {@link PodEvents} first.
 */
public final class Attempts {
    private static final int NO_EXIT_CODE = -1;
    /** The reasons of a pod that its node has failed at a start. Only a node of 0.10.0 gives the first. */
    private static final Set<String> FAILED_STARTS = Set.of("GuardFailed", StartFailure.UNEXPECTED);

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
        this.restarts = this.pod.restartsInPlace() + inits.stream().mapToInt(ContainerStates::restartCount).sum();
        this.containerStatus = findDecidingContainer(this.pod, inits);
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
        List<Attempt> all = new ArrayList<>(2);
        attempts.previous(current.isPresent()).ifPresent(all::add);
        current.ifPresent(all::add);
        return Collections.unmodifiableList(all);
    }

    /**
     * The same for counting the attempts of a run. Silence is no proof, so a pod that is being deleted has an attempt until
     * its node reports how it has ended.
     */
    public static List<Attempt> includingUnreported(Pod pod, Optional<Job> job) {
        List<Attempt> reported = of(pod, job);
        if (!pod.isMarkedForDeletion() || pod.getSpec().getNodeName() == null || StartClaim.isWithdrawn(pod)) {
            return reported;
        }
        Attempts attempts = new Attempts(pod, job);
        if (attempts.pod.ended() || attempts.current().isPresent()) {
            return reported;
        }
        boolean awaitsRestart = attempts.containerStatus.flatMap(status -> exit(status.getLastState())).isPresent();
        List<Attempt> all = new ArrayList<>(reported);
        String message = (HostProgram.isIn(pod.getSpec())
                ? "it is being stopped, and server "
                : "its pod is being deleted, and node ") + pod.getSpec().getNodeName()
                + " has yet to report whether the program has started";
        all.add(attempts.createAttempt(attempts.restarts + (awaitsRestart ? 1 : 0), "", "", NO_EXIT_CODE)
                .with(RunResult.Running, Cause.None, message));
        return Collections.unmodifiableList(all);
    }

    /** The attempt that runs, or has ended and is not about to be restarted. */
    public static Optional<Attempt> current(Pod pod) {
        return new Attempts(pod, Optional.empty()).current();
    }

    /** The last attempt that has ended. An init container's failure is left out once its retry has succeeded, as it no longer explains the pod's state. */
    public static Optional<Attempt> lastEnded(Pod pod) {
        Attempts attempts = new Attempts(pod, Optional.empty());
        Optional<Attempt> current = attempts.current();
        if (current.isPresent() && current.get().result().hasEnded()) {
            return current;
        }
        return attempts.fromLastState(current.isPresent());
    }

    /** The {@link #lastEnded} attempt, if that has failed or timed out. An interruption is no fault of the program. */
    public static Optional<Attempt> lastFailure(Pod pod) {
        return lastEnded(pod)
                .filter(attempt -> attempt.result() == RunResult.Failed || attempt.result() == RunResult.TimedOut);
    }

    /** The last attempt that has ended, even if it is the failure of an init container whose retry has succeeded. */
    public static Optional<Attempt> lastEndedInAnyContainer(Pod pod) {
        for (Attempt attempt : of(pod, Optional.empty()).reversed()) {
            if (attempt.result().hasEnded()) {
                return Optional.of(attempt);
            }
        }
        return Optional.empty();
    }

    /** Whether an attempt's container has started again, so that the attempt's log is what the kubelet calls the previous one. */
    public static boolean hasPreviousLog(Pod pod, Attempt attempt) {
        Optional<Attempt> current = ofContainer(pod, attempt).current();
        return current.isPresent() && !current.get().id().equals(attempt.id());
    }

    /** What an attempt's program has left as its termination message. That is output, so the attempt's cause omits it. */
    public static String terminationMessage(Pod pod, Attempt attempt) {
        Attempts attempts = ofContainer(pod, attempt);
        ContainerStatus status = attempts.containerStatus.orElse(null);
        if (status == null) {
            return "";
        }
        Optional<Attempt> current = attempts.current();
        boolean isCurrent = current.isPresent() && current.get().id().equals(attempt.id());
        Optional<ContainerStateTerminated> end = exit(isCurrent ? status.getState() : status.getLastState());
        String message = end.isPresent() ? text(end.get().getMessage()) : "";
        return attempt.message().endsWith(detail(message)) ? "" : message;
    }

    /** The outcome of an attempt whose pod is gone. */
    public static Attempt afterRemoval(Attempt attempt) {
        if (attempt.result().hasEnded()) {
            return attempt;
        }
        String message = attempt.server().isEmpty()
                ? "its pod was removed before its node reported an exit"
                : onServer(attempt) + "it was given up before its server reported an exit";
        return attempt.with(RunResult.Interrupted, Cause.NodeLost, message);
    }

    /** Whether a pod's program has exited at its start and left a daemon, and the pod does not restart it. */
    public static boolean wentToBackground(Pod pod) {
        PodFields fields = new PodFields(pod);
        Optional<ContainerStateTerminated> end = fields.mainStatus().flatMap(main -> exit(main.getState()));
        return end.isPresent() && hasLeftDaemon(end.get()) && !"Always".equals(pod.getSpec().getRestartPolicy());
    }

    /** Reads the container in which an attempt ran. */
    private static Attempts ofContainer(Pod pod, Attempt attempt) {
        return new Attempts(new Attempts(pod, Optional.empty()), attempt.container());
    }

    private Optional<Attempt> current() {
        if (StartClaim.isWithdrawn(pod.pod()) || UnstartedPods.includes(pod.pod())) {
            return Optional.empty();
        }
        ContainerState state = containerStatus.map(ContainerStatus::getState).orElse(null);
        Optional<ContainerStateTerminated> end = exit(state);
        if (FAILED_STARTS.contains(text(pod.status().getReason()))) {
            // Any exit is that of an earlier attempt, or of a process that the node has stopped.
            Attempt failed = createAttempt(restarts, "", end.map(ContainerStateTerminated::getFinishedAt).orElse(""),
                    NO_EXIT_CODE);
            return Optional.of(addServerToMessage(
                    failed.with(RunResult.Failed, Cause.StartFailed, text(pod.status().getMessage()))));
        }
        Optional<Attempt> ended = end.isPresent()
                ? Optional.of(classifyExit(end.get(), restarts))
                : findEndWithoutExit();
        if (ended.isPresent()) {
            Attempt attempt = Interruptions.apply(ended.get(), pod.pod(), job);
            return Optional.of(addServerToMessage(attempt));
        }
        if (state == null || state.getRunning() == null) {
            return Optional.empty();
        }
        Attempt running = createAttempt(restarts, state.getRunning().getStartedAt(), "", NO_EXIT_CODE);
        String notice = PodNotice.PROCESSES_REMAIN.messageOf(pod.pod());
        return Optional.of(running.with(RunResult.Running, Cause.None, notice));
    }

    /**
     * The exit that has caused the pod's last restart. A node restarts a container at once after its first failure, so the controller may first see the
     * pod when an init container has failed and succeeded already.
     */
    private Optional<Attempt> previous(boolean hasCurrent) {
        if (containerStatus.isPresent() && hasRunBefore(containerStatus.get())) {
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
        Attempt attempt = classifyExit(end, index);
        // After a reboot, an init container that had succeeded runs again.
        if (attempt.result() == RunResult.Succeeded && !container.equals(pod.mainName())) {
            return Optional.empty();
        }
        return Optional.of(addServerToMessage(attempt));
    }

    /** A pod can end without an exit: its node rejects it, or it is deleted while its image cannot be pulled. */
    private Optional<Attempt> findEndWithoutExit() {
        ContainerStatus status = containerStatus.orElse(null);
        boolean hasExitedBefore = status != null && exit(status.getLastState()).isPresent();
        // An outdated pod counts only if its node does not confirm that it never started.
        boolean deletedBeforeAnyExit = pod.pod().isMarkedForDeletion() && !hasExitedBefore
                && !UnstartedPods.isDeletedAsOutdated(pod.pod());
        if (!pod.ended() && !deletedBeforeAnyExit) {
            return Optional.empty();
        }
        if (pod.phase().equals("Succeeded")) {
            return Optional.of(classifyExit(new ContainerStateTerminated(), restarts));
        }
        Optional<String> problem = status == null ? Optional.empty() : problem(status.getState());
        String message;
        if (problem.isPresent()) {
            message = new ExitRules(pod, container).subject() + " " + problem.get();
        } else if (pod.ended()) {
            message = (server().isEmpty() ? "pod failed" : "it could not start") + detail(pod.status().getReason())
                    + detail(pod.status().getMessage());
        } else {
            return Optional.empty();
        }
        Attempt attempt = createAttempt(restarts, "", "", NO_EXIT_CODE);
        return Optional.of(attempt.with(RunResult.Failed, Cause.StartFailed, message));
    }

    private Attempt classifyExit(ContainerStateTerminated end, int index) {
        Attempt attempt = createAttempt(index, end.getStartedAt(), end.getFinishedAt(), code(end));
        return new ExitRules(pod, container).classify(attempt, end);
    }

    /** A container that could not start has no start time, or that of 1970. */
    private Attempt createAttempt(int index, @Nullable String startedAt, @Nullable String finishedAt, int exitCode) {
        ObjectMeta metadata = pod.pod().getMetadata();
        String start = "";
        for (String time : List.of(text(startedAt), text(finishedAt), text(metadata.getCreationTimestamp()))) {
            if (!time.isEmpty() && !time.startsWith("1970")) {
                start = time;
                break;
            }
        }
        return new Attempt(metadata.getUid() + "/" + index, metadata.getName(), container, start, text(finishedAt),
                RunResult.Running, Cause.None, exitCode, "", "", server());
    }

    private String server() {
        PodSpec spec = pod.pod().getSpec();
        return HostProgram.isIn(spec) ? text(spec.getNodeName()) : "";
    }

    /** The cause of a program that may run on any server says on which it was. */
    private Attempt addServerToMessage(Attempt attempt) {
        if (!StartClaim.isRequired(pod.pod()) || !attempt.result().isFailure()) {
            return attempt;
        }
        return attempt.with(attempt.result(), attempt.cause(), onServer(attempt) + attempt.message());
    }

    private static String onServer(Attempt attempt) {
        return attempt.server().isEmpty() ? "" : "on server " + attempt.server() + ", ";
    }

    /** An init container that has failed, else the first that has not succeeded, else the main container. */
    private static Optional<ContainerStatus> findDecidingContainer(PodFields pod, List<ContainerStatus> inits) {
        for (ContainerStatus init : inits) {
            Optional<ContainerStateTerminated> end = exit(init.getState());
            if (end.isPresent() && code(end.get()) != 0) {
                return Optional.of(init);
            }
        }
        for (ContainerStatus init : inits) {
            if (exit(init.getState()).isEmpty()) {
                return Optional.of(init);
            }
        }
        return pod.containerStatus(pod.mainName());
    }
}
