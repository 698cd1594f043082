package dev.highlander.workloads.internal.pipeline.apply;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.internal.pipeline.attempt.Attempts;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the end of an attempt's log on a thread of its own, because its node may not respond. Thread-safe. */
public final class LogTail implements AutoCloseable {
    /** How long the deletion of a pod waits for its log. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int MAX_LINES = 100;
    private static final int MAX_LENGTH = 8192;

    private final Attempt attempt;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread reader;
    /** Guarded by this. */
    private final StringBuilder text = new StringBuilder();
    private volatile String problem = "";

    /** Starts to read. The log of an attempt that still runs is followed until it ends. */
    public LogTail(KubernetesClient client, Pod pod, Attempt attempt) {
        this.attempt = attempt;
        this.reader = Thread.ofVirtual().name("workloads-log-tail").start(() -> read(client, pod));
    }

    /** A line that stands for output that is missing, in the form of a log line. */
    public static String note(Attempt attempt, String message) {
        return (attempt.finishedAt().isEmpty() ? attempt.startedAt() : attempt.finishedAt()) + " highlander: " + message
                + "\n";
    }

    /** Whether an attempt's log is what the kubelet calls the previous one. */
    public static boolean isPrevious(Pod pod, Attempt attempt) {
        return Attempts.current(pod).filter(current -> !current.id().equals(attempt.id())).isPresent();
    }

    /** Waits until the pod can be deleted without losing the log, or for the {@link #TIMEOUT}. */
    public void awaitSecured() {
        await(attempt.result().hasEnded() ? ended : opened);
    }

    /** Waits for the log's end, and returns its last lines with timestamps. If something is missing, the last line says why. */
    public String finish() {
        await(ended);
        close();
        synchronized (this) {
            List<String> lines = List.of(text.toString().split("\n", 0));
            String tail = text.isEmpty()
                    ? ""
                    : String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size())) + "\n";
            if (!problem.isEmpty()) {
                return tail + note(attempt,
                        "the output is " + (tail.isEmpty() ? "unavailable: " : "incomplete: ") + problem);
            }
            return tail.isEmpty() ? note(attempt, "the program wrote no output") : tail;
        }
    }

    @Override
    public void close() {
        end("its node did not send the log in time");
        reader.interrupt();
    }

    private void read(KubernetesClient client, Pod pod) {
        HttpClient http = client.getHttpClient();
        String query = "/log?timestamps=true&tailLines=" + MAX_LINES + "&container=" + attempt.container()
                + "&previous=" + isPrevious(pod, attempt) + "&follow=" + !attempt.result().hasEnded();
        CompletableFuture<HttpResponse<InputStream>> request = http.sendAsync(http.newHttpRequestBuilder()
                .uri(client.getMasterUrl().toString().replaceFirst("/$", "") + ObjectName.of(pod).path() + query)
                .forStreaming().build(), InputStream.class);
        try (Reader body = new InputStreamReader(request.get().body(), StandardCharsets.UTF_8)) {
            opened.complete(null);
            if (!request.get().isSuccessful()) {
                throw new IOException("the request for the log got HTTP " + request.get().code());
            }
            char[] buffer = new char[MAX_LENGTH];
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                append(buffer, count);
            }
            end("");
        } catch (IOException | ExecutionException | KubernetesClientException e) {
            end(String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            request.cancel(true); // closed, which has recorded why
        }
    }

    private synchronized void append(char[] buffer, int count) {
        text.append(buffer, 0, count);
        text.replace(0, text.length(), shorten(text.toString(), MAX_LENGTH));
    }

    /** About the last {@code length} characters of a log. A line that is cut keeps its timestamp. */
    public static String shorten(String log, int length) {
        int cut = log.length() - length;
        if (cut <= 0) {
            return log;
        }
        int line = log.lastIndexOf('\n', cut - 1) + 1;
        int afterTime = Math.max(line, log.indexOf(' ', line) + 1);
        return cut <= afterTime
                ? log.substring(line)
                : log.substring(line, afterTime) + "..."
                        + log.substring(Character.isLowSurrogate(log.charAt(cut)) ? cut + 1 : cut);
    }

    private synchronized void end(String why) {
        if (!ended.isDone()) {
            problem = why;
            opened.complete(null);
            ended.complete(null);
        }
    }

    /** A timeout ends the reading, so that a silent node costs it only once. */
    private void await(CompletableFuture<Void> stage) {
        try {
            stage.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the term is over, and nothing more is written
        }
    }
}
