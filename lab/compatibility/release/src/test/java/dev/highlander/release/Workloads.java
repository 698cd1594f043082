package dev.highlander.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.resources.WorkloadKind;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Workloads of every kind, once in the config file and once as custom resources. Each counts its starts in a file. */
final class Workloads implements AutoCloseable {
    static final List<String> ORIGINS = List.of("file", "resource");

    /** Processes end by themselves if a failed test leaves them behind. */
    @SuppressWarnings("InlineFormatString") // a table, too long to stand in the method that fills it in
    private static final String SPECS = """
            processes:
              daemon:
                gracePeriod: 0s
                sidecars: &sidecars [{name: side, image: busybox, command: [sleep, "1800"]}]
              always: {gracePeriod: 1s, restartPolicy: Always, env: {A: b}, labels: {team: a}, annotations: {note: a}}
              done: {}
            cronJobs:
              cron: {gracePeriod: 0s, schedule: "0 0 29 2 *", sidecars: *sidecars}
            services:
              service:
                replicas: 1
                gracePeriod: 0s
                sidecars: *sidecars
                ports: &ports [{name: http, containerPort: %d, servicePort: 80}]
                healthCheckPath: /
              rolling: {gracePeriod: 1s, replicas: 2, updateStrategy: RollingUpdate}
              suspended: {replicas: 1, suspend: true}
            persistentSets:
              set:
                replicas: 1
                gracePeriod: 0s
                sidecars: *sidecars
                ports: *ports
                healthCheckPath: /
                persistentVolumes: [{name: data, mountPath: /var/data, size: 1Mi}]
            """;

    private final Path starts;
    /** Pods that are processes share the machine's network, so this answers their health checks. */
    private final HttpServer health;

    Workloads(Path directory) throws IOException {
        starts = Files.createDirectories(directory.resolve("starts"));
        health = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        health.start();
    }

    /** The names of these workloads in both origins. */
    static List<String> names(String... names) {
        return ORIGINS.stream().flatMap(origin -> Stream.of(names).map(name -> origin + "-" + name)).toList();
    }

    void writeConfig(Path file) throws IOException {
        ObjectNode config = Inventory.JSON.createObjectNode().put("storageType", "memory");
        for (WorkloadKind kind : WorkloadKind.values()) {
            specs(kind, "file").forEach((name, spec) -> config.withObjectProperty("workloads")
                    .withArrayProperty(kind.configList()).add(spec.put("name", name)));
        }
        Files.writeString(file, config.toPrettyString() + "\n");
    }

    void createResources(KubernetesClient client) {
        for (WorkloadKind kind : WorkloadKind.values()) {
            specs(kind, "resource").forEach((name, spec) -> client.resource(Inventory.JSON.convertValue(
                    Map.of("apiVersion", "highlander.plexobject.io/v1", "kind", kind.resourceKind(), "metadata",
                            Map.of("name", name, "namespace", "default"), "spec", spec),
                    GenericKubernetesResource.class)).create());
        }
    }

    /** How often the script of each workload has started. */
    Map<String, Integer> starts() throws IOException {
        Map<String, Integer> counts = new TreeMap<>();
        try (Stream<Path> files = Files.list(starts)) {
            for (Path file : files.toList()) {
                counts.put(String.valueOf(file.getFileName()), Files.readAllLines(file).size());
            }
        }
        return counts;
    }

    @Override
    public void close() {
        health.stop(0);
    }

    private Map<String, ObjectNode> specs(WorkloadKind kind, String origin) {
        Map<String, ObjectNode> specs = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : Inventory
                .yaml(String.format(Locale.ROOT, SPECS, health.getAddress().getPort()))
                .path(kind.configList()).properties()) {
            String name = origin + "-" + entry.getKey();
            ObjectNode spec = ((ObjectNode) entry.getValue()).put("image", "busybox");
            spec.putObject("script").putArray("commands").add("echo started >> '" + starts.resolve(name) + "'")
                    .add(entry.getKey().equals("done") ? "true" : "exec sleep 1800");
            specs.put(name, spec);
        }
        return specs;
    }
}
