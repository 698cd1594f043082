package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.testsupport.ChildProcesses;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Prometheus with the chart's unchanged rules and its ServiceMonitor's labels, Alertmanager, and a receiver of its notifications. */
final class Monitoring implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    // The cluster has a network namespace of its own.
    private static final int PROMETHEUS_PORT = 9090;
    private static final int ALERTMANAGER_PORT = 9093;

    private final List<Notification> sent = new CopyOnWriteArrayList<>();
    private final List<Process> servers = new ArrayList<>();
    private final HttpServer receiver;
    private final Path folder;

    /** {@code alert} is its name, followed by that of its workload if it has one. */
    record Notification(String status, String alert, String description) {}

    Monitoring(Release release) throws IOException {
        folder = release.cluster().newDirectory("monitoring-");
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", this::receive);
        receiver.createContext("/targets", exchange -> listTargets(release, exchange));
        receiver.start();
        start("prometheus-alertmanager", ALERTMANAGER_PORT, """
                route: {receiver: test, group_by: ['...'], group_wait: 1s, group_interval: 5s, repeat_interval: 24h}
                receivers: [{name: test, webhook_configs: [{url: 'http://127.0.0.1:%s/', send_resolved: true}]}]
                """.formatted(receiver.getAddress().getPort()),
                "--storage.path=" + folder.resolve("alerts"), "--cluster.listen-address=");
        start("prometheus", PROMETHEUS_PORT, prometheusConfig(release),
                "--storage.tsdb.path=" + folder.resolve("series"));
    }

    List<Notification> sent() {
        assertThat(servers).as("Prometheus and Alertmanager").allMatch(Process::isAlive);
        return List.copyOf(sent);
    }

    /** The alerts that were sent as {@code firing}, or as {@code resolved}, once for each time. */
    List<String> alerts(String status) {
        return sent().stream().filter(each -> each.status.equals(status)).map(Notification::alert).toList();
    }

    @Override
    public void close() {
        servers.forEach(Process::destroyForcibly);
        receiver.stop(0);
    }

    private String prometheusConfig(Release release) throws IOException {
        String namespace = release.controllers().namespace();
        Path token = Files.writeString(folder.resolve("token"), release.cluster().kubectl(
                "get secret " + release.name() + "-console -n " + namespace,
                "--template={{.data.read | base64decode}}"));
        return """
                global: {scrape_interval: 15s}
                rule_files: ['%s']
                alerting: {alertmanagers: [{static_configs: [{targets: ['127.0.0.1:%s']}]}]}
                scrape_configs:
                  - job_name: highlander
                    honor_labels: true
                    authorization: {credentials_file: '%s'}
                    http_sd_configs: [{url: 'http://127.0.0.1:%s/targets', refresh_interval: 5s}]
                """.formatted(Path.of(Release.CHART, "monitoring/alerts.yaml").toAbsolutePath(), ALERTMANAGER_PORT,
                token,
                receiver.getAddress().getPort());
    }

    /** Debian's Prometheus cannot discover pods itself. */
    private static void listTargets(Release release, HttpExchange exchange) throws IOException {
        try (exchange) {
            List<Object> targets = new ArrayList<>();
            for (Pod pod : release.controllers().pods()) {
                if (pod.getStatus().getPodIP() != null) {
                    targets.add(Map.of("targets", List.of(pod.getStatus().getPodIP() + ":8080"), "labels",
                            Map.of("pod", Cluster.name(pod), "namespace", pod.getMetadata().getNamespace(), "service",
                                    release.name(), "endpoint", "console", "tenant", release.name())));
                }
            }
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            JSON.writeValue(exchange.getResponseBody(), targets);
        }
    }

    private void start(String program, int port, String config, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(program, "--web.listen-address=127.0.0.1:" + port,
                "--config.file=" + Files.writeString(folder.resolve(program + ".yaml"), config)));
        command.addAll(List.of(options));
        servers.add(ChildProcesses.start(new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(Path.of(System.getProperty("e2e.logs"), program + ".log").toFile())));
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            for (JsonNode alert : JSON.readTree(exchange.getRequestBody()).path("alerts")) {
                Notification notification = new Notification(alert.path("status").asText(),
                        (alert.at("/labels/alertname").asText() + " " + alert.at("/labels/name").asText()).strip(),
                        alert.at("/annotations/description").asText());
                System.out.println(notification);
                sent.add(notification);
            }
            exchange.sendResponseHeaders(200, -1);
        }
    }
}
