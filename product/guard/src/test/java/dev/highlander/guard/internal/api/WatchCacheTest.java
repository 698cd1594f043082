package dev.highlander.guard.internal.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesApi.Response;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Each watch is a script that runs on the test's thread. */
class WatchCacheTest implements TimeSource {
    private static final String POD = "/api/v1/namespaces/default/pods/a";

    private final List<String> requests = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Queue<Script> scripts = new ArrayDeque<>();
    private Duration now = Duration.ZERO;
    private int changes;
    private final KubernetesApi api = (method, path, _) -> {
        requests.add(method + " " + path);
        return new Response(200, "from the server");
    };
    private final WatchCache cache = new WatchCache(api, (path, lines) -> {
        requests.add("WATCH " + path);
        scripts.remove().run(lines);
    }, threads::add, () -> changes++, this, log::add);

    private interface Script {
        void run(InClusterApi.Lines lines) throws IOException;
    }

    @Test
    void anOpenWatchAnswersAndEndsWhenNobodyReadsAnyMore() throws IOException {
        assertThat(get().body()).isEqualTo("from the server");
        scripts.add(lines -> {
            lines.accept("{\"type\":\"ADDED\",\"object\": {\"text\":\"é}\",\"list\":[{}]} }");
            assertThat(get().body()).isEqualTo("{\"text\":\"é}\",\"list\":[{}]}");
            lines.accept("{\"object\":{},\"type\":\"DELETED\"}");
            assertThat(get().status()).isEqualTo(404);
            now = now.plusMinutes(1);
        });
        scripts.add(_ -> now = now.plusMinutes(1));
        threads.remove().run();

        String watch = "WATCH /api/v1/namespaces/default/pods?resourceVersion=0&watch=true&fieldSelector=metadata.name%3Da";
        assertThat(requests).containsExactly("GET " + POD + WatchCache.CACHED, watch, watch);
        assertThat(changes).isEqualTo(2);
    }

    @Test
    void aLargeObjectIsExtractedWholeFromItsWatchEvent() throws IOException {
        String object = "{\"text\":\"" + "x".repeat(200_000) + "\"}";
        assertThat(get().status()).isEqualTo(200);
        scripts.add(lines -> {
            lines.accept("{\"type\":\"ADDED\",\"object\":" + object + "}");
            assertThat(get().body()).isEqualTo(object);
        });
        threads.remove().run();
        assertThat(scripts).isEmpty();
    }

    @Test
    void nothingIsKeptFromAWatchThatHasFailed() throws IOException {
        assertThat(get().status()).isEqualTo(200);
        scripts.add(lines -> {
            lines.accept("{\"type\":\"ADDED\",\"object\":{}}");
            lines.accept("{\"type\":\"ERROR\",\"object\":{\"message\":\"too old\"}}");
        });
        threads.remove().run();
        assertThat(log).singleElement().asString().contains("too old");
        assertThat(get().body()).isEqualTo("from the server");
        assertThat(threads).isEmpty();

        now = now.plusSeconds(5);
        assertThat(get().body()).isEqualTo("from the server");
        assertThat(threads).hasSize(1);
    }

    @Test
    void anAgentThatMayNotWatchPollsAndSaysSoOnce() throws IOException {
        for (int minute = 0; minute < 11; minute++) {
            assertThat(get().body()).isEqualTo("from the server");
            if (!threads.isEmpty()) {
                scripts.add(_ -> assertThat(new Response(403, "").succeeded()).isEmpty());
                threads.remove().run();
            }
            now = now.plusMinutes(1);
        }
        assertThat(requests).filteredOn(request -> request.startsWith("WATCH")).hasSize(3);
        assertThat(log).singleElement().asString().contains(POD, "403");
    }

    @Test
    void aReadThatMustBeCurrentBypassesTheCache() throws IOException {
        scripts.add(lines -> {
            lines.accept("{\"type\":\"ADDED\",\"object\":{}}");
            assertThat(get().body()).isEqualTo("{}");
            assertThat(cache.send("GET", POD, "").body()).isEqualTo("from the server");
        });
        List<String> events = new ArrayList<>();
        cache.follow(POD, events::add);
        assertThat(events).hasSize(1);
        assertThat(requests.getFirst()).as("starts at the current state").startsWith("WATCH")
                .doesNotContain("resourceVersion");
        assertThat(get().body()).isEqualTo("from the server");
        assertThat(threads).as("no second watch").isEmpty();
    }

    private Response get() throws IOException {
        return cache.send("GET", POD + WatchCache.CACHED, "");
    }

    @Override
    public long nanos() {
        return now.toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable task) {
        throw new UnsupportedOperationException();
    }
}
