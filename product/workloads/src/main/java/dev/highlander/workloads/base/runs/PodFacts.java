package dev.highlander.workloads.base.runs;

import dev.highlander.host.ContainerWait;
import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.ProgramLimits;
import dev.highlander.host.StartClaim;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Null-safe accessors for a pod's status. */
public record PodFacts(Pod pod) {
    /** The scheduler's message if the pod's selector is the only obstacle. */
    private static final Pattern NO_NODE_MATCHES = Pattern
            .compile("0/\\d+ nodes are available: \\d+ node\\(s\\) didn't match Pod's node affinity/selector\\.");

    /** {@code Pending}, {@code Running}, {@code Succeeded}, {@code Failed} or {@code Unknown}. */
    public String phase() {
        return new PodFields(pod).phase();
    }

    /** Whether it was asked to end. */
    public boolean ending() {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    /** Whether all its containers have ended for good. */
    public boolean ended() {
        return new PodFields(pod).ended();
    }

    /** Whether its main container will not run again in this pod, whatever its sidecars do. */
    public boolean finished() {
        if (ended()) {
            return true;
        }
        Optional<ContainerStateTerminated> exit = exit();
        if (exit.isEmpty()) {
            return false;
        }
        String policy = restartPolicy();
        return policy.equals("Never") || (policy.equals("OnFailure") && isZero(exit.get()));
    }

    /** Whether its main container has finished with exit code 0, for whatever cause. */
    public boolean exitedWithZero() {
        return phase().equals("Succeeded") || (finished() && exit().filter(PodFacts::isZero).isPresent());
    }

    /** Whether its main container has exited with 0 of its own accord. */
    public boolean completed() {
        return exitedWithZero() && hasResult(RunResult.Succeeded);
    }

    /**
     * Whether it was stopped from outside: deleted, evicted, preempted, shut down with its node, or stopped by its guard. A
     * program whose start its node has lost may have done its work, so it counts as failed instead.
     */
    public boolean interrupted() {
        return ending() || (!StartClaim.isRefused(pod)
                && (Interruptions.isDisrupted(pod) || hasResult(RunResult.Interrupted)));
    }

    /** Whether it is a host program that an orderly shutdown of its server has ended. */
    public boolean wasShutDownWithServer() {
        return isShutdown(exit());
    }

    /** Whether such a program only waits for its server to start it again in this pod. */
    public boolean awaitsStartAfterShutdown() {
        return !running() && !finished() && !mainWait().isProblem() && isShutdown(lastEnd());
    }

    /** Whether its main container has finished while another regular container, which the kubelet does not stop, keeps the pod alive. */
    public boolean keptAliveBySidecar() {
        if (!finished() || ended() || ending()) {
            return false;
        }
        List<ContainerStatus> containers = pod.getStatus().getContainerStatuses();
        return containers.stream()
                .anyMatch(status -> status.getState() == null || status.getState().getTerminated() == null);
    }

    /** The name of its main container. */
    public String mainName() {
        return new PodFields(pod).mainName();
    }

    /** How its main container ended, if it has and was not started again. */
    public Optional<ContainerStateTerminated> exit() {
        return main().map(ContainerStatus::getState).map(ContainerState::getTerminated);
    }

    /** How its main container last ended, also before a restart in place. */
    public Optional<ContainerStateTerminated> lastEnd() {
        Optional<ContainerStateTerminated> exit = exit();
        if (exit.isPresent()) {
            return exit;
        }
        return main().map(ContainerStatus::getLastState).map(ContainerState::getTerminated);
    }

    /** Whether its main container runs at this moment. */
    public boolean running() {
        if (!phase().equals("Running")) {
            return false;
        }
        Optional<ContainerStatus> main = main();
        return main.isPresent() && main.get().getState().getRunning() != null;
    }

    /** Whether it is ready, as its node sees it. */
    public boolean ready() {
        for (PodCondition condition : conditions()) {
            if ("Ready".equals(condition.getType()) && "True".equals(condition.getStatus())) {
                return true;
            }
        }
        return false;
    }

    /** Since when it is ready, as RFC 3339; nothing if it is not, or does not say. */
    public Optional<String> readySince() {
        if (!ready()) {
            return Optional.empty();
        }
        for (PodCondition condition : conditions()) {
            if ("Ready".equals(condition.getType()) && condition.getLastTransitionTime() != null) {
                return Optional.of(condition.getLastTransitionTime());
            }
        }
        return Optional.empty();
    }

    /** How often the node started its main container again. */
    public int restartsInPlace() {
        return new PodFields(pod).restartsInPlace();
    }

    /** What its main container waits for: {@code CrashLoopBackOff}, {@code ImagePullBackOff} and the like; empty if it does not. */
    public String waitingFor() {
        ContainerState state = main().map(ContainerStatus::getState).orElse(null);
        if (state == null || state.getWaiting() == null) {
            return "";
        }
        return Objects.requireNonNullElse(state.getWaiting().getReason(), "");
    }

    /** The meaning of {@link #waitingFor}. */
    public ContainerWait mainWait() {
        return ContainerWait.of(main().map(ContainerStatus::getState).orElse(null));
    }

    /** How long its main container ran the last time it ended, by its node's own clock; nothing if that cannot be told. */
    public Optional<Duration> lastRun() {
        ContainerStateTerminated end = lastEnd().orElse(null);
        if (end == null) {
            return Optional.empty();
        }
        Optional<Instant> from = Timestamps.parse(end.getStartedAt());
        Optional<Instant> to = Timestamps.parse(end.getFinishedAt());
        if (from.isEmpty() || to.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Duration.between(from.get(), to.get()));
    }

    /** What went wrong last, for people; empty if nothing did. */
    public String lastError() {
        String machineFault = PodNotice.START_FAILING.messageOf(pod);
        if (!machineFault.isEmpty()) {
            return "server " + pod.getSpec().getNodeName() + " cannot start it: " + machineFault;
        }
        Optional<Attempt> lastEnded = Attempts.lastEnded(pod);
        if (lastEnded.isPresent() && countsAsError(lastEnded.get()) && !mainWait().hidesLastExit()) {
            return lastEnded.get().message();
        }
        Optional<String> mainProblem = main().flatMap(status -> ContainerStates.problem(status.getState()));
        if (mainProblem.isPresent()) {
            return "main " + mainProblem.get();
        }
        return findOtherContainerError().orElseGet(this::findSchedulingError);
    }

    /** An annotation; empty if it is not there. */
    public String annotation(String name) {
        return marks().annotation(name);
    }

    /** A label; empty if it is not there. */
    public String label(String name) {
        return marks().label(name);
    }

    /** The highest epoch that wrote it; zero if none did. */
    public long epoch() {
        return marks().epoch();
    }

    private MarkedObject marks() {
        return new MarkedObject(pod);
    }

    private Optional<ContainerStatus> main() {
        return new PodFields(pod).mainStatus();
    }

    private boolean hasResult(RunResult result) {
        Optional<Attempt> current = Attempts.current(pod);
        return current.isPresent() && current.get().result() == result;
    }

    private List<PodCondition> conditions() {
        if (pod.getStatus() == null || pod.getStatus().getConditions() == null) {
            return List.of();
        }
        return pod.getStatus().getConditions();
    }

    private String restartPolicy() {
        return pod.getSpec() == null ? "" : Objects.requireNonNullElse(pod.getSpec().getRestartPolicy(), "");
    }

    private boolean isShutdown(Optional<ContainerStateTerminated> exit) {
        return HostProgram.isIn(pod.getSpec()) && exit.isPresent()
                && HostProgram.SHUT_DOWN.equals(exit.get().getReason());
    }

    private static boolean isZero(ContainerStateTerminated exit) {
        return Objects.requireNonNullElse(exit.getExitCode(), 0) == 0;
    }

    private boolean countsAsError(Attempt attempt) {
        if (!attempt.result().isFailure() || attempt.cause() == Attempt.Cause.PodDeleted) {
            return false;
        }
        // It has started again after an orderly shutdown of its node.
        if (attempt.cause() == Attempt.Cause.Evicted && running()) {
            return false;
        }
        return attempt.cause() != Attempt.Cause.LeaseLost || attempt.container().equals(mainName());
    }

    /** The first init container or sidecar that has failed or cannot start. */
    private Optional<String> findOtherContainerError() {
        if (pod.getStatus() == null || exit().isPresent()) {
            return Optional.empty();
        }
        List<ContainerStatus> containers = new ArrayList<>(pod.getStatus().getInitContainerStatuses());
        containers.addAll(pod.getStatus().getContainerStatuses());
        for (ContainerStatus status : containers) {
            if (mainName().equals(status.getName()) || ContainerStates.isEndedByGate(pod, status)) {
                continue;
            }
            Optional<String> problem = ContainerStates.problem(status.getState());
            if (problem.isPresent()) {
                return Optional.of("container " + status.getName() + " " + problem.get());
            }
        }
        return Optional.empty();
    }

    /** The scheduler's last complaint can reach a pod after its binding. */
    private String findSchedulingError() {
        if (pod.getSpec() != null && !Objects.requireNonNullElse(pod.getSpec().getNodeName(), "").isEmpty()) {
            return "";
        }
        for (PodCondition condition : conditions()) {
            boolean unscheduled = "PodScheduled".equals(condition.getType()) && "False".equals(condition.getStatus());
            if (unscheduled && !"SchedulingGated".equals(condition.getReason())) {
                return "cannot be scheduled: " + explain(Objects.requireNonNullElse(condition.getMessage(), ""));
            }
        }
        return "";
    }

    private String explain(String schedulerMessage) {
        if (schedulerMessage.contains(ProgramLimits.TOO_MANY)) {
            return schedulerMessage; // a server matches, so the hints below would mislead
        }
        String server = HostProgram.isIn(pod.getSpec())
                ? pod.getSpec().getNodeSelector().get("kubernetes.io/hostname")
                : null;
        if (HostProgram.isIn(pod.getSpec()) && lacksOnlyServerInService(schedulerMessage)) {
            return (server == null
                    ? "it waits for a server, as each that may run it is drained or down"
                    : "it waits for server " + server + ", which is drained, down or unknown")
                    + "; `highlander servers` lists the servers";
        }
        boolean noneMatches = NO_NODE_MATCHES.matcher(schedulerMessage).lookingAt();
        if (server != null && noneMatches) {
            return "it waits for server " + server
                    + ", which is unknown or cannot run it; `highlander servers` lists the servers";
        }
        if (server != null) {
            return "it waits for server " + server + "; `highlander servers` lists the servers. " + schedulerMessage;
        }
        if (StartClaim.isRequired(pod) && schedulerMessage.contains("node affinity/selector")) {
            return "`failover` needs a matching server on which root runs `highlander up --runtime host`, 0.8.0 or later. "
                    + schedulerMessage;
        }
        if (HostProgram.isIn(pod.getSpec()) && schedulerMessage.contains("node affinity/selector")) {
            return "`image` is missing, so it is a host program, which needs a matching node of `highlander up --runtime host`;"
                    + " anywhere else, set `image`. " + schedulerMessage;
        }
        return schedulerMessage;
    }

    private static boolean lacksOnlyServerInService(String schedulerMessage) {
        boolean outOfService = schedulerMessage.contains("untolerated taint {node.kubernetes.io/")
                || schedulerMessage.contains("were unschedulable");
        return outOfService && !schedulerMessage.contains("Insufficient");
    }
}
