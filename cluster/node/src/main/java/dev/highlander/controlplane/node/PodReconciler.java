package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.network.HostPorts;
import dev.highlander.controlplane.node.plan.Action;
import dev.highlander.controlplane.node.plan.Health;
import dev.highlander.controlplane.node.plan.Obstacle;
import dev.highlander.controlplane.node.plan.PodPlan;
import dev.highlander.controlplane.node.plan.PodView;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.HostProgram;
import dev.highlander.host.StartClaim;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.Reconciler;
import dev.highlander.reconcile.internal.Deadlines;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles one pod: observes it in the runtime, computes a {@link PodPlan}, starts and stops containers, and reports
 * the status.
 *
 * <p>The key is the UID. A recreated pod with the same name is a different pod, and waits until its predecessor has
 * terminated.
 */
final class PodReconciler implements Reconciler<PodUid> {
    private static final Logger log = LoggerFactory.getLogger(PodReconciler.class);
    /** The maximum planning rounds per reconciliation. Starting one container may unblock the next at once. */
    private static final int ROUNDS = 4;
    private static final Duration RETRY = Duration.ofSeconds(10);
    static final Duration AFTER_CONFLICT = Duration.ofMillis(50);
    private static final Duration HOLD_POLL = Duration.ofMillis(100);
    private static final Duration PREDECESSOR = Duration.ofSeconds(1);
    private static final Duration RESYNC_PERIOD = Duration.ofMinutes(1);
    /** A host program has no volumes to refresh, and a server may have a thousand. */
    private static final Duration HOST_RESYNC_PERIOD = Duration.ofMinutes(30);

    private final ContainerRuntime runtime;
    private final String address;
    private final HostPorts hostPorts;
    private final InstantSource clock;
    private final TimeSource time;
    private final EpochFence epochs;
    private final ContainerStarter starter;
    private final RunningContainers keeper;
    private final PodReports reports;
    private final PodVolumes volumes;
    private final PodLocks locks;
    private final Function<PodUid, Optional<Pod>> pods;
    private final Function<Pod, Optional<Refusal>> pressure;
    private final Predicate<Pod> held;
    private final Set<Attempt> excused = ConcurrentHashMap.newKeySet();
    private final Set<Attempt> beforeReboot;
    private final Map<PodUid, PodState> works = new ConcurrentHashMap<>();

    PodReconciler(ContainerRuntime runtime, String address, HostPorts hostPorts, InstantSource clock, TimeSource time,
            EpochFence epochs, ContainerStarter starter,
            RunningContainers keeper, PodReports reports, PodVolumes volumes, PodLocks locks,
            Function<PodUid, Optional<Pod>> pods,
            Function<Pod, Optional<Refusal>> pressure, Predicate<Pod> held, Set<Attempt> excused,
            Set<Attempt> beforeReboot) {
        this.runtime = runtime;
        this.address = address;
        this.hostPorts = hostPorts;
        this.clock = clock;
        this.time = time;
        this.epochs = epochs;
        this.starter = starter;
        this.keeper = keeper;
        this.reports = reports;
        this.volumes = volumes;
        this.locks = locks;
        this.pods = pods;
        this.pressure = pressure;
        this.held = held;
        this.excused.addAll(excused);
        this.beforeReboot = beforeReboot;
    }

    /** Notes attempts that the shutdown of this node is about to stop. */
    void excuse(List<Attempt> attempts) {
        excused.addAll(attempts);
    }

    /** Returns a pod's in-memory state. */
    PodState work(PodUid uid) {
        return works.computeIfAbsent(uid, _ -> {
            PodState work = new PodState();
            work.deadlines = Deadlines.monotonic(time);
            return work;
        });
    }

    /** Stops all probes, leaving the containers running. */
    void close() {
        works.values().forEach(PodState::close);
    }

    @Override
    public Outcome reconcile(PodUid uid) throws Exception {
        Optional<Pod> known = pods.apply(uid);
        return known.isEmpty() ? cleanUp(uid) : live(uid, known.get());
    }

