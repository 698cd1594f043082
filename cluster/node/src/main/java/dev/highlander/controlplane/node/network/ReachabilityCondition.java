package dev.highlander.controlplane.node.network;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maintains the Node condition that reports whether Services are reachable there. */
final class ReachabilityCondition implements AutoCloseable {
    /** The condition's type. */
    static final String TYPE = "highlander.plexobject.io/ServicesReachable";
    private static final Duration UNTIL_REGISTERED = Duration.ofSeconds(1);

    private final KubernetesClient client;
    private final String node;
    private final InstantSource clock;
    private final Controller<String> controller;
    private volatile @Nullable Answer answer;

    private record Answer(boolean reachable, String reason, String message) {}

    ReachabilityCondition(KubernetesClient client, String node, InstantSource clock, TimeSource time) {
        this.client = client;
        this.node = node;
        this.clock = clock;
        this.controller = Controller.named("service-condition").reconciler(this::write).time(time).build();
        controller.start();
    }

    /** Sets the condition, and returns whether it changed. */
    boolean set(boolean reachable, String reason, String message) {
        Answer next = new Answer(reachable, reason, message);
        boolean changed = !next.equals(answer);
        answer = next;
        if (changed) {
            controller.enqueue(node);
        }
        return changed;
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome write(String name) {
        Answer now = answer;
        if (now == null) {
            return Outcome.done();
        }
        String time = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        String patch = Serialization.asJson(Map.of("status", Map.of("conditions", List.of(Map.of("type", TYPE,
                "status", now.reachable ? "True" : "False", "reason", now.reason, "message", now.message,
                "lastHeartbeatTime", time, "lastTransitionTime", time)))));
        try {
            client.nodes().withName(name).subresource("status")
                    .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
            return Outcome.done();
        } catch (KubernetesClientException e) {
            if (e.getCode() == 404) {
                return Outcome.again(UNTIL_REGISTERED); // the node agent has yet to register the Node
            }
            throw e;
        }
    }
}
