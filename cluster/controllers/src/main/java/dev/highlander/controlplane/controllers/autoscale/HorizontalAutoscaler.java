package dev.highlander.controlplane.controllers.autoscale;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.controllers.autoscale.MetricEvaluator.Result;
import dev.highlander.controlplane.controllers.autoscale.MetricEvaluator.Target;
import dev.highlander.controlplane.controllers.autoscale.PodMetrics.UnavailableException;
import dev.highlander.controlplane.controllers.autoscale.ScalingHistory.Allowed;
import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.Discovery;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The HorizontalPodAutoscaler controller: evaluates each autoscaler every 15 s and scales its target. */
public final class HorizontalAutoscaler implements ControlLoop {
    private static final Duration PERIOD = Duration.ofSeconds(15);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ClusterView view;
    private final Informer<HorizontalPodAutoscaler> autoscalers;
    private final Discovery discovery;
    private final MetricEvaluator evaluator;
    private final Events events;
    private final Map<NamespacedName, ScalingHistory> histories = new ConcurrentHashMap<>();
    private final Map<String, ApiResource> resources = new ConcurrentHashMap<>();
    private final Controller<NamespacedName> controller;

    /** Creates the controller without starting it. */
    public HorizontalAutoscaler(ClusterView view) {
        this.view = view;
        this.autoscalers = view.all(HorizontalPodAutoscaler.class);
        this.discovery = new Discovery(view.client());
        this.evaluator = new MetricEvaluator(new PodMetrics(view.client()));
        this.events = view.events("horizontal-pod-autoscaler");
        this.controller = Controller.named("horizontal-autoscalers").reconciler(this::reconcile).time(view.time())
                .build();
        autoscalers.feed(autoscaler -> List.of(NamespacedName.of(autoscaler)), name -> {
            // Ignore updates, including our own status writes, until the next period.
            if (!histories.containsKey(name) || autoscalers.get(name.toString()) == null) {
                controller.enqueue(name);
            }
        });
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(NamespacedName name) {
        HorizontalPodAutoscaler autoscaler = autoscalers.get(name.toString());
        if (autoscaler == null || autoscaler.getMetadata().getDeletionTimestamp() != null) {
            histories.remove(name);
            return Outcome.done();
        }
        new Reconciliation(autoscaler, histories.computeIfAbsent(name, _ -> new ScalingHistory())).run();
        return Outcome.again(PERIOD);
    }

    /** One reconciliation of one autoscaler. */
    private final class Reconciliation {
        private final HorizontalPodAutoscaler autoscaler;
        private final ScalingHistory history;
        private final Instant now = view.clock().instant();
        private final Conditions conditions;
        private final String namespace;
        private List<MetricStatus> metrics = List.of();
        private int current;
        private int desired;
        private boolean scaled;

        Reconciliation(HorizontalPodAutoscaler autoscaler, ScalingHistory history) {
            this.autoscaler = autoscaler;
            this.history = history;
            this.conditions = new Conditions(autoscaler, now);
            this.namespace = autoscaler.getMetadata().getNamespace();
            HorizontalPodAutoscalerStatus status = autoscaler.getStatus();
            this.current = status == null ? 0 : requireNonNullElse(status.getCurrentReplicas(), 0);
            this.desired = status == null ? 0 : requireNonNullElse(status.getDesiredReplicas(), 0);
        }

        void run() {
            String path = scalePath();
            ObjectNode scale = path == null ? null : read(path);
            if (path == null || scale == null) {
                CrossVersionObjectReference target = autoscaler.getSpec().getScaleTargetRef();
                String why = "the HPA controller was unable to get the target's current scale: " + target.getKind()
                        + " \"" + target.getName() + "\" not found";
                conditions.set(Conditions.ABLE, false, "FailedGetScale", why);
                events.warning(autoscaler, "FailedGetScale", why);
            } else {
                current = scale.path("spec").path("replicas").asInt(0);
                conditions.set(Conditions.ABLE, true, "SucceededGetScale",
                        "the HPA controller was able to get the target's current scale");
                String reason = decide(scale);
                if (reason != null) {
                    rescale(path, scale, reason);
                }
            }
            writeStatus();
        }

        /** Reads a scale subresource; null if it does not exist. */
        private @Nullable ObjectNode read(String path) {
            try {
                String said = view.client().raw(path);
                return said == null ? null : (ObjectNode) JSON.readTree(said);
            } catch (KubernetesClientException e) {
                if (e.getCode() == 404 || e.getCode() == 405) {
                    return null;
                }
                throw e;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot parse the scale at " + path, e);
            }
        }

        private @Nullable String scalePath() {
            CrossVersionObjectReference target = autoscaler.getSpec().getScaleTargetRef();
            String version = requireNonNullElse(target.getApiVersion(), "v1");
            ApiResource resource = resources.computeIfAbsent(version + "/" + target.getKind(),
                    _ -> discovery.ask().find(version, target.getKind()).orElse(null));
            return resource == null ? null : resource.path(namespace) + "/" + target.getName() + "/scale";
        }

        /** Computes the desired replicas. Returns the reason to rescale, or null if there is no change. */
        private @Nullable String decide(ObjectNode scale) {
            int least = requireNonNullElse(autoscaler.getSpec().getMinReplicas(), 1);
            int most = autoscaler.getSpec().getMaxReplicas();
            desired = current;
            if (current == 0 && least != 0) {
                conditions.set(Conditions.ACTIVE, false, "ScalingDisabled",
                        "scaling is disabled since the replica count of the target is zero");
                return null;
            }
            if (current > most || current < least) {
                desired = Math.clamp(current, least, most);
                return "Current number of replicas " + (current > most
                        ? "above Spec.MaxReplicas"
                        : "below Spec.MinReplicas");
            }
            Result highest = highest(scale);
            if (highest == null) {
                return null;
            }
            Allowed allowed = history.allow(autoscaler.getSpec().getBehavior(), current, highest.replicas(), least,
                    most,
                    now);
            conditions.set(Conditions.ABLE, true, allowed.able().reason(), allowed.able().message());
            conditions.set(Conditions.LIMITED, allowed.limited(), allowed.limit().reason(), allowed.limit().message());
            desired = allowed.replicas();
            return desired == current
                    ? null
                    : desired > current ? highest.name() + " above target" : "All metrics below target";
        }

        /** Returns the metric that proposes the most replicas, or null if the result is unreliable. */
        private @Nullable Result highest(ObjectNode scale) {
            String selector = scale.path("status").path("selector").asText("");
            List<Pod> pods = view.client().pods().inNamespace(namespace).withLabelSelector(selector).list().getItems();
            Target target = new Target(namespace, current, selector, pods);
            List<MetricSpec> specs = requireNonNullElse(autoscaler.getSpec().getMetrics(), List.<MetricSpec>of());
            List<MetricStatus> statuses = new ArrayList<>();
            Result highest = null;
            String failure = null;
            int failures = 0;
            for (MetricSpec spec : specs) {
                try {
                    Result result = evaluator.take(spec, target, now);
                    statuses.add(result.status());
                    highest = highest == null || result.replicas() > highest.replicas() ? result : highest;
                } catch (UnavailableException e) {
                    failures++;
                    failure = failure == null ? String.valueOf(e.getMessage()) : failure;
                    events.warning(autoscaler, reason(spec), String.valueOf(e.getMessage()));
                }
            }
            metrics = statuses;
            // If some metrics are missing, scaling up is allowed but scaling down is not.
            if (failure != null && (highest == null || highest.replicas() < current)) {
                conditions.set(Conditions.ACTIVE, false, reason(specs.getFirst()),
                        "the HPA was unable to compute the replica count: " + failure);
                events.warning(autoscaler, "FailedComputeMetricsReplicas", "invalid metrics (" + failures
                        + " invalid out of " + specs.size() + "), first error is: " + failure);
                return null;
            }
            if (highest != null) {
                conditions.set(Conditions.ACTIVE, true, "ValidMetricFound",
                        "the HPA was able to successfully calculate a replica count from " + highest.name());
            }
            return highest;
        }

        private static String reason(MetricSpec spec) {
            return "FailedGet" + spec.getType() + "Metric";
        }

        private void rescale(String path, ObjectNode scale, String reason) {
            scale.withObject("/spec").put("replicas", desired);
            try {
                view.client().raw(path, "PUT", scale);
            } catch (KubernetesClientException e) {
                conditions.set(Conditions.ABLE, false, "FailedUpdateScale",
                        "the HPA controller was unable to update the target scale: " + e.getMessage());
                events.warning(autoscaler, "FailedRescale", "New size: " + desired + "; reason: " + reason + "; error: "
                        + e.getMessage());
                desired = current;
                return;
            }
            scaled = true;
            history.changed(current, desired, now);
            conditions.set(Conditions.ABLE, true, "SucceededRescale",
                    "the HPA controller was able to update the target scale to " + desired);
            events.normal(autoscaler, "SuccessfulRescale", "New size: " + desired + "; reason: " + reason);
        }

        private void writeStatus() {
            HorizontalPodAutoscalerStatus before = autoscaler.getStatus();
            HorizontalPodAutoscalerStatus status = new HorizontalPodAutoscalerStatusBuilder()
                    .withObservedGeneration(autoscaler.getMetadata().getGeneration()).withCurrentReplicas(current)
                    .withDesiredReplicas(desired).withConditions(conditions.all()).withCurrentMetrics(metrics)
                    .withLastScaleTime(scaled
                            ? now.truncatedTo(ChronoUnit.SECONDS).toString()
                            : before == null ? null : before.getLastScaleTime())
                    .build();
            if (!status.equals(before)) {
                view.client().resource(new HorizontalPodAutoscalerBuilder(autoscaler).withStatus(status).editMetadata()
                        .withResourceVersion(null).endMetadata().build()).updateStatus();
            }
        }
    }
}
