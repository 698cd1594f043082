package dev.highlander.bench.shards.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.ownership.fence.HttpFence;
import dev.highlander.ownership.fence.HttpFenceGate;
import dev.highlander.ownership.LocalFence;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The fenced HTTP endpoint to which all workers send their objects. It rejects stale epochs, and detects two workers
 * processing the same object concurrently. Thread-safe.
 */
final class Receiver implements AutoCloseable {
    /** The simulated processing time, which makes overlaps observable. */
    private static final int WORK_MILLIS = 2;

    private final ObjectMapper json = new ObjectMapper();
    private final HttpFenceGate gate = new HttpFenceGate(new LocalFence());
    final LateRequest lateRequest = new LateRequest(gate);
    private final TimeSource time;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, String> working = new ConcurrentHashMap<>();
    /** The highest processed resourceVersion of each object. */
    private final Map<String, Long> done = new ConcurrentHashMap<>();
    /** The latest unprocessed update of each object. */
    private final Map<String, Change> changes = new ConcurrentHashMap<>();
    /** Workers that were paused. Their requests in flight may legitimately overlap with their successors'. */
    private final Set<String> paused = ConcurrentHashMap.newKeySet();
    /** Guarded by this. */
    private Tally tally = new Tally(0, 0, 0, 0, List.of());

    private record Change(long version, long at) {}

    /** The counts since the last {@link #take}. The longest latency is in nanoseconds. */
    record Tally(long effects, long again, long refused, long longest, List<String> doubles) {}

    Receiver(TimeSource time) throws IOException {
        this.time = time;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    /** Records an object's new resourceVersion. */
    void changed(String object, long version) {
        changes.merge(object, new Change(version, time.nanos()), (a, b) -> a.version > b.version ? a : b);
        forgetIfDone(object);
    }

    private void forgetIfDone(String object) {
        changes.computeIfPresent(object, (_, change) -> {
            if (done.getOrDefault(object, 0L) < change.version) {
                return change;
            }
            long took = time.nanos() - change.at;
            synchronized (this) {
                tally = new Tally(tally.effects, tally.again, tally.refused, Math.max(tally.longest, took),
                        tally.doubles);
            }
            return null;
        });
    }

    /** The objects whose latest update has not been processed. */
    Set<String> open() {
        return Set.copyOf(changes.keySet());
    }

    /** Records that a worker is about to be paused. */
    void paused(String worker) {
        paused.add(worker);
    }

    synchronized Tally take() {
        Tally taken = tally;
        tally = new Tally(0, 0, 0, 0, List.of());
        return taken;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode metadata = json.readTree(exchange.getRequestBody()).path("metadata");
            HttpFenceGate.Verdict verdict = gate.admit(exchange.getRequestHeaders()::getFirst);
            if (verdict.admitted()) {
                lateRequest.record(exchange.getRequestHeaders());
                work(String.valueOf(exchange.getRequestHeaders().getFirst(HttpFence.HOLDER)),
                        metadata.path("name").asText(), metadata.path("resourceVersion").asLong());
            } else {
                count(false, false, List.of());
            }
            byte[] text = verdict.text().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(verdict.status(), text.length);
            exchange.getResponseBody().write(text);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void work(String worker, String object, long version) throws InterruptedException {
        String other = working.putIfAbsent(object, worker);
        if (other != null && !paused.contains(other) && !paused.contains(worker)) {
            count(true, false, List.of(object + " was processed concurrently by " + other + " and by " + worker));
        }
        Thread.sleep(Duration.ofMillis(WORK_MILLIS));
        working.remove(object, worker);
        long before = done.getOrDefault(object, 0L);
        done.merge(object, version, Math::max);
        count(true, before >= version, List.of());
        forgetIfDone(object);
    }

    private synchronized void count(boolean admitted, boolean again, List<String> doubles) {
        List<String> all = new ArrayList<>(tally.doubles);
        all.addAll(doubles);
        tally = new Tally(tally.effects + (admitted && doubles.isEmpty() ? 1 : 0), tally.again + (again ? 1 : 0),
                tally.refused + (admitted ? 0 : 1), tally.longest, List.copyOf(all));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
