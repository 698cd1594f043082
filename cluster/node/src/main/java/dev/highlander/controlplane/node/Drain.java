package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.probe.Hooks;
import dev.highlander.controlplane.node.probe.Prober;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Graceful node shutdown: terminates ordinary pods and then critical ones, each with their sidecars last. */
final class Drain {
    private static final Logger log = LoggerFactory.getLogger(Drain.class);
    private static final Duration MARGIN = Duration.ofSeconds(5);
    private static final Duration FIRST_REPORT = Duration.ofSeconds(1);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private final ContainerRuntime runtime;
    private final Prober prober;
    private final AttemptList drained;
    private final Function<PodUid, Optional<Pod>> pods;
    private final PodReconciler reconciler;
    private final TimeSource time;
    private final Consumer<String> progress;
    private final CompletionStage<?> forced;

    Drain(ContainerRuntime runtime, Prober prober, AttemptList drained, Function<PodUid, Optional<Pod>> pods,
            PodReconciler reconciler, TimeSource time, Consumer<String> progress, CompletionStage<?> forced) {
        this.runtime = runtime;
        this.prober = prober;
        this.drained = drained;
        this.pods = pods;
        this.reconciler = reconciler;
        this.time = time;
        this.progress = progress;
        this.forced = forced;
    }

    /** A container to terminate. */
    private record Target(Attempt attempt, String pod, @Nullable Container container, boolean sidecar, boolean critical,
            Duration grace) {
        Duration graceWithin(Duration bound) {
            return grace.compareTo(bound) < 0 ? grace : bound;
        }
    }

    void run(Predicate<ObservedPod> selected, ShutdownGrace grace) throws InterruptedException {
        List<Target> all = new ArrayList<>();
        try {
            List<Attempt> attempts = new ArrayList<>();
            for (ObservedPod observed : runtime.list()) {
                if (selected.test(observed)) {
                    addLiving(observed, all);
                }
                // What the previous shutdown stopped may not have been reported yet.
                attempts.addAll(reconciler.interrupted(observed.containers()));
            }
            all.forEach(doomed -> attempts.add(doomed.attempt()));
            reconciler.excuse(attempts);
            drained.write(attempts); // Persist first, in case this process dies midway.
        } catch (IOException e) {
            log.warn("cannot list or record the containers to drain: {}", e.toString());
        }
        log.info("draining the node: containers={} bound={}s", all.size(), grace.total().toSeconds());
        end(all.stream().filter(doomed -> !doomed.critical()).toList(), grace.ordinary());
        end(all.stream().filter(Target::critical).toList(), grace.critical());
        all.stream().map(doomed -> doomed.attempt().pod()).distinct().forEach(this::report);
    }

    private void addLiving(ObservedPod observed, List<Target> all) {
        Optional<Pod> pod = pods.apply(observed.record().uid());
        for (Map.Entry<String, ContainerHistory> entry : observed.containers().entrySet()) {
            if (!(entry.getValue().current() instanceof ContainerState.Exited)) {
                Container container = pod.stream().flatMap(known -> ClientReferences.containers(known).stream())
                        .filter(known -> known.getName().equals(entry.getKey())).findFirst().orElse(null);
                boolean sidecar = container != null && "Always".equals(container.getRestartPolicy())
                        && pod.orElseThrow().getSpec().getInitContainers().contains(container);
                all.add(new Target(entry.getValue().current().attempt(),
                        observed.record().namespace() + "/" + observed.record().name(), container, sidecar,
                        pod.filter(ShutdownGrace::isCritical).isPresent(), observed.record().grace()));
            }
        }
    }

    /** Terminates one priority group. The sidecars get whatever time the other containers leave. */
    private void end(List<Target> doomed, Duration bound) throws InterruptedException {
        long began = time.nanos();
        endTogether(doomed.stream().filter(one -> !one.sidecar()).toList(), bound);
        Duration left = bound.minus(time.since(began));
        endTogether(doomed.stream().filter(Target::sidecar).toList(), left.isNegative() ? Duration.ZERO : left);
    }

    private void endTogether(List<Target> doomed, Duration bound) throws InterruptedException {
        if (doomed.isEmpty()) {
            return;
        }
        Map<Attempt, Target> running = new ConcurrentHashMap<>();
        doomed.forEach(one -> running.put(one.attempt(), one));
        CountDownLatch ended = new CountDownLatch(doomed.size());
        try (ContainerTerminator terminator = new ContainerTerminator(runtime, new Hooks(prober), attempt -> {
            running.remove(attempt);
            ended.countDown();
        })) {
            doomed.forEach(one -> terminator.begin(one.attempt(), one.container(), one.graceWithin(bound),
                    (reason, message) -> log.warn("container {}: {} {}", one.attempt(), reason, message)));
            var _ = forced.thenRun(terminator::endGracePeriods);
            await(ended, running.values(), bound);
        }
    }

    private void await(CountDownLatch ended, Collection<Target> running, Duration bound) throws InterruptedException {
        Duration waited = Duration.ZERO;
        for (Duration step = FIRST_REPORT; !ended.await(step.toMillis(),
                TimeUnit.MILLISECONDS); step = REPORT_INTERVAL) {
            waited = waited.plus(step);
            Map<String, Duration> left = new TreeMap<>();
            for (Target one : running) {
                left.put(one.pod(), one.graceWithin(bound).minus(waited));
            }
            if (left.isEmpty()) {
                return;
            }
            if (left.values().stream().allMatch(rest -> rest.plus(MARGIN).isNegative())) {
                log.warn("some pods have not ended: {}", left.keySet());
                return;
            }
            progress.accept(left.entrySet().stream()
                    .map(pod -> pod.getKey() + " (up to " + Math.max(0, pod.getValue().toSeconds()) + " s)")
                    .collect(Collectors.joining(", ", "waiting for ", "")));
        }
    }

    /** Reports a pod's final status, best effort. The next agent would report the same. */
    private void report(PodUid uid) {
        try {
            reconciler.reportOnly(uid);
        } catch (IOException | KubernetesClientException e) {
            log.debug("cannot write the final status of pod {}: {}", uid, e.getMessage());
        }
    }
}
