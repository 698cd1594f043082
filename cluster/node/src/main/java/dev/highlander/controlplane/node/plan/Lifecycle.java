package dev.highlander.controlplane.node.plan;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.ContainerWait;
import dev.highlander.host.HostProgram;
import dev.highlander.host.RestartDelay;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a pod's containers to start and stop.
 *
 * <p>Init containers run in sequence, each until it succeeds. A sidecar (an init container with restart policy
 * {@code Always}) only has to start, and keeps running. Then all app containers start together. Ephemeral containers
 * run once, when they are added. On termination, sidecars stop last, in reverse order.
 *
 * <p>After a reboot, a pod whose containers restart goes through its init containers again, as under a kubelet.
 */
final class Lifecycle {
    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(30);

    private final PodView view;
    private final Pod pod;
    private final PodSpec spec;
    private final List<Container> inits;
    private final List<Container> mains;
    private final List<Container> ephemerals;
    private final String restartPolicy;
    private final List<Action> actions = new ArrayList<>();
    private final Map<String, Obstacle> waiting = new HashMap<>();
    private @Nullable Instant again;
    private boolean initialized;
    private boolean initializedInThisBoot;
    private boolean initFailed;

    Lifecycle(PodView view) {
        this.view = view;
        this.pod = view.pod();
        this.spec = pod.getSpec();
        this.inits = spec.getInitContainers() == null ? List.of() : spec.getInitContainers();
        this.mains = spec.getContainers() == null ? List.of() : spec.getContainers();
        this.ephemerals = EphemeralContainers.of(pod);
        this.restartPolicy = spec.getRestartPolicy() == null ? "Always" : spec.getRestartPolicy();
    }

    /** Computes the results that the accessors below return. */
    void decide() {
        initializedInThisBoot = initDone();
        initialized = initializedInThisBoot || mains.stream().anyMatch(main -> current(main) != null);
        initFailed = !mainsStarted() && inits.stream().filter(init -> !sidecar(init)).anyMatch(this::failedForGood);
        if (ending()) {
            Duration grace = deleting() ? deletionGrace() : grace();
            endAll(view.refusal().flatMap(Refusal::grace).filter(less -> less.compareTo(grace) < 0).orElse(grace));
        } else if (initFailed || mainsCompleted()) {
            endAll(grace());
        } else {
            runInits();
            if (initializedInThisBoot) {
                mains.forEach(main -> keepRunning(main, restartPolicy, false));
            }
            ephemerals.stream().filter(ephemeral -> current(ephemeral) == null)
                    .forEach(ephemeral -> startUnlessBlocked(ephemeral, 0, 0, false));
        }
        deadline().filter(end -> !ending()).ifPresent(this::wakeAt);
    }

    List<Action> actions() {
        return actions;
    }

    /** The waiting reasons, by container name. */
    Map<String, Obstacle> waiting() {
        return waiting;
    }

    Optional<Duration> again() {
        Duration wait = again == null ? null : Duration.between(view.now(), again);
        return wait == null ? Optional.empty() : Optional.of(wait.isNegative() ? Duration.ZERO : wait);
    }

    /** Whether all init containers have succeeded and all sidecars have started. */
    boolean initialized() {
        return initialized;
    }

    boolean initFailed() {
        return initFailed;
    }

    List<Container> inits() {
        return inits;
    }

    List<Container> mains() {
        return mains;
    }

    List<Container> ephemerals() {
        return ephemerals;
    }

    String restartPolicy() {
        return restartPolicy;
    }

    /** Whether any container runs or is about to. */
    boolean lives() {
        return view.containers().values().stream()
                .anyMatch(history -> !(history.current() instanceof ContainerState.Exited));
    }

    /** Whether the pod must terminate, regardless of its containers' states. */
    boolean ending() {
        return deleting() || terminal() || expired() || view.refusal().isPresent();
    }

