package dev.highlander.controlplane.node.fleet;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.node.plan.Health;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.PodUid;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes a simulated pod's container states from the time, its {@link PodCourse}, and start and stop requests. Not
 * thread-safe.
 */
final class SimulatedPod {
    private static final int FAILED = 1;
    private static final int TERMINATED = 143;
    private static final int KILLED = 137;

    private final PodUid uid;
    private final PodCourse course;
    private final RandomGenerator random;
    private final Map<String, Run> runs = HashMap.newHashMap(1);

    /**
     * One container attempt with its precomputed timeline, which a stop may shorten.
     *
     * @param begins when it starts running
     * @param ready when it becomes ready
     * @param ends when it exits; null if it runs forever
     * @param stopping whether a stop was requested
     */
    private record Run(Attempt attempt, int streak, Instant begins, Instant ready, @Nullable Instant ends, int exitCode,
            boolean stopping, Optional<ContainerState.Exited> previous) {

        ContainerState at(Instant now) {
            if (ends != null && !now.isBefore(ends)) {
                return exited(attempt, streak, begins.isAfter(ends) ? ends : begins, ends, exitCode);
            }
            return now.isBefore(begins)
                    ? new ContainerState.Creating(attempt, streak)
                    : new ContainerState.Running(attempt, streak, attempt.toString(), begins);
        }

        Stream<Instant> changes() {
            return ends == null ? Stream.of(begins, ready) : Stream.of(begins, ready, ends);
        }
    }

    SimulatedPod(PodUid uid, PodCourse course, RandomGenerator random) {
        this.uid = uid;
        this.course = course;
        this.random = random;
    }

    /** Resumes a pod from the container statuses that an earlier process reported. */
    static SimulatedPod resumed(Pod pod, PodCourse course, RandomGenerator random, Instant now) {
        SimulatedPod resumed = new SimulatedPod(new PodUid(pod.getMetadata().getUid()), course, random);
        PodStatus status = requireNonNullElse(pod.getStatus(), new PodStatus());
        Stream.of(status.getInitContainerStatuses(), status.getContainerStatuses())
                .flatMap(all -> requireNonNullElse(all, List.<ContainerStatus>of()).stream())
                .forEach(container -> resumed.resume(container, now));
        return resumed;
    }

    PodUid uid() {
        return uid;
    }

    /** Starts a container's next attempt. A regular init container ({@code passing}) completes immediately. */
    void start(Attempt attempt, int streak, boolean passing, Instant now) {
        Run before = runs.get(attempt.container());
        Optional<ContainerState.Exited> previous = before != null
                && before.at(now) instanceof ContainerState.Exited ended
                        ? Optional.of(ended)
                        : Optional.empty();
        Instant begins = now.plus(course.starts().pick(random));
        boolean fails = random.nextInt(100) < course.fails();
        Instant ends = passing
                ? begins
                : course.runs().map(span -> begins.plus(span.pick(random))).orElse(null);
        runs.put(attempt.container(), new Run(attempt, streak, begins, begins.plus(course.readies().pick(random)), ends,
                fails ? FAILED : passing ? 0 : course.exitCode(), false, previous));
    }

    /** Stops a container within its grace period. Idempotent. */
    void stop(Attempt attempt, Duration grace, Instant now) {
        Run run = runs.get(attempt.container());
        if (run == null || !run.attempt.equals(attempt) || run.stopping
                || run.at(now) instanceof ContainerState.Exited) {
            return;
        }
        Duration wanted = course.stops().pick(random);
        boolean killed = wanted.compareTo(grace) > 0;
        Instant end = now.plus(killed ? grace : wanted);
        boolean endsBefore = run.ends != null && run.ends.isBefore(end);
        runs.put(attempt.container(), new Run(attempt, run.streak, run.begins, run.ready, endsBefore ? run.ends : end,
                endsBefore ? run.exitCode : killed ? KILLED : TERMINATED, true, run.previous));
    }

    /** The containers as they are now, by name. */
    Map<String, ContainerHistory> containers(Instant now) {
        Map<String, ContainerHistory> containers = HashMap.newHashMap(runs.size());
        runs.forEach((name, run) -> containers.put(name, new ContainerHistory(run.at(now), run.previous)));
        return containers;
    }

    /** Returns the simulated probe results, by container name. */
    Map<String, Health> health(Instant now) {
        Map<String, Health> health = HashMap.newHashMap(runs.size());
        runs.forEach((name, run) -> health.put(name, new Health(true, !now.isBefore(run.ready), Optional.empty())));
        return health;
    }

    /** Returns the time of the next state change, if any. */
    Optional<Instant> next(Instant now) {
        return runs.values().stream().flatMap(Run::changes).filter(time -> time.isAfter(now)).min(Instant::compareTo);
    }

    private void resume(ContainerStatus status, Instant now) {
        Attempt attempt = new Attempt(uid, status.getName(), requireNonNullElse(status.getRestartCount(), 0));
        int streak = attempt.number() + 1;
        Optional<ContainerState.Exited> previous = status.getLastState() == null
                ? Optional.empty()
                : ended(new Attempt(uid, status.getName(), Math.max(0, attempt.number() - 1)), streak,
                        status.getLastState().getTerminated());
        var state = status.getState();
        if (state == null || (state.getRunning() == null && state.getTerminated() == null)) {
            return;
        }
        if (state.getTerminated() != null) {
            ended(attempt, streak, state.getTerminated()).ifPresent(exited -> runs.put(status.getName(),
                    new Run(attempt, streak, exited.startedAt(), exited.startedAt(), exited.finishedAt(),
                            exited.exitCode(), true, previous)));
            return;
        }
        Instant begins = Instant.parse(state.getRunning().getStartedAt());
        // The remaining run time is unknown, so draw a new one.
        Instant ends = course.runs().map(span -> now.plus(span.pick(random))).orElse(null);
        Instant ready = Boolean.TRUE.equals(status.getReady()) ? begins : now.plus(course.readies().pick(random));
        runs.put(status.getName(),
                new Run(attempt, streak, begins, ready, ends, course.exitCode(), false, previous));
    }

    private static Optional<ContainerState.Exited> ended(Attempt attempt, int streak,
            @Nullable ContainerStateTerminated state) {
        return state == null || state.getStartedAt() == null || state.getFinishedAt() == null
                ? Optional.empty()
                : Optional.of(exited(attempt, streak, Instant.parse(state.getStartedAt()),
                        Instant.parse(state.getFinishedAt()), requireNonNullElse(state.getExitCode(), 0)));
    }

    private static ContainerState.Exited exited(Attempt attempt, int streak, Instant from, Instant to, int code) {
        return new ContainerState.Exited(attempt, streak, attempt.toString(), from, to, code,
                code == 0 ? "Completed" : "Error", "");
    }
}
