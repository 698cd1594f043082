package dev.highlander.controlplane.node.fleet;

import dev.highlander.controlplane.node.plan.Action;
import dev.highlander.controlplane.node.plan.PodPlan;
import dev.highlander.controlplane.node.plan.PodView;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.Reconciler;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reconciles the pods of all simulated nodes with the node agent's logic, and reports their status. */
final class FleetPods implements Reconciler<NamespacedName> {
    private static final String SCHEME = "simulated";
    /** The maximum planning rounds per reconciliation. Starting one container may unblock the next at once. */
    private static final int ROUNDS = 4;
    private static final Duration CHANGED = Duration.ofMillis(50);
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final Simulation simulation;
    private final ApiRequests api;
    private final InstantSource clock;
    private final Function<NamespacedName, @Nullable Pod> pods;
    private final Predicate<String> ours;
    private final Function<String, Optional<String>> nodes;
    private final AddressPool addresses = new AddressPool();
    private final Map<NamespacedName, Simulated> simulated = new ConcurrentHashMap<>();

    /** A pod that runs here. */
    private record Simulated(SimulatedPod pod, String address, Instant startTime, Optional<Refusal> refusal) {}

    /**
     * Creates the reconciler.
     *
     * @param pods looks up a cached pod
     * @param ours whether a node is simulated here
     * @param nodes returns such a node's address; empty while it is down
     */
    FleetPods(Simulation simulation, ApiRequests api, InstantSource clock,
            Function<NamespacedName, @Nullable Pod> pods, Predicate<String> ours,
            Function<String, Optional<String>> nodes) {
        this.simulation = simulation;
        this.api = api;
        this.clock = clock;
        this.pods = pods;
        this.ours = ours;
        this.nodes = nodes;
    }

    /** How many pods run here. */
    int count() {
        return simulated.size();
    }

    @Override
    public Outcome reconcile(NamespacedName name) {
        Pod pod = pods.apply(name);
        Simulated known = simulated.get(name);
        if (known != null && (pod == null || !known.pod.uid().value().equals(pod.getMetadata().getUid()))) {
            forget(name, known);
            known = null;
        }
        String node = pod == null || pod.getSpec() == null ? null : pod.getSpec().getNodeName();
        Optional<String> address = node == null ? Optional.empty() : nodes.apply(node);
        if (pod == null || node == null || !ours.test(node)) {
            return Outcome.done();
        }
        if (address.isEmpty()) {
            // The node is silent, or not cached yet.
            return Outcome.again(SILENCE);
        }
        if (known == null) {
            if (hasEnded(pod) && pod.getMetadata().getDeletionTimestamp() == null) {
                return Outcome.done();
            }
            known = begin(pod, address.get());
            simulated.put(name, known);
        }
        return turn(name, pod, known, address.get());
    }

    private Outcome turn(NamespacedName name, Pod pod, Simulated known, String node) {
        Instant now = clock.instant();
        PodPlan plan = PodPlan.decide(view(pod, known, node, now));
        for (int round = 1; round < ROUNDS && perform(plan, known.pod, now); round++) {
            plan = PodPlan.decide(view(pod, known, node, now));
        }
        if (!plan.status().equals(pod.getStatus()) && !report(name, pod, plan.status())) {
            return Outcome.again(CHANGED);
        }
        if (plan.finished()) {
            // The delete event triggers the cleanup.
            api.delete(path(name), pod.getMetadata().getUid());
            return Outcome.done();
        }
        if (hasEnded(plan.status())) {
            forget(name, known);
            return Outcome.done();
        }
        Optional<Duration> next = known.pod.next(now).map(time -> Duration.between(now, time));
        Optional<Duration> again = plan.again().filter(wait -> next.isEmpty() || wait.compareTo(next.get()) < 0)
                .or(() -> next);
        return again.map(Outcome::again).orElseGet(Outcome::done);
    }

    private Simulated begin(Pod pod, String node) {
        PodStatus status = pod.getStatus();
        String before = status == null ? null : status.getPodIP();
        String address;
        if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            address = node;
        } else if (before == null) {
            address = addresses.take();
        } else {
            addresses.keep(before);
            address = before;
        }
        Instant now = clock.instant();
        Instant start = status == null || status.getStartTime() == null ? now : Instant.parse(status.getStartTime());
        try {
            PodCourse course = simulation.course(pod);
            return new Simulated(SimulatedPod.resumed(pod, course, ThreadLocalRandom.current(), now), address, start,
                    Optional.empty());
        } catch (IllegalArgumentException e) {
            return new Simulated(new SimulatedPod(new PodUid(pod.getMetadata().getUid()), PodCourse.STEADY,
                    ThreadLocalRandom.current()), address, start,
                    Optional.of(new Refusal("InvalidSimulation", String.valueOf(e.getMessage()))));
        }
    }

    private static PodView view(Pod pod, Simulated known, String node, Instant now) {
        return new PodView(pod, known.pod.containers(now), known.pod.health(now), Map.of(), Optional.empty(),
                known.refusal, known.refusal.isEmpty(), known.startTime, node, known.address, SCHEME, "", Set.of(),
                now);
    }

    /** Applies the plan's actions. Returns whether anything changed, so that replanning is worthwhile. */
    private static boolean perform(PodPlan plan, SimulatedPod pod, Instant now) {
        boolean changed = false;
        for (Action action : plan.actions()) {
            switch (action) {
                case Action.Start start -> {
                    boolean passing = start.init() && !"Always".equals(start.container().getRestartPolicy());
                    pod.start(start.attempt(), start.streak(), passing, now);
                    changed = true;
                }
                case Action.Stop stop -> {
                    pod.stop(stop.attempt(), stop.grace(), now);
                    changed = true;
                }
                case Action.BackOff _ -> {
                    // The status shows the backoff. A real node would also record an event.
                }
            }
        }
        return changed;
    }

    /** Writes the status. Returns false on a conflict or if the pod was deleted. */
    private boolean report(NamespacedName name, Pod pod, PodStatus status) {
        return api.merge(path(name) + "/status", Map.of("metadata", Map.of("uid", pod.getMetadata().getUid(),
                "resourceVersion", pod.getMetadata().getResourceVersion()), "status", status)) < 300;
    }

    private void forget(NamespacedName name, Simulated known) {
        simulated.remove(name, known);
        addresses.release(known.address);
    }

    private static boolean hasEnded(Pod pod) {
        return pod.getStatus() != null && hasEnded(pod.getStatus());
    }

    private static boolean hasEnded(PodStatus status) {
        return "Succeeded".equals(status.getPhase()) || "Failed".equals(status.getPhase());
    }

    private static String path(NamespacedName pod) {
        return "/api/v1/namespaces/" + pod.namespace() + "/pods/" + pod.name();
    }
}
