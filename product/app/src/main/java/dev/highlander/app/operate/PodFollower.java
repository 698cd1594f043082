package dev.highlander.app.operate;

import dev.highlander.app.cli.ConsoleException;
import dev.highlander.workloads.base.objects.Timestamps;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the log of a workload's current container. When that changes, it first reads the old one to its end. */
final class PodFollower {
    private static final Logger log = LoggerFactory.getLogger(PodFollower.class);
    private static final int LONGEST_TIME = 40;

    private final ConsoleClient console;
    private final String path;
    private final Map<String, String> first;
    private final Map<String, String> query;
    private final LogTail tail;
    private final Consumer<HttpHeaders> onResponse;
    /** The pod that wrote the last line. */
    private String pod = "";

    /** {@code first} is the query with the options that choose the first line. */
    PodFollower(ConsoleClient console, String workload, Map<String, String> first, Map<String, String> query,
            LogTail tail, Consumer<HttpHeaders> onResponse) {
        this.console = console;
        this.path = "api/logs/" + workload;
        this.first = new LinkedHashMap<>(first);
        this.query = query;
        this.tail = tail;
        this.onResponse = onResponse;
    }

    /** Prints the new lines before some time. */
    void poll(Instant end) throws IOException, InterruptedException {
        Map<String, String> request = request();
        // With --tail 0, the last line is read only for its time.
        boolean skipsAll = request.replace("tail", "0", "1");
        ConsoleClient.Response response = console.text(path, request);
        try (InputStream body = new BufferedInputStream(response.body())) {
            onResponse.accept(response.headers());
            String writer = response.headers().firstValue("X-Highlander-Pod").orElse("");
            String stamp = peekFirstWord(body);
            Optional<Instant> time = Timestamps.parse(stamp);
            if (skipsAll) {
                tail.skip(body);
            } else {
                // The same container would repeat the last second.
                if (!pod.isEmpty() && (time.isPresent() ? !tail.hasPrinted(stamp) : writer.equals(pod))) {
                    finishOldContainer(time.filter(end::isAfter).orElse(end), writer.equals(pod));
                }
                tail.printNew(body, end);
            }
            pod = time.isPresent() && tail.from().isPresent() ? writer : pod;
        }
        first.remove("tail");
    }

    private Map<String, String> request() {
        Map<String, String> request = new LinkedHashMap<>(tail.from().isPresent() ? query : first);
        tail.from().ifPresent(time -> request.put("sinceTime", time));
        request.put("timestamps", "true");
        return request;
    }

    private static String peekFirstWord(InputStream body) throws IOException {
        body.mark(LONGEST_TIME);
        String beginning = new String(body.readNBytes(LONGEST_TIME), StandardCharsets.UTF_8);
        body.reset();
        return beginning.split(" ", 2)[0];
    }

    private void finishOldContainer(Instant end, boolean samePod) throws IOException, InterruptedException {
        Map<String, String> request = request();
        request.keySet().removeAll(Set.of("run", "attempt"));
        request.putAll(Map.of("pod", pod, "previous", Boolean.toString(samePod)));
        try {
            tail.printLast(console.text(path, request).body(), end);
        } catch (ConsoleException e) {
            if (e.code() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
            log.debug("the old container's log is gone pod={} error=\"{}\"", pod, e.getMessage());
        }
    }
}