    boolean deleting() {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    /** Whether the stored phase is terminal, which is irreversible. */
    boolean terminal() {
        String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        return "Succeeded".equals(phase) || "Failed".equals(phase);
    }

    /** Whether activeDeadlineSeconds has passed. */
    boolean expired() {
        return deadline().filter(end -> !view.now().isBefore(end)).isPresent();
    }

    @Nullable
    ContainerState current(Container container) {
        ContainerHistory history = view.containers().get(container.getName());
        return history == null ? null : history.current();
    }

    static boolean sidecar(Container init) {
        return "Always".equals(init.getRestartPolicy());
    }

    Health health(Container container) {
        return view.health().getOrDefault(container.getName(), Health.STARTING);
    }

    /** Whether all app containers have exited and none will restart. */
    private boolean mainsCompleted() {
        return initialized && !mains.isEmpty() && mains.stream().allMatch(this::over);
    }

    private boolean over(Container main) {
        return current(main) instanceof ContainerState.Exited exited && !runsAgain(exited, restartPolicy);
    }

    private boolean failedForGood(Container init) {
        return current(init) instanceof ContainerState.Exited exited && exited.exitCode() != 0
                && !runsAgain(exited, initPolicy());
    }

    private boolean initDone() {
        // Once an app container has started, initialization is complete, even while a sidecar restarts.
        return mainsStarted() || inits.stream().allMatch(init -> sidecar(init)
                ? current(init) instanceof ContainerState.Running && health(init).started()
                : succeeded(init) && ranInThisBoot(init));
    }

    private boolean mainsStarted() {
        return mains.stream().anyMatch(this::ranInThisBoot);
    }

    private boolean ranInThisBoot(Container container) {
        ContainerState state = current(container);
        return state != null && !view.beforeReboot().contains(state.attempt());
    }

    private boolean succeeded(Container init) {
        return current(init) instanceof ContainerState.Exited exited && exited.exitCode() == 0;
    }

    private void runInits() {
        for (Container init : inits) {
            if (sidecar(init)) {
                keepRunning(init, "Always", true);
                if (!initializedInThisBoot
                        && !(current(init) instanceof ContainerState.Running && health(init).started())) {
                    return;
                }
            } else if (!initializedInThisBoot && !(succeeded(init) && ranInThisBoot(init))) {
                // One that has succeeded here did so before a reboot.
                keepRunning(init, succeeded(init) ? "Always" : initPolicy(), true);
                return;
            }
        }
    }

    /** An init container that succeeded does not run again in the same boot: Always means OnFailure for it. */
    private String initPolicy() {
        return restartPolicy.equals("Never") ? "Never" : "OnFailure";
    }

    private void keepRunning(Container container, String policy, boolean init) {
        switch (current(container)) {
            case null -> startUnlessBlocked(container, 0, 0, init);
            case ContainerState.Creating _ -> {
                // The runtime reports when it has started.
            }
            case ContainerState.Running running -> health(container).verdict().ifPresent(verdict -> actions
                    .add(new Action.Stop(container, running.attempt(), probeGrace(container), verdict)));
            case ContainerState.Exited exited -> {
                if (runsAgain(exited, policy)) {
                    runAgain(container, exited, init);
                }
            }
        }
    }

    private static boolean runsAgain(ContainerState.Exited exited, String policy) {
        return switch (policy) {
            case "Never" -> false;
            case "OnFailure" -> exited.exitCode() != 0;
            default -> true;
        };
    }

    private void runAgain(Container container, ContainerState.Exited exited, boolean init) {
        // A termination by node shutdown or a reboot does not count as a crash.
        boolean excused = view.excused().contains(exited.attempt()) || !ranInThisBoot(container);
        int streak = excused || isRecycledHostProgram(exited) ? 0 : CrashBackoff.nextStreak(exited);
        Duration delay = excused ? Duration.ZERO : CrashBackoff.delay(pod, streak);
        Instant ready = endOf(exited.finishedAt(), delay);
        if (view.now().isBefore(ready) && delay.isPositive() && streak == 0 && exited.exitCode() == 0
                && exited.message().isEmpty()) {
            waiting.put(container.getName(), new Obstacle(RestartDelay.REASON,
                    "back-off " + CrashBackoff.print(delay) + " after an exit with 0", ready));
            wakeAt(ready);
            return;
        }
        if (view.now().isBefore(ready)) {
            String message = "back-off " + CrashBackoff.print(delay) + " restarting failed container="
                    + container.getName()
                    + " pod=" + pod.getMetadata().getName() + "_" + pod.getMetadata().getNamespace() + "("
                    + pod.getMetadata().getUid() + ")";
            waiting.put(container.getName(), new Obstacle(ContainerWait.CRASH_LOOP_REASON, message, ready));
            actions.add(new Action.BackOff(container, exited.attempt(), message));
            wakeAt(ready);
            return;
        }
        startUnlessBlocked(container, exited.attempt().number() + 1, streak, init);
    }

    /** Queue workers exit at their limits of time or memory, and expect a new start at once, as under supervisord. */
    private boolean isRecycledHostProgram(ContainerState.Exited exited) {
        return isRecycledEarly(exited) || (isHostWorker() && hasLasted(exited, HostProgram.STARTED_AFTER));
    }

    /**
     * With a full queue, a worker reaches its quota within seconds. An exit has a message if a probe has caused it, or if it has left
     * processes behind.
     */
    boolean isRecycledEarly(ContainerState.Exited exited) {
        return isHostWorker() && exited.exitCode() == 0 && exited.message().isEmpty()
                && hasLasted(exited, Duration.ofSeconds(1)) && !hasLasted(exited, HostProgram.STARTED_AFTER);
    }

    private boolean isHostWorker() {
        return restartPolicy.equals("Always") && HostProgram.hasMode(spec, HostProgram.Mode.PROCESS);
    }

    private static boolean hasLasted(ContainerState.Exited exited, Duration time) {
        return !exited.finishedAt().isBefore(exited.startedAt().plus(time));
    }

    private void startUnlessBlocked(Container container, int number, int streak, boolean init) {
        if (view.preparation().isPresent()) {
            Obstacle preparation = view.preparation().get();
            if (!preparation.reason().equals(ContainerWait.CREATING)) {
                waiting.put(container.getName(), preparation);
            }
            wakeAt(preparation.end(view.deadlines(), view.now()));
            return;
        }
        Obstacle obstacle = view.obstacles().get(container.getName());
        if (obstacle != null) {
            waiting.put(container.getName(), obstacle);
            Instant end = obstacle.end(view.deadlines(), view.now());
            if (view.now().isBefore(end)) {
                wakeAt(end);
                return;
            }
        }
        Attempt attempt = new Attempt(new PodUid(pod.getMetadata().getUid()), container.getName(), number);
        actions.add(new Action.Start(container, attempt, streak, init));
    }

    /** Stops all other containers first, then the sidecars one at a time in reverse order. */
    private void endAll(Duration grace) {
        boolean othersLive = false;
        for (Container container : mains) {
            othersLive |= end(container, grace);
        }
        for (Container container : ephemerals) {
            othersLive |= end(container, grace);
        }
        for (Container init : inits) {
            othersLive |= !sidecar(init) && end(init, grace);
        }
        for (Container init : inits.reversed()) {
            if (sidecar(init) && !othersLive) {
                othersLive = end(init, grace);
            }
        }
    }

    private boolean end(Container container, Duration grace) {
        ContainerState state = current(container);
        if (state == null || state instanceof ContainerState.Exited) {
            return false;
        }
        String message = HostProgram.isIn(spec) ? "stopping the program" : "Stopping container " + container.getName();
        actions.add(new Action.Stop(container, state.attempt(), grace, message));
        return true;
    }

    private Optional<Instant> deadline() {
        Long seconds = spec.getActiveDeadlineSeconds();
        return seconds == null ? Optional.empty() : Optional.of(endOf(view.startTime(), Duration.ofSeconds(seconds)));
    }

    private Instant endOf(Instant start, Duration length) {
        return view.deadlines().corrected(start.plus(length), length, view.now());
    }

    private Duration grace() {
        Long seconds = spec.getTerminationGracePeriodSeconds();
        return seconds == null ? DEFAULT_GRACE : Duration.ofSeconds(Math.max(0, seconds));
    }

    private Duration deletionGrace() {
        Long seconds = pod.getMetadata().getDeletionGracePeriodSeconds();
        return seconds == null ? grace() : Duration.ofSeconds(Math.max(0, seconds));
    }

    private Duration probeGrace(Container container) {
        boolean started = health(container).started();
        var probe = started || container.getStartupProbe() == null
                ? container.getLivenessProbe()
                : container.getStartupProbe();
        Long seconds = probe == null ? null : probe.getTerminationGracePeriodSeconds();
        return seconds == null ? grace() : Duration.ofSeconds(Math.max(0, seconds));
    }

    private void wakeAt(Instant time) {
        if (again == null || time.isBefore(again)) {
            again = time;
        }
    }
}
