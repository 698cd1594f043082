package dev.highlander.app.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A loopback proxy for an API server that adds made-up pages to some lists. Creating so many objects would take an hour. */
final class CrowdedApiServer implements AutoCloseable {
    private static final int PAGE = 500;

    private final KubernetesClient upstream;
    private final List<Crowd> crowds;
    private final Set<Crowd> listed = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;
    private final Set<String> throttled = ConcurrentHashMap.newKeySet();
    private volatile boolean throttles;

    /**
     * The objects that are added to the list with this path and label selector.
     *
     * @param json in which {@code #} stands for an object's number
     */
    record Crowd(String path, String selector, int count, String json) {}

    CrowdedApiServer(KubernetesClient upstream, List<Crowd> crowds) throws IOException {
        this.upstream = upstream;
        this.crowds = crowds;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** From now on, the first request with each method and path gets a 429. */
    void throttleFirstRequests() {
        throttles = true;
    }

    /** The lists whose last page was never requested. */
    List<String> unlisted() {
        return crowds.stream().filter(crowd -> !listed.contains(crowd)).map(crowd -> crowd.path + " " + crowd.selector)
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        Map<String, String> query = Stream.ofNullable(exchange.getRequestURI().getQuery())
                .flatMap(text -> Stream.of(text.split("&"))).map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[pair.length - 1]));
        Optional<Crowd> crowd = crowds.stream().filter(each -> each.path.equals(exchange.getRequestURI().getPath())
                && each.selector.equals(query.getOrDefault("labelSelector", "")) && !query.containsKey("watch"))
                .findFirst();
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            if (throttles && throttled.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath())) {
                exchange.getResponseHeaders().set("Retry-After", "1");
                exchange.sendResponseHeaders(429, -1);
            } else if (crowd.isPresent()) {
                byte[] page = page(crowd.get(), query.getOrDefault("continue", ""), exchange)
                        .getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            } else {
                forward(exchange);
            }
        }
    }

    /** The real objects come first, so that all others could displace them. */
    private String page(Crowd crowd, String token, HttpExchange exchange) throws IOException {
        if (token.isEmpty()) {
            JsonNode real = new JsonMapper().readTree(upstream.raw(exchange.getRequestURI().toString()));
            String version = real.at("/metadata/resourceVersion").asText();
            return page(version, version + "-0", real.path("items").toString());
        }
        String version = token.substring(0, token.indexOf('-'));
        int first = Integer.parseInt(token.substring(version.length() + 1));
        int end = Math.min(first + PAGE, crowd.count);
        if (end == crowd.count) {
            listed.add(crowd);
        }
        return page(version, end == crowd.count ? "" : version + "-" + end, IntStream.range(first, end)
                .mapToObj(number -> crowd.json.replace("#", Integer.toString(number)))
                .collect(Collectors.joining(",", "[", "]")));
    }

    private static String page(String version, String next, String items) {
        return "{\"metadata\":{\"resourceVersion\":\"%s\",\"continue\":\"%s\"},\"items\":%s}".formatted(version, next,
                items);
    }

    private void forward(HttpExchange exchange) throws IOException {
        HttpRequest.Builder request = upstream.getHttpClient().newHttpRequestBuilder()
                .uri(upstream.getMasterUrl() + exchange.getRequestURI().toString().substring(1)).forStreaming();
        if (!exchange.getRequestMethod().equals("GET")) {
            request.method(exchange.getRequestMethod(),
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Content-Type"),
                            "application/json"),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        }
        HttpResponse<InputStream> response = upstream.getHttpClient().sendAsync(request.build(), InputStream.class)
                .join();
        exchange.sendResponseHeaders(response.code(), 0);
        exchange.getResponseBody().flush(); // a watch may send nothing after its headers
        try (InputStream body = response.body()) {
            byte[] buffer = new byte[8192];
            for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
                exchange.getResponseBody().write(buffer, 0, length);
                exchange.getResponseBody().flush();
            }
        }
    }
}
