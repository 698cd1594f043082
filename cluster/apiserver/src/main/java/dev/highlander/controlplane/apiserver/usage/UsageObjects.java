package dev.highlander.controlplane.apiserver.usage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.objects.ComputedObjects;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Target;
import dev.highlander.controlplane.apiserver.usage.UsageMeter.Rate;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Computes the objects of {@code metrics.k8s.io}: {@code NodeMetrics} and {@code PodMetrics}. */
public final class UsageObjects implements ComputedObjects {
    private static final Target WHOLE_NODE = new Target("", "", "");

    private final ClusterReader cluster;
    private final UsageMeter meter;

    /**
     * Creates the metrics source.
     *
     * @param cluster reads nodes and pods
     * @param nodes supplies the usage counters
     * @param time times the wait between two samples
     */
    public UsageObjects(ClusterReader cluster, NodeStreams nodes, TimeSource time) {
        this.cluster = cluster;
        this.meter = new UsageMeter(nodes, wait -> {
            CountDownLatch over = new CountDownLatch(1);
            time.after(wait, over::countDown);
            over.await();
        });
    }

    @Override
    public boolean answers(RequestInfo.Resource request) {
        return request.kind().group().equals(UsageKinds.GROUP);
    }

    @Override
    public List<ObjectNode> find(RequestInfo.Resource request) {
        List<ObjectNode> candidates = candidates(request);
        boolean nodes = request.kind().plural().equals("nodes");
        Map<String, List<Rate>> rates = rates(candidates.stream()
                .map(one -> nodes ? name(one) : one.path("spec").path("nodeName").asText()).distinct()
                .filter(name -> !name.isEmpty()).toList());
        List<ObjectNode> found = new ArrayList<>();
        for (ObjectNode candidate : candidates) {
            ObjectNode usage = nodes ? node(candidate, rates) : pod(candidate, rates);
            if (usage != null) {
                found.add(usage);
            }
        }
        if (!request.name().isEmpty() && found.isEmpty()) {
            throw ApiStatus.notFound(UsageKinds.GROUP, request.kind().plural(), request.name());
        }
        return found;
    }

    private List<ObjectNode> candidates(RequestInfo.Resource request) {
        String collection = request.kind().plural();
        if (!request.name().isEmpty()) {
            ObjectNode one = cluster.get(collection, request.namespace(), request.name());
            return one == null ? List.of() : List.of(one);
        }
        ListOptions options = ListOptions.read(request, false);
        return cluster.list(collection, request.namespace()).stream().filter(one -> {
            Map<String, String> labels = new HashMap<>();
            one.path("metadata").path("labels").properties()
                    .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
            return options.labels().matches(labels);
        }).toList();
    }

    /** Queries all nodes in parallel. */
    private Map<String, List<Rate>> rates(List<String> nodes) {
        Map<String, List<Rate>> rates = new HashMap<>();
        try (ExecutorService together = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<String, Future<List<Rate>>> asked = new HashMap<>();
            nodes.forEach(node -> asked.put(node, together.submit(() -> meter.rates(node))));
            for (Map.Entry<String, Future<List<Rate>>> one : asked.entrySet()) {
                rates.put(one.getKey(), one.getValue().get());
            }
            return rates;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking nodes", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("asking a node failed", e.getCause());
        }
    }

    private static @Nullable ObjectNode node(ObjectNode node, Map<String, List<Rate>> rates) {
        for (Rate rate : rates.getOrDefault(name(node), List.of())) {
            if (rate.container().equals(WHOLE_NODE)) {
                ObjectNode metrics = head("NodeMetrics", node, rate);
                metrics.set("usage", usage(rate.cpuNanos(), rate.memoryBytes()));
                return metrics;
            }
        }
        return null;
    }

    private static @Nullable ObjectNode pod(ObjectNode pod, Map<String, List<Rate>> rates) {
        String namespace = pod.path("metadata").path("namespace").asText();
        List<Rate> containers = rates.getOrDefault(pod.path("spec").path("nodeName").asText(), List.of()).stream()
                .filter(rate -> rate.container().namespace().equals(namespace)
                        && rate.container().pod().equals(name(pod)))
                .sorted(Comparator.comparing(rate -> rate.container().container())).toList();
        if (containers.isEmpty()) {
            return null;
        }
        ObjectNode metrics = head("PodMetrics", pod, containers.getFirst());
        ArrayNode list = metrics.putArray("containers");
        for (Rate rate : containers) {
            list.addObject().put("name", rate.container().container())
                    .set("usage", usage(rate.cpuNanos(), rate.memoryBytes()));
        }
        return metrics;
    }

    private static ObjectNode head(String kind, ObjectNode about, Rate rate) {
        ObjectNode metrics = Json.object().put("kind", kind).put("apiVersion", UsageKinds.GROUP + "/v1beta1");
        String at = rate.at().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode metadata = metrics.putObject("metadata").put("name", name(about));
        JsonNode from = about.path("metadata");
        if (from.hasNonNull("namespace")) {
            metadata.set("namespace", from.path("namespace"));
        }
        metadata.put("creationTimestamp", at);
        if (from.has("labels")) {
            metadata.set("labels", from.path("labels"));
        }
        return metrics.put("timestamp", at).put("window", seconds(rate.window()));
    }

    private static String seconds(Duration window) {
        return String.format(Locale.ROOT, "%.3fs", window.toMillis() / 1e3);
    }

    private static ObjectNode usage(long cpuNanos, long memoryBytes) {
        return Json.object().put("cpu", cpuNanos == 0 ? "0" : cpuNanos + "n").put("memory", memoryBytes / 1024 + "Ki");
    }

    /** A node's usage, or the sum over a pod's containers. */
    static JsonNode total(ObjectNode metrics) {
        if (metrics.has("usage")) {
            return metrics.path("usage");
        }
        Map<String, Long> sums = new TreeMap<>();
        for (JsonNode container : metrics.path("containers")) {
            JsonNode usage = container.path("usage");
            sums.merge("cpu", number(usage.path("cpu").asText(), "n"), Long::sum);
            sums.merge("memory", number(usage.path("memory").asText(), "Ki"), Long::sum);
        }
        return usage(sums.getOrDefault("cpu", 0L), sums.getOrDefault("memory", 0L) * 1024);
    }

    private static long number(String quantity, String unit) {
        return quantity.endsWith(unit) ? Long.parseLong(quantity.substring(0, quantity.length() - unit.length())) : 0;
    }

    private static String name(ObjectNode object) {
        return object.path("metadata").path("name").asText();
    }
}
