package dev.highlander.controlplane.controllers.pod;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.pod.GarbagePods.Garbage;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pod garbage collector, which runs periodically.
 *
 * <p>A node counts as deleted once it has been missing for a quarantine of 40 s and the API server confirms that, so a
 * stale cache cannot cause a pod's deletion.
 */
public final class PodGarbageController implements ControlLoop {
    private static final Logger log = LoggerFactory.getLogger(PodGarbageController.class);
    private static final Duration ROUND = Duration.ofSeconds(20);
    private static final Duration QUARANTINE = Duration.ofSeconds(40);
    private static final String ONLY = "pods";

    private final KubernetesClient client;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final int endedAtMost;
    private final TimeSource time;
    private final InstantSource clock;
    /** When each node was first found missing. Used only by the single worker. */
    private final Map<String, Long> missing = new HashMap<>();
    private final Controller<String> controller;

    /**
     * Creates the controller without starting it.
     *
     * @param endedAtMost the number of terminated pods to keep
     */
    public PodGarbageController(KubernetesClient client, Informer<Pod> pods, Informer<Node> nodes,
            int endedAtMost, TimeSource time, InstantSource clock) {
        this.client = client;
        this.pods = pods;
        this.nodes = nodes;
        this.endedAtMost = endedAtMost;
        this.time = time;
        this.clock = clock;
        this.controller = Controller.named("pod-garbage").reconciler(this::reconcile).time(time).build();
    }

    @Override
    public void start() {
        controller.start();
        controller.enqueue(ONLY);
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(String once) {
        List<Pod> all = pods.list();
        for (Garbage garbage : GarbagePods.of(all, lostNodes(all), endedAtMost)) {
            delete(garbage);
        }
        return Outcome.again(ROUND);
    }

    private Set<String> lostNodes(List<Pod> all) {
        Set<String> named = new HashSet<>();
        for (Pod pod : all) {
            String node = requireNonNullElse(pod.getSpec().getNodeName(), "");
            if (!node.isEmpty() && nodes.get(node) == null) {
                named.add(node);
            }
        }
        missing.keySet().retainAll(named);
        Set<String> lost = new HashSet<>();
        for (String node : named) {
            Long since = missing.putIfAbsent(node, time.nanos());
            if (since != null && time.since(since).compareTo(QUARANTINE) >= 0
                    && client.nodes().withName(node).get() == null) {
                lost.add(node);
            }
        }
        return lost;
    }

    private void delete(Garbage garbage) {
        var meta = garbage.pod().getMetadata();
        try {
            if (garbage.lost()) {
                client.pods().inNamespace(meta.getNamespace()).withName(meta.getName()).subresource("status")
                        .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), failed(garbage));
            }
            client.raw("/api/v1/namespaces/" + meta.getNamespace() + "/pods/" + meta.getName(), "DELETE",
                    new DeleteOptionsBuilder()
                            .withGracePeriodSeconds(0L).withNewPreconditions().withUid(meta.getUid()).endPreconditions()
                            .build());
            log.info("pod={}/{} uid={} deleted: {}", meta.getNamespace(), meta.getName(), meta.getUid(),
                    garbage.reason());
        } catch (KubernetesClientException e) {
            // The pod was deleted or recreated.
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }

    private String failed(Garbage garbage) {
        Map<String, Object> condition = Map.of("type", "DisruptionTarget", "status", "True", "reason",
                "DeletionByPodGC", "message",
                "PodGC: " + garbage.reason(), "lastTransitionTime",
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        return Serialization.asJson(Map.of("metadata", Map.of("uid", garbage.pod().getMetadata().getUid()), "status",
                Map.of("phase", "Failed", "conditions", List.of(condition))));
    }
}
