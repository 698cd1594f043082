package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Action;
import dev.highlander.controlplane.node.plan.Health;
import dev.highlander.controlplane.node.probe.ContainerProbes;
import dev.highlander.controlplane.node.probe.Prober;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages running containers: their probes, resource limits and termination. */
final class RunningContainers {
    private static final Logger log = LoggerFactory.getLogger(RunningContainers.class);

    private final ContainerRuntime runtime;
    private final Prober prober;
    private final ContainerTerminator terminator;
    private final PodReports reports;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<Attempt> changed;

    RunningContainers(ContainerRuntime runtime, Prober prober, ContainerTerminator terminator, PodReports reports,
            TimeSource time,
            InstantSource clock, Consumer<Attempt> changed) {
        this.runtime = runtime;
        this.prober = prober;
        this.terminator = terminator;
        this.reports = reports;
        this.time = time;
        this.clock = clock;
        this.changed = changed;
    }

    /** Returns a running container's probe and hook results, starting its probes if necessary. */
    Health health(Pod pod, Container container, ContainerState.Running running, PodState work) {
        Attempt attempt = running.attempt();
        ContainerProbes known = work.probes.get(container.getName());
        if (!runtime.virtual() && (known == null || !known.attempt().equals(attempt))
                && !work.postStart.containsKey(attempt)) {
            if (known != null) {
                known.close();
            }
            boolean wasReady = wasReady(pod, container, attempt);
            ContainerProbes probes = new ContainerProbes(attempt, container, prober, time,
                    () -> changed.accept(attempt),
                    (reason, message) -> reports.warn(pod, container, reason, message), wasReady);
            work.probes.put(container.getName(), probes);
            probes.start(running.startedAt(), clock);
        }
        return work.health(attempt, container.getName());
    }

    /** Applies changed resource limits to a running container (in-place resize). */
    void limit(Pod pod, Container container, ContainerState.Running running, PodState work) {
        if (runtime.virtual()) {
            return;
        }
        Limits wanted = Launches.limits(container, PodLimits.ofRunning(pod, running.attempt(), runtime));
        if (wanted.equals(work.limits.get(container.getName()))) {
            return;
        }
        try {
            runtime.limit(running.attempt(), wanted);
            log.debug("container {} now has the limits {}", running.attempt(), wanted);
        } catch (IOException e) {
            reports.warn(pod, container, "ResizeError", "its limits cannot be set: " + e.getMessage());
        }
        // Do not retry: errors such as a limit below current usage do not resolve themselves.
        work.limits.put(container.getName(), wanted);
    }

    /** Stops the probes of a container that is not running. */
    void forget(Container container, PodState work) {
        ContainerProbes known = work.probes.remove(container.getName());
        if (known != null) {
            known.close();
        }
    }

    /** Starts terminating a container, or shortens its grace period. */
    void stop(Pod pod, Action.Stop stop, PodState work) {
        Container container = stop.container();
        ContainerProbes probes = work.probes.get(container.getName());
        TerminationMessages messages = new TerminationMessages(runtime);
        if (probes != null) {
            probes.close();
            probes.fatalFailure().ifPresent(failure -> messages.noteStopCause(probes.attempt(), failure, work));
        }
        work.postStart.getOrDefault(stop.attempt(), Optional.empty())
                .ifPresent(failure -> messages.noteStopCause(stop.attempt(), failure, work));
        boolean begun = terminator.begin(stop.attempt(), runtime.virtual() ? null : container, stop.grace(),
                (reason, message) -> reports.warn(pod, container, reason, message));
        if (begun) {
            reports.tell(pod, container, HostProgram.isIn(pod.getSpec()) ? "Stopping" : "Killing", stop.message());
            log.info("terminating container {}: grace={}s {}", stop.attempt(), stop.grace().toSeconds(),
                    stop.message());
        }
    }

    /** Starts terminating a container whose pod was deleted. */
    void stop(Attempt attempt, Duration grace) {
        if (terminator.begin(attempt, null, grace,
                (reason, message) -> log.warn("container {}: {} {}", attempt, reason, message))) {
            log.info("terminating container {} of a deleted pod: grace={}s", attempt, grace.toSeconds());
        }
    }

    /**
     * Returns the last reported readiness. A restarted agent trusts it until the first probe, so that the pod keeps its
     * traffic.
     */
    private static boolean wasReady(Pod pod, Container container, Attempt attempt) {
        List<ContainerStatus> statuses = pod.getStatus() == null || pod.getStatus().getContainerStatuses() == null
                ? List.of()
                : pod.getStatus().getContainerStatuses();
        return statuses.stream().anyMatch(status -> status.getName().equals(container.getName())
                && Integer.valueOf(attempt.number()).equals(status.getRestartCount())
                && Boolean.TRUE.equals(status.getReady()));
    }
}
