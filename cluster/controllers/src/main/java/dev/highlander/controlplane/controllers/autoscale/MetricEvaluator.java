package dev.highlander.controlplane.controllers.autoscale;

import dev.highlander.controlplane.controllers.autoscale.PodMetrics.UnavailableException;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricTarget;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricValueStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Evaluates one metric of a HorizontalPodAutoscaler. */
final class MetricEvaluator {
    private final PodMetrics metrics;

    MetricEvaluator(PodMetrics metrics) {
        this.metrics = metrics;
    }

    /** A scale target's replica count, label selector and pods. */
    record Target(String namespace, int replicas, String selector, List<Pod> pods) {}

    /**
     * An evaluated metric.
     *
     * @param replicas the proposed replica count
     * @param name the metric's name in Kubernetes' messages
     * @param status its current value
     */
    record Result(int replicas, String name, MetricStatus status) {}

    /**
     * Evaluates a metric.
     *
     * @throws UnavailableException if it is unavailable, or needs the custom or external metrics API, which is not
     *     served
     */
    Result take(MetricSpec spec, Target target, Instant now) throws UnavailableException {
        return switch (spec.getType()) {
            case "Resource" -> {
                String name = spec.getResource().getName();
                Proposal proposal = propose(name, "", spec.getResource().getTarget(), target, now);
                yield new Result(proposal.replicas(), name + " resource" + kind(proposal),
                        new MetricStatusBuilder().withType("Resource").withNewResource().withName(name)
                                .withCurrent(value(proposal)).endResource().build());
            }
            case "ContainerResource" -> {
                String name = spec.getContainerResource().getName();
                String container = spec.getContainerResource().getContainer();
                Proposal proposal = propose(name, container, spec.getContainerResource().getTarget(), target, now);
                yield new Result(proposal.replicas(), name + " container resource" + kind(proposal),
                        new MetricStatusBuilder().withType("ContainerResource").withNewContainerResource()
                                .withName(name).withContainer(container).withCurrent(value(proposal))
                                .endContainerResource().build());
            }
            default -> throw new UnavailableException("unable to get metrics of type " + spec.getType()
                    + ": unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io)"
                    + " registered");
        };
    }

    private static String kind(Proposal proposal) {
        return proposal.utilization() < 0 ? "" : " utilization (percentage of request)";
    }

    private static MetricValueStatus value(Proposal proposal) {
        return new MetricValueStatusBuilder()
                .withAverageUtilization(proposal.utilization() < 0 ? null : (Integer) proposal.utilization())
                .withAverageValue(PodMetrics.quantity(proposal.average())).build();
    }

    private Proposal propose(String resource, String container, MetricTarget wanted, Target target, Instant now)
            throws UnavailableException {
        boolean average = wanted.getAverageValue() != null;
        String failed = "failed to get " + resource + (average ? " usage: " : " utilization: ");
        try {
            Map<String, Sample> samples = metrics.read(target.namespace(), target.selector(), resource, container);
            PodGroups groups = PodGroups.of(target.pods(), samples, resource.equals("cpu"), now);
            if (groups.counted().isEmpty()) {
                throw new UnavailableException("did not receive metrics for targeted pods (pods might be unready)");
            }
            return average
                    ? Proposal.ofAverage(target.replicas(), PodMetrics.milli(wanted.getAverageValue()), groups)
                    : Proposal.ofUtilization(target.replicas(), wanted.getAverageUtilization(), groups,
                            PodMetrics.requests(target.pods(), resource, container));
        } catch (UnavailableException e) {
            throw new UnavailableException(failed + e.getMessage());
        }
    }
}
