package dev.highlander.app.controller;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.UnchangedTimer;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.ClusterReads;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.storage.PodStorage;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves controllers apart that share a node, as they do after a drain. The scheduler only prefers to spread them, and never moves a running pod. So the
 * leader evicts one of them, if all are ready and a node without a controller has room. Call it from one thread at a time.
 */
final class ControllerSpread implements Runnable {
    static final Duration PERIOD = Duration.ofSeconds(5);
    /** For how long all must have been ready, so that holders have listed the newest one as a witness. */
    static final Duration SETTLING = Duration.ofSeconds(10);
    private static final int MAX_NODES = 200;
    private static final Logger LOG = LoggerFactory.getLogger(ControllerSpread.class);

    private final ClusterReads reads;
    private final KubernetesClient client;
    private final String self;
    private final Supplier<List<Pod>> controllers;
    private final BooleanSupplier mayAct;
    private final InstantSource clock;
    private final UnchangedTimer unchanged;
    private Duration wait = SETTLING;

    /** {@code mayAct} tells whether this controller leads, and no failover needs the witnesses. */
    ControllerSpread(KubernetesClient client, String self, Supplier<List<Pod>> controllers, BooleanSupplier mayAct,
            TimeSource time, InstantSource clock) {
        this.client = client;
        this.reads = ClusterReads.of(new ApiReader(client));
        this.self = self;
        this.controllers = controllers;
        this.mayAct = mayAct;
        this.clock = clock;
        this.unchanged = new UnchangedTimer(time);
    }

    @Override
    public void run() {
        List<Pod> pods = controllers.get().stream().filter(pod -> !isGone(pod)).toList();
        boolean steady = mayAct.getAsBoolean()
                && pods.stream().allMatch(pod -> new PodFacts(pod).ready() && !pod.isMarkedForDeletion());
        Duration steadyFor = unchanged
                .observe(pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet()), steady);
        if (steadyFor.compareTo(SETTLING) < 0) {
            return;
        }
        Optional<Pod> surplus = findMovable(pods);
        if (surplus.isEmpty()) {
            wait = SETTLING;
        } else if (steadyFor.compareTo(wait) >= 0) {
            evict(surplus.get());
            // The scheduler may have its reasons to put the new pod back.
            wait = wait.multipliedBy(2);
            LOG.info("evicted a controller that shares its node with another pod={} node={}",
                    surplus.get().getMetadata().getName(), surplus.get().getSpec().getNodeName());
        }
    }

    /** A pod on a lost node stays terminating for ever. */
    private boolean isGone(Pod pod) {
        return new PodFacts(pod).ended() || Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
                .filter(clock.instant()::isAfter).isPresent();
    }

    /** A standby that shares its node, and would fit on one without a controller. */
    private Optional<Pod> findMovable(List<Pod> pods) {
        List<String> occupied = pods.stream().map(pod -> pod.getSpec().getNodeName()).toList();
        for (Pod pod : pods) {
            if (!pod.getMetadata().getName().equals(self) && prefersToSpread(pod)
                    && Collections.frequency(occupied, pod.getSpec().getNodeName()) > 1) {
                List<Node> free = reads.nodes(MAX_NODES).stream()
                        .filter(node -> !occupied.contains(node.getMetadata().getName())).toList();
                return NodeFit.whyNoOtherNode(pod, PodStorage.NONE, free, reads::podsOn).isEmpty()
                        ? Optional.of(pod)
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Without an anti-affinity the new pod could land anywhere, and a claim may tie it to its node. */
    private static boolean prefersToSpread(Pod pod) {
        Affinity affinity = pod.getSpec().getAffinity();
        return affinity != null && affinity.getPodAntiAffinity() != null
                && pod.getSpec().getVolumes().stream().allMatch(volume -> volume.getPersistentVolumeClaim() == null);
    }

    /** An eviction honours the PodDisruptionBudget, so it never adds to a drain that is in progress. */
    private void evict(Pod pod) {
        client.raw(ObjectName.of(pod).path() + "/eviction", "POST",
                Map.of("apiVersion", "policy/v1", "kind", "Eviction", "metadata",
                        Map.of("name", pod.getMetadata().getName()), "deleteOptions",
                        Map.of("preconditions", Map.of("uid", pod.getMetadata().getUid()))));
    }
}
