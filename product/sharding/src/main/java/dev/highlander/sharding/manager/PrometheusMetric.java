package dev.highlander.sharding.manager;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfigSpec.Metric;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the Prometheus query of {@code spec.metric} in the background. {@link #read} never blocks. A value older than a
 * minute counts as unknown, which prevents scaling down.
 */
final class PrometheusMetric {
    private static final Logger log = LoggerFactory.getLogger(PrometheusMetric.class);
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration STALE = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final TimeSource time;
    private final ObjectMapper json = new ObjectMapper();
    // The fields below are guarded by this.
    private @Nullable HttpClient client;
    private @Nullable Metric asked;
    private long askedAt;
    private long knownAt;
    private OptionalDouble known = OptionalDouble.empty();
    private boolean failing;

    PrometheusMetric(TimeSource time) {
        this.time = time;
    }

    /** Returns the latest value, or empty if it is missing or stale. */
    synchronized OptionalDouble read(Optional<Metric> wanted) {
        if (wanted.isEmpty()) {
            return OptionalDouble.empty();
        }
        Metric metric = wanted.get();
        if (!metric.equals(asked)) {
            known = OptionalDouble.empty();
        }
        if (!metric.equals(asked) || time.since(askedAt).compareTo(INTERVAL) >= 0) {
            asked = metric;
            askedAt = time.nanos();
            ask(metric);
        }
        return known.isPresent() && time.since(knownAt).compareTo(STALE) < 0 ? known : OptionalDouble.empty();
    }

    /** Whether the last query failed. */
    synchronized boolean isFailing() {
        return failing;
    }

    private void ask(Metric metric) {
        if (client == null) {
            client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();
        }
        URI address = URI.create(metric.url().replaceAll("/+$", "") + "/api/v1/query?query="
                + URLEncoder.encode(metric.query(), StandardCharsets.UTF_8));
        var ignored = client.sendAsync(HttpRequest.newBuilder(address).timeout(TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString()).thenApply(answer -> value(answer.body()))
                .whenComplete((value, failure) -> answered(metric, value, failure));
    }

    private synchronized void answered(Metric metric, @Nullable Double value, @Nullable Throwable failure) {
        if (value == null) {
            if (!failing) {
                log.warn("query=\"{}\" failed at {}: {}", metric.query(), metric.url(), String.valueOf(failure));
            }
            failing = true;
        } else if (metric.equals(asked)) {
            failing = false;
            known = OptionalDouble.of(value);
            knownAt = time.nanos();
        }
    }

    /** Parses a query response, which must be a scalar or a vector with one element. */
    private double value(String body) {
        try {
            JsonNode data = json.readTree(body).path("data");
            JsonNode result = data.path("result");
            JsonNode pair = data.path("resultType").asText().equals("scalar") ? result : result.path(0).path("value");
            if (!pair.path(1).isTextual()
                    || (!data.path("resultType").asText().equals("scalar") && result.size() != 1)) {
                throw new IllegalArgumentException("expected one number, found " + shortened(body));
            }
            double value = Double.parseDouble(pair.path(1).asText());
            if (!Double.isFinite(value)) {
                throw new IllegalArgumentException("expected a finite number, found " + value);
            }
            return value;
        } catch (IOException e) {
            throw new IllegalArgumentException("expected JSON, found " + shortened(body), e);
        }
    }

    private static String shortened(String body) {
        return body.substring(0, Math.min(200, body.length()));
    }
}