    /** Stops and removes everything of a pod that was deleted from the API server. */
    private Outcome cleanUp(PodUid uid) throws IOException, InterruptedException {
        Optional<ObservedPod> observed = runtime.observe(uid);
        PodState work = work(uid);
        if (observed.isPresent() && observed.get().lives()) {
            Duration last = work.lastGrace;
            Duration grace = last == null ? observed.get().record().grace() : last;
            work.close();
            for (ContainerHistory history : observed.get().containers().values()) {
                if (!(history.current() instanceof ContainerState.Exited)) {
                    keeper.stop(history.current().attempt(), grace);
                }
            }
            return Outcome.again(RETRY);
        }
        locks.release(uid, containersOf(observed));
        runtime.remove(uid);
        hostPorts.release(uid);
        volumes.forget(uid);
        work.close();
        works.remove(uid);
        observed.ifPresent(
                pod -> log.info("pod {}/{} uid={} removed", pod.record().namespace(), pod.record().name(), uid));
        return Outcome.done();
    }

    private Outcome live(PodUid uid, Pod informed) throws IOException, InterruptedException {
        PodState work = work(uid);
        Pod pod = reports.newest(informed, work);
        work.unusedLock = null;
        OldGuardPods.turnAway(pod, work);
        if (!pod.isMarkedForDeletion() && StartClaims.giveBack(pod, work, reports)) {
            locks.release(uid, Map.of());
            return Outcome.again(RETRY);
        }
        Optional<ObservedPod> before = runtime.observe(uid);
        if (ended(pod) && (before.isEmpty() || (!before.get().lives() && showsEveryExit(pod)))) {
            locks.release(uid, containersOf(before));
            // At most the deletion remains. After a power cut, the stored status knows more than the runtime's files.
            return pod.getMetadata().getDeletionTimestamp() == null ? Outcome.done() : reports.delete(pod);
        }
        PodRecord record = before.map(ObservedPod::record).orElse(null);
        if (record == null) {
            record = new PodRecord(uid, pod.getMetadata().getNamespace(), pod.getMetadata().getName(),
                    EpochFence.of(pod).orElse(0L),
                    grace(pod), clock.instant());
        }
        Map<String, ContainerHistory> traces = containersOf(before);
        if (StartClaims.isOfEarlierProcess(pod, work)) {
            work.claimed = StartClaims.attemptsOf(pod);
            work.lost.find(pod, work.claimed, traces, clock.instant());
        }
        boolean begun = !work.lost.addTo(traces).isEmpty();
        // Programs that have outlived the last agent go on, and restart as usual.
        work.held = !pod.isMarkedForDeletion() && !ended(pod) && before.filter(ObservedPod::lives).isEmpty()
                && held.test(pod);
        if (work.held && !begun && StartClaim.isMissing(pod)) {
            return Outcome.again(HOLD_POLL); // without a claim, the leader can withdraw it at no cost
        }
        if (!begun) {
            Optional<Obstacle> lock = takeLock(pod, work);
            if (lock.isPresent()) {
                return turn(uid, pod, record, work, Optional.empty(), lock);
            }
            Optional<Pod> claimed = StartClaims.claim(pod, work, reports);
            if (claimed.isEmpty()) {
                return Outcome.again(AFTER_CONFLICT);
            }
            pod = claimed.get();
        }
        Optional<Refusal> refusal = work.eviction.isPresent() ? work.eviction : work.lost.refusal(pod);
        try {
            if (refusal.isEmpty()) {
                refusal = begun ? noteEpoch(pod) : refusal(uid, pod, work);
            }
            if (refusal.isEmpty()) {
                record = runtime.open(record);
            }
        } catch (IOException e) {
            return turn(uid, pod, record, work, refusal, Optional.of(starter.cannotOpen(pod, work, e)));
        }
        Optional<Obstacle> preparation = begun ? Optional.empty() : predecessor(uid, pod);
        if (preparation.isEmpty() && refusal.isEmpty()) {
            preparation = volumes.prepare(uid, pod, work);
        }
        if (preparation.isEmpty() && work.held) {
            preparation = Optional.of(new Obstacle("ContainerCreating", "", clock.instant().plus(HOLD_POLL)));
        }
        return turn(uid, pod, record, work, refusal, preparation);
    }

    /** A machine that cannot keep a lease gets on to the start, which reports that as its fault. */
    private Optional<Obstacle> takeLock(Pod pod, PodState work) {
        try {
            return locks.takeBeforeClaim(pod, work);
        } catch (IOException e) {
            log.debug("cannot take the lock of pod {}: {}", NamespacedName.of(pod), e.toString());
            return Optional.empty();
        }
    }

