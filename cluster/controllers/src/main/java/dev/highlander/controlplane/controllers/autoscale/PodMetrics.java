package dev.highlander.controlplane.controllers.autoscale;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.RoundingMode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads pods' resource usage from {@code metrics.k8s.io} and their requests, in thousandths of a core or byte. */
final class PodMetrics {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final KubernetesClient client;

    PodMetrics(KubernetesClient client) {
        this.client = client;
    }

    /** A metric is unavailable. The message matches Kubernetes'. */
    static final class UnavailableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnavailableException(String message) {
            super(message);
        }
    }

    /**
     * Returns the usage by pod name.
     *
     * @param selector a label selector
     * @param container the container to count; empty for the whole pod
     */
    Map<String, Sample> read(String namespace, String selector, String resource, String container)
            throws UnavailableException {
        String path = "/apis/metrics.k8s.io/v1beta1/namespaces/" + namespace + "/pods?labelSelector="
                + URLEncoder.encode(selector, StandardCharsets.UTF_8);
        String failed = "unable to get metrics for resource " + resource + ": ";
        Map<String, Sample> samples = new HashMap<>();
        try {
            for (JsonNode pod : JSON.readTree(requireNonNullElse(client.raw(path), "{}")).path("items")) {
                long sum = 0;
                boolean known = false;
                for (JsonNode one : pod.path("containers")) {
                    if (container.isEmpty() || container.equals(one.path("name").asText())) {
                        sum += milli(new Quantity(one.path("usage").path(resource).asText("0")));
                        known = true;
                    }
                }
                if (known) {
                    samples.put(pod.path("metadata").path("name").asText(), new Sample(sum,
                            Instant.parse(pod.path("timestamp").asText()), window(pod.path("window").asText())));
                }
            }
        } catch (KubernetesClientException e) {
            throw new UnavailableException(
                    failed + "unable to fetch metrics from resource metrics API: " + words(e));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse the response of metrics.k8s.io", e);
        }
        if (samples.isEmpty()) {
            throw new UnavailableException(failed + "no metrics returned from resource metrics API");
        }
        return samples;
    }

    private static String words(KubernetesClientException failure) {
        return failure.getCode() == 404
                ? "the server could not find the requested resource (get pods.metrics.k8s.io)"
                : requireNonNullElse(failure.getMessage(), String.valueOf(failure.getCause()));
    }

    /** Parses a Go duration such as {@code 15.02s} or {@code 1m0s}. */
    static Duration window(String text) {
        return Duration.parse("PT" + (text.isEmpty() ? "0s" : text));
    }

    /**
     * Returns the requests by pod name.
     *
     * @param container the container to count; empty for the whole pod
     * @throws UnavailableException if a container has no request, so that utilization is undefined
     */
    static Map<String, Long> requests(List<Pod> pods, String resource, String container) throws UnavailableException {
        Map<String, Long> requests = new HashMap<>();
        for (Pod pod : pods) {
            ResourceRequirements own = pod.getSpec().getResources();
            Quantity ofPod = own == null ? null : own.getRequests().get(resource);
            if (container.isEmpty() && ofPod != null) {
                requests.put(pod.getMetadata().getName(), milli(ofPod));
                continue;
            }
            long sum = 0;
            for (Container one : pod.getSpec().getContainers()) {
                if (container.isEmpty() || container.equals(one.getName())) {
                    Quantity asked = one.getResources() == null || one.getResources().getRequests() == null
                            ? null
                            : one.getResources().getRequests().get(resource);
                    if (asked == null) {
                        throw new UnavailableException("missing request for " + resource + " in container "
                                + one.getName() + " of Pod " + pod.getMetadata().getName());
                    }
                    sum += milli(asked);
                }
            }
            requests.put(pod.getMetadata().getName(), sum);
        }
        return requests;
    }

    /** A quantity in thousandths, rounded up. */
    static long milli(Quantity quantity) {
        return quantity.getNumericalAmount().movePointRight(3).setScale(0, RoundingMode.CEILING).longValue();
    }

    /** Thousandths as a quantity. */
    static Quantity quantity(long milli) {
        return new Quantity(milli % 1000 == 0 ? Long.toString(milli / 1000) : milli + "m");
    }
}
