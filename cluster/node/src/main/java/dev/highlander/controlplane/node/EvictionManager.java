package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.files.MemoryDirectory;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.pressure.Evictions;
import dev.highlander.controlplane.node.pressure.PodUse;
import dev.highlander.controlplane.node.pressure.Pressure;
import dev.highlander.controlplane.node.pressure.Signal;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.Stats;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The eviction manager: evicts one pod at a time while memory or disk is below its threshold, and evicts pods that
 * exceed their ephemeral storage limits.
 */
final class EvictionManager {
    private static final Logger log = LoggerFactory.getLogger(EvictionManager.class);
    /** The kubelet's monitoring period. It is shorter under pressure, because each check evicts only one pod. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration URGENT_POLL_INTERVAL = Duration.ofSeconds(1);
    /** The kubelet's grace period for a hard eviction. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final ContainerRuntime runtime;
    private final MachineFacts facts;
    private final Thresholds thresholds;
    private final InstantSource clock;
    private final Supplier<Collection<Pod>> bound;
    private final Function<PodUid, Optional<Pod>> pods;
    private final Eviction eviction;
    private volatile Pressure pressure = Pressure.NONE;

    /** Evicts a pod. */
    @FunctionalInterface
    interface Eviction {
        /** Starts the eviction. Idempotent. */
        void begin(PodUid uid, Pod pod, Refusal why);
    }

    EvictionManager(ContainerRuntime runtime, MachineFacts facts, Thresholds thresholds, InstantSource clock,
            Supplier<Collection<Pod>> bound, Function<PodUid, Optional<Pod>> pods, Eviction eviction) {
        this.bound = bound;
        this.runtime = runtime;
        this.facts = facts;
        this.thresholds = thresholds;
        this.clock = clock;
        this.pods = pods;
        this.eviction = eviction;
    }

    /** Whether the node reports the pressure condition for this signal. */
    boolean tells(Signal signal) {
        return pressure.told().contains(signal);
    }

    /** Returns why node pressure prevents the pod's admission; empty if it does not. */
    Optional<Refusal> objection(Pod pod) {
        return Evictions.objection(pod, pressure.told()).map(why -> new Refusal(Evictions.REASON, why));
    }

    /** Checks the signals, and evicts pods if necessary. */
    Outcome look() throws IOException {
        if (runtime.virtual()) {
            return Outcome.done();
        }
        Pressure now = pressure.next(thresholds, facts.reserves(), clock.instant());
        pressure = now;
        for (Map.Entry<PodUid, Pod> pod : living(Evictions::isBounded).entrySet()) {
            Evictions.overrun(disk(pod.getKey(), pod.getValue()))
                    .ifPresent(why -> evict(pod.getKey(), pod.getValue(), why));
        }
        Optional<Signal> urgent = now.urgent();
        if (urgent.isEmpty()) {
            return Outcome.again(POLL_INTERVAL);
        }
        Signal signal = urgent.get();
        List<PodUse> uses = new ArrayList<>();
        for (Map.Entry<PodUid, Pod> pod : living(_ -> true).entrySet()) {
            uses.add(signal == Signal.MEMORY
                    ? memory(pod.getKey(), pod.getValue())
                    : disk(pod.getKey(), pod.getValue()));
        }
        Evictions.first(signal, uses).ifPresentOrElse(
                use -> evict(StaticPods.uid(use.pod()), use.pod(), Evictions.message(signal, now, use)),
                () -> log.warn("the node is low on {}, and has no pod that could be evicted: left={}",
                        signal.resource(),
                        now.left().get(signal)));
        return Outcome.again(URGENT_POLL_INTERVAL);
    }

    private void evict(PodUid uid, Pod pod, String why) {
        log.warn("pod {} uid={} is evicted: {}", NamespacedName.of(pod), uid, why);
        eviction.begin(uid, pod, new Refusal(Evictions.REASON, why, Optional.of(GRACE)));
    }

    /** Reads the files of the selected pods only, because a server may have a thousand others. */
    private Map<PodUid, Pod> living(Predicate<Pod> selected) throws IOException {
        Map<PodUid, Pod> living = new HashMap<>();
        for (Pod listed : bound.get()) {
            PodUid uid = StaticPods.uid(listed);
            Pod pod = pods.apply(uid).orElse(null);
            if (pod != null && !pod.isMarkedForDeletion() && selected.test(pod)
                    && runtime.observe(uid).filter(ObservedPod::lives).isPresent()) {
                living.put(uid, pod);
            }
        }
        return living;
    }

    private PodUse memory(PodUid uid, Pod pod) throws IOException {
        Map<String, Long> containers = new HashMap<>();
        Map<String, ContainerHistory> known = runtime.observe(uid).map(ObservedPod::containers).orElse(Map.of());
        for (Map.Entry<String, ContainerHistory> container : known.entrySet()) {
            if (container.getValue().current() instanceof ContainerState.Running running) {
                containers.put(container.getKey(),
                        runtime.stats(running.attempt()).map(Stats::memoryBytes).orElse(0L));
            }
        }
        return new PodUse(pod, containers, Map.of());
    }

    private PodUse disk(PodUid uid, Pod pod) throws IOException {
        Map<String, Path> containers = new HashMap<>();
        pod.getSpec().getContainers().forEach(container -> runtime.files(uid, container.getName())
                .ifPresent(path -> containers.put(container.getName(), path)));
        Map<String, Path> volumes = new HashMap<>();
        for (Volume volume : pod.getSpec().getVolumes() == null ? List.<Volume>of() : pod.getSpec().getVolumes()) {
            if (volume.getEmptyDir() != null) {
                Path inMemory = MemoryDirectory.volume(runtime.volumes(uid), volume.getName());
                volumes.put(volume.getName(),
                        Files.exists(inMemory) ? inMemory : runtime.volumes(uid).resolve(volume.getName()));
            }
        }
        List<Path> all = new ArrayList<>(containers.values());
        all.addAll(volumes.values());
        Map<Path, Long> sizes = DiskUse.of(all);
        return new PodUse(pod, sizes(containers, sizes), sizes(volumes, sizes));
    }

    private static Map<String, Long> sizes(Map<String, Path> paths, Map<Path, Long> sizes) {
        Map<String, Long> named = new HashMap<>();
        paths.forEach((name, path) -> named.put(name, sizes.getOrDefault(path, 0L)));
        return named;
    }
}