    private Outcome turn(PodUid uid, Pod current, PodRecord record, PodState work, Optional<Refusal> refusal,
            Optional<Obstacle> preparation) throws IOException, InterruptedException {
        Pod pod = current;
        PodPlan plan = null;
        Map<String, ContainerHistory> containers = Map.of();
        for (int round = 0; round < ROUNDS; round++) {
            containers = containersOf(runtime.observe(uid));
            plan = PodPlan.decide(view(pod, record, work, containers, refusal, preparation));
            if (!perform(plan, pod, work)) {
                break;
            }
            pod = work.latest(pod); // a start may have written its claim
        }
        if (plan == null) {
            throw new IllegalStateException("no round was run");
        }
        if (plan.finished() || ended(plan.status())) {
            locks.release(uid, containers); // before the final status, so that the next pod finds the lock free
        }
        forwardHostPorts(uid, pod, plan, work);
        PodNotices.addTo(plan.status(), pod, runtime, work);
        boolean isPlainProcess = HostProgram.isIn(pod.getSpec())
                && !HostProgram.hasMode(pod.getSpec(), HostProgram.Mode.CONTAINER);
        Duration resync = isPlainProcess ? HOST_RESYNC_PERIOD : RESYNC_PERIOD;
        Duration again = Collections.min(List.of(plan.again().orElse(resync), resync));
        Duration delay = RunProgress.delay(pod, plan.status(), work, clock.instant());
        if (delay.isPositive()) {
            return Outcome.again(Collections.min(List.of(again, delay)));
        }
        Optional<Pod> reported = reports.report(pod, plan.status(), work);
        if (reported.isEmpty()) {
            return Outcome.again(AFTER_CONFLICT);
        }
        work.unreportedSince = null;
        return plan.finished() ? reports.delete(reported.get()) : Outcome.again(again);
    }

    /** Ports are open before the pod is reported ready, and free before it is reported ended. */
    private void forwardHostPorts(PodUid uid, Pod pod, PodPlan plan, PodState work) {
        if (plan.finished() || ended(plan.status())) {
            hostPorts.release(uid);
        } else if (runtime.address(uid).isPresent() || "Running".equals(plan.status().getPhase())) {
            List<String> failures = runtime.virtual()
                    ? List.of()
                    : hostPorts.forward(uid, runtime.address(uid).orElse(address));
            failures.stream().filter(failure -> !work.hostPortFailures.contains(failure))
                    .forEach(failure -> reports.warn(pod, null, "HostPortUnavailable", failure));
            work.hostPortFailures = failures;
        }
    }

    /** Releases the lock and writes the status, without starting or stopping anything. Used during node shutdown. */
    void reportOnly(PodUid uid) throws IOException {
        Optional<Pod> known = pods.apply(uid);
        Optional<ObservedPod> observed = runtime.observe(uid);
        locks.release(uid, containersOf(observed));
        if (known.isPresent() && observed.isPresent()) {
            PodState work = work(uid);
            ObservedPod stopped = observed.get();
            reports.reportFinal(reports.newest(known.get(), work), pod -> {
                PodView view = view(pod, stopped.record(), work, stopped.containers(), Optional.empty(),
                        Optional.empty());
                return PodPlan.decide(view).status();
            }, work);
        }
    }

    private PodView view(Pod pod, PodRecord record, PodState work, Map<String, ContainerHistory> traces,
            Optional<Refusal> refusal, Optional<Obstacle> preparation) {
        Map<String, ContainerHistory> containers = work.lost.addTo(traces);
        boolean ending = pod.getMetadata().getDeletionTimestamp() != null || refusal.isPresent() || ended(pod);
        Map<String, Health> health = new HashMap<>();
        for (Container container : ClientReferences.containers(pod)) {
            ContainerHistory history = containers.get(container.getName());
            if (history != null && history.current() instanceof ContainerState.Running running) {
                health.put(container.getName(), ending
                        ? work.health(running.attempt(), container.getName())
                        : keeper.health(pod, container, running, work));
                if (!ending) {
                    keeper.limit(pod, container, running, work);
                }
            } else {
                keeper.forget(container, work);
            }
        }
        String scheme = runtime.version().substring(0, runtime.version().indexOf(':'));
        return new PodView(pod, new TerminationMessages(runtime).add(pod, containers, work), health, work.obstacles,
                preparation, refusal,
                preparation.isEmpty() && refusal.isEmpty(), record.startTime(), address,
                runtime.address(record.uid()).orElse(address), scheme,
                UnsupportedFeatures.of(pod, runtime, work), interrupted(containers), clock.instant(),
                work.lost.addToEarlierBoot(beforeReboot), work.deadlines);
    }

