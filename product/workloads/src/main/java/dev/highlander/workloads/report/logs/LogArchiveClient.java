package dev.highlander.workloads.report.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.host.ArchivedLog;
import dev.highlander.resources.WorkloadKey;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lists and reads what the servers have archived of one host program's output, through the API server of {@code up}. Every method waits for it. */
public record LogArchiveClient(KubernetesClient client, WorkloadKey key) {
    /** Below the console's idle timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** One attempt's log, with the numbers of the segments that it still has. */
    public record Entry(String server, String folder, int firstSegment, int lastSegment) {
        public ArchivedLog log() {
            return ArchivedLog.parse(folder).orElseThrow();
        }
    }

    /**
     * The logs that match a filter.
     *
     * @param entries oldest first
     * @param problems one for each server whose logs are missing
     * @param deletedUntil the time of the newest output that a server has deleted; the epoch if there is none
     */
    public record Listing(List<Entry> entries, List<String> problems, Instant deletedUntil) {}

    /** Asks one server, or all if its name is empty. The node's {@code LogArchiveReader} describes the parameters. */
    public Listing list(String onlyServer, Map<String, String> filter) {
        List<String> servers;
        try {
            servers = lines(send("", Map.of()));
        } catch (IOException e) {
            return new Listing(List.of(), List.of("the servers cannot be listed: " + e.getMessage()), Instant.EPOCH);
        }
        List<String> problems = new ArrayList<>();
        Map<String, Future<HttpResponse<InputStream>>> requests = new TreeMap<>();
        for (String line : servers) {
            String server = line.split(" ", 2)[0];
            if (!onlyServer.isEmpty() && !onlyServer.equals(server)) {
                continue;
            }
            if (line.endsWith(" Unknown")) {
                problems.add(unreachable(server, "it sends no heartbeat"));
            } else {
                requests.put(server, send(server, filter));
            }
        }
        return collect(requests, problems);
    }

    private static Listing collect(Map<String, Future<HttpResponse<InputStream>>> requests, List<String> problems) {
        List<Entry> entries = new ArrayList<>();
        Instant deletedUntil = Instant.EPOCH;
        for (var request : requests.entrySet()) {
            try {
                for (String line : lines(request.getValue())) {
                    String[] words = line.split(" ", -1);
                    if (words.length == 3) {
                        entries.add(new Entry(request.getKey(), words[0], Integer.parseInt(words[1]),
                                Integer.parseInt(words[2])));
                    } else if (Instant.parse(line).isAfter(deletedUntil)) {
                        deletedUntil = Instant.parse(line);
                    }
                }
            } catch (IOException e) {
                problems.add(unreachable(request.getKey(), String.valueOf(e.getMessage())));
            }
        }
        entries.sort(Comparator.comparing(Entry::folder));
        return new Listing(entries, problems, deletedUntil);
    }

    /** Reading the result throws if the server has not sent all of it. */
    public InputStream read(String server, String folder, Map<String, String> options) throws IOException {
        Map<String, String> query = new TreeMap<>(options);
        query.put("folder", folder);
        return new CompleteLog(body(send(server, query)));
    }

    public static String unreachable(String server, String cause) {
        return "the logs on server " + server + " cannot be read: " + cause;
    }

    private Future<HttpResponse<InputStream>> send(String server, Map<String, String> query) {
        StringBuilder url = new StringBuilder(client.getMasterUrl().toString().replaceFirst("/$", "")
                + "/api/v1/namespaces/" + key.namespace()
                + "/pods/" + key.kind().type() + ":" + key.name() + "/log?node=" + URLEncoder.encode(server, UTF_8));
        query.forEach((name, value) -> url.append("&" + name + "=" + URLEncoder.encode(value, UTF_8)));
        HttpClient http = client.getHttpClient();
        return http
                .sendAsync(http.newHttpRequestBuilder().uri(url.toString()).forStreaming().build(), InputStream.class)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static List<String> lines(Future<HttpResponse<InputStream>> request) throws IOException {
        try (BufferedReader text = new BufferedReader(new InputStreamReader(body(request), UTF_8))) {
            return text.readAllLines();
        }
    }

    private static InputStream body(Future<HttpResponse<InputStream>> request) throws IOException {
        try {
            HttpResponse<InputStream> response = request.get();
            if (response.isSuccessful()) {
                return response.body();
            }
            try (InputStream status = response.body()) {
                if (response.code() == HttpURLConnection.HTTP_NOT_FOUND) {
                    return InputStream.nullInputStream(); // Kubernetes has no archive
                }
                throw new IOException(
                        new JsonMapper().readTree(status).path("message").asText("HTTP " + response.code()));
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() instanceof TimeoutException ? "no response" : e.getMessage(), e);
        } catch (InterruptedException e) {
            request.cancel(true);
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Requires and removes the final {@link ArchivedLog#END}. */
    private static final class CompleteLog extends PushbackInputStream {
        private boolean complete;

        CompleteLog(InputStream body) {
            super(body);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int count = super.read(target, from, length);
            if (count < 0 && !complete) {
                throw new EOFException("the connection was lost");
            }
            if (count <= 0 || target[from + count - 1] != ArchivedLog.END) {
                return count;
            }
            int next = super.read();
            if (next >= 0) {
                unread(next);
                return count;
            }
            complete = true;
            return count == 1 ? -1 : count - 1;
        }
    }
}
