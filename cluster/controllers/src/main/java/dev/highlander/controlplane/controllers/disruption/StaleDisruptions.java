package dev.highlander.controlplane.controllers.disruption;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** Resets the DisruptionTarget condition of pods whose disruption did not happen. */
public final class StaleDisruptions implements ControlLoop {
    private static final String MARK = "DisruptionTarget";
    /** The kubelet's own condition never goes stale, however long termination takes. */
    private static final String BY_NODE = "TerminationByKubelet";

    private final ClusterView view;
    private final Informer<Pod> pods;
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public StaleDisruptions(ClusterView view) {
        this.view = view;
        this.pods = view.all(Pod.class);
        this.controller = Controller.named("stale-disruptions").reconciler(this::reconcile).time(view.time()).build();
        pods.feed(pod -> isMarked(pod) ? List.of(NamespacedName.of(pod)) : List.of(), controller::enqueue);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private static boolean isMarked(Pod pod) {
        PodCondition mark = PodStates.condition(pod, MARK);
        return mark != null && "True".equals(mark.getStatus()) && !BY_NODE.equals(mark.getReason())
                && PodStates.active(pod);
    }

    private Outcome reconcile(NamespacedName name) {
        Pod pod = pods.get(name.toString());
        PodCondition mark = pod == null || !isMarked(pod) ? null : PodStates.condition(pod, MARK);
        if (pod == null || mark == null) {
            return Outcome.done();
        }
        Instant now = view.clock().instant();
        Duration left = Duration.between(now,
                Instant.parse(mark.getLastTransitionTime()).plus(BudgetStatus.EVICTION));
        if (left.isPositive()) {
            return Outcome.again(left);
        }
        String patch = Serialization.asJson(Map.of("metadata", Map.of("uid", pod.getMetadata().getUid()), "status",
                Map.of("conditions", List.of(Map.of("type", MARK, "status", "False", "lastTransitionTime",
                        now.truncatedTo(ChronoUnit.SECONDS).toString())))));
        try {
            view.client().pods().inNamespace(name.namespace()).withName(name.name()).subresource("status")
                    .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
        } catch (KubernetesClientException e) {
            // The pod was deleted or recreated.
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
        return Outcome.done();
    }
}