    /** The current and previous attempts that a shutdown has stopped, through this agent or directly. */
    Set<Attempt> interrupted(Map<String, ContainerHistory> containers) {
        return containers.values().stream()
                .flatMap(history -> Stream.concat(Stream.of(history.current()), history.previous().stream()))
                .filter(ContainerState.Exited.class::isInstance)
                .map(ContainerState::attempt)
                .filter(attempt -> excused.contains(attempt) || runtime.wasInterrupted(attempt))
                .collect(Collectors.toSet());
    }

    /** Applies the plan's actions. Returns whether a container was started, so that replanning is worthwhile. */
    private boolean perform(PodPlan plan, Pod pod, PodState work) throws InterruptedException {
        boolean started = false;
        for (Action action : plan.actions()) {
            switch (action) {
                case Action.Start start -> {
                    starter.start(pod, start, work);
                    started = true;
                }
                case Action.Stop stop -> keeper.stop(pod, stop, work);
                case Action.BackOff backOff -> {
                    if (work.toldBackOff.add(backOff.attempt())) {
                        reports.warn(pod, backOff.container(), "BackOff", "Back-off restarting failed container "
                                + backOff.container().getName() + " in pod " + pod.getMetadata().getName() + "_"
                                + pod.getMetadata().getNamespace() + "(" + pod.getMetadata().getUid() + ")");
                    }
                }
            }
        }
        return started;
    }

    /** Runs pod admission once. The result is final: a rejected pod stays failed. */
    private Optional<Refusal> refusal(PodUid uid, Pod pod, PodState work) throws IOException {
        if (!work.judged) {
            work.refusal = epochs.admit(pod).or(() -> pressure.apply(pod)).or(() -> Sysctls.refusal(pod))
                    .or(() -> StartClaims.refusal(pod, work))
                    .or(() -> hostPorts.reserve(uid, pod).map(conflict -> new Refusal("NodePorts",
                            "Pod was rejected: Predicate NodePorts failed: " + conflict)));
            if (work.refusal.isEmpty() && !runtime.runsImages() && !runtime.virtual() && !Sysctls.of(pod).isEmpty()) {
                reports.warn(pod, null, "SysctlsIgnored",
                        "The process runtime does not set sysctls; use --runtime docker for them");
            }
            work.refusal.ifPresent(why -> reports.warn(pod, null, why.reason(), why.message()));
            work.judged = true;
        }
        return work.refusal;
    }

    /** Raises the fence if a new owner has adopted a running pod. A running pod is never rejected. */
    private Optional<Refusal> noteEpoch(Pod pod) {
        try {
            if (epochs.admit(pod).isPresent()) {
                log.debug("pod {} runs with an epoch below the node's", NamespacedName.of(pod));
            }
        } catch (IOException e) {
            // The pod must still be reported and stopped on a full disk.
            log.warn("cannot record the epoch of pod {} yet: {}", NamespacedName.of(pod), e.toString());
        }
        return Optional.empty();
    }

    /** Blocks the pod while another with the same name is still running here, which would make two owners. */
    private Optional<Obstacle> predecessor(PodUid uid, Pod pod) throws IOException {
        for (ObservedPod other : runtime.list(pod.getMetadata().getNamespace(), pod.getMetadata().getName())) {
            PodRecord record = other.record();
            if (!record.uid().equals(uid) && other.lives()) {
                return Optional.of(new Obstacle("PredecessorRunning",
                        "the pod of this name with uid " + record.uid() + " has not ended",
                        clock.instant().plus(PREDECESSOR)));
            }
        }
        return Optional.empty();
    }

    private static Map<String, ContainerHistory> containersOf(Optional<ObservedPod> pod) {
        return pod.map(ObservedPod::containers).orElse(Map.of());
    }

    static boolean ended(Pod pod) {
        return pod.getStatus() != null && ended(pod.getStatus());
    }

    private static boolean ended(PodStatus status) {
        return "Succeeded".equals(status.getPhase()) || "Failed".equals(status.getPhase());
    }

    private static boolean showsEveryExit(Pod pod) {
        List<ContainerStatus> containers = pod.getStatus().getContainerStatuses();
        return !containers.isEmpty() && containers.stream()
                .allMatch(container -> container.getState() != null && container.getState().getTerminated() != null);
    }

    static Duration grace(Pod pod) {
        Long seconds = pod.getSpec().getTerminationGracePeriodSeconds();
        return Duration.ofSeconds(seconds == null ? 30 : Math.max(0, seconds));
    }
}
