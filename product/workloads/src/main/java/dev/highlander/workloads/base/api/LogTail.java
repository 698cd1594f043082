package dev.highlander.workloads.base.api;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.runs.Attempts;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the head and the tail of an attempt's log on a thread of its own, because its node may not respond. Thread-safe. */
public final class LogTail implements AutoCloseable {
    /** How long the deletion of a pod waits for its log. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Of a longer log, only the last lines are read after this much. */
    private static final int FIRST_BYTES = 64 * 1024;
    private static final int LAST_LINES = 200;
    private static final int MAX_LENGTH = 8192;
    private static final String NO_OUTPUT = "the program wrote no output";

    private final Attempt attempt;
    private final String terminationMessage;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread reader;
    /** Guarded by this. */
    private final LogExcerpt excerpt = new LogExcerpt(MAX_LENGTH);
    private volatile String problem = "";

    /** Starts to read. The log of an attempt that still runs is followed until it ends. */
    public LogTail(KubernetesClient client, Pod pod, Attempt attempt) {
        this.attempt = attempt;
        this.terminationMessage = Attempts.terminationMessage(pod, attempt);
        this.reader = Thread.ofVirtual().name("workloads-log-tail").start(() -> read(client, pod));
    }

    /** A line that stands for output that is missing, in the form of a log line. */
    public static String note(Attempt attempt, String message) {
        return (attempt.finishedAt().isEmpty() ? attempt.startedAt() : attempt.finishedAt()) + " highlander: " + message
                + "\n";
    }

    /** Whether an attempt's stored output shows that it has printed something, or that its log could not be read. */
    public static boolean mayHavePrinted(Attempt attempt) {
        String output = attempt.output();
        return !output.isEmpty()
                && !output.substring(output.indexOf(' ') + 1).equals("highlander: " + NO_OUTPUT + "\n");
    }

    /** Whether an attempt's stored output only says that its log could not be read. */
    public static boolean isUnread(Attempt attempt) {
        return attempt.output().startsWith("highlander: the output is unavailable: ",
                attempt.output().indexOf(' ') + 1);
    }

    /** Waits until the pod can be deleted without losing the log, or for the {@link #TIMEOUT}. */
    public void awaitSecured() {
        await(attempt.result().hasEnded() ? ended : opened, TIMEOUT);
    }

    /** Waits for the log's end, and returns its excerpt with timestamps. If something is missing, the last line says why. */
    public String finish() {
        return finish(TIMEOUT);
    }

    /** The same with another timeout. */
    public String finish(Duration timeout) {
        await(ended, timeout);
        close();
        synchronized (this) {
            String output = withTerminationMessage(excerpt.text());
            if (!problem.isEmpty()) {
                return output + note(attempt,
                        "the output is " + (output.isEmpty() ? "unavailable: " : "incomplete: ") + problem);
            }
            return output.isEmpty() ? note(attempt, NO_OUTPUT) : output;
        }
    }

    @Override
    public void close() {
        end("its node did not send the log in time");
        reader.interrupt();
    }

    /** Under {@code FallbackToLogsOnError} the message only repeats the log's end. */
    private String withTerminationMessage(String log) {
        StringBuilder output = new StringBuilder(log);
        if (!terminationMessage.lines().allMatch(log::contains)) {
            terminationMessage.lines().forEach(line -> output.append(note(attempt, "termination message: " + line)));
        }
        return output.toString();
    }

    private void read(KubernetesClient client, Pod pod) {
        try {
            boolean isLong = readStart(client, pod);
            boolean follow = !attempt.result().hasEnded();
            if (isLong || follow) {
                readEnd(open(client, pod, "follow=" + follow + (isLong ? "&tailLines=" + LAST_LINES : "")));
            }
            end("");
        } catch (IOException | ExecutionException | KubernetesClientException e) {
            end(String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            // Closed, which has recorded why.
        }
    }

    /** Returns whether the log is longer than what was read. */
    private boolean readStart(KubernetesClient client, Pod pod)
            throws IOException, ExecutionException, InterruptedException {
        // A kubelet may send a little less than the limit.
        try (InputStream body = open(client, pod, "limitBytes=" + 2 * FIRST_BYTES)) {
            byte[] start = body.readNBytes(FIRST_BYTES);
            append(new String(start, StandardCharsets.UTF_8), false);
            return start.length == FIRST_BYTES;
        }
    }

    private void readEnd(InputStream log) throws IOException {
        opened.complete(null);
        try (Reader body = new InputStreamReader(log, StandardCharsets.UTF_8)) {
            char[] buffer = new char[MAX_LENGTH];
            boolean first = true;
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                append(new String(buffer, 0, count), first);
                first = false;
            }
        }
    }

    private InputStream open(KubernetesClient client, Pod pod, String part)
            throws IOException, ExecutionException, InterruptedException {
        HttpClient http = client.getHttpClient();
        String query = "/log?timestamps=true&container=" + attempt.container() + "&previous="
                + Attempts.hasPreviousLog(pod, attempt) + "&" + part;
        CompletableFuture<HttpResponse<InputStream>> request = http.sendAsync(http.newHttpRequestBuilder()
                .uri(client.getMasterUrl().toString().replaceFirst("/$", "") + ObjectName.of(pod).path() + query)
                .forStreaming().build(), InputStream.class);
        try {
            HttpResponse<InputStream> response = request.get();
            if (!response.isSuccessful()) {
                response.body().close();
                throw new IOException("the request for the log got HTTP " + response.code());
            }
            return response.body();
        } catch (InterruptedException e) {
            request.cancel(true);
            throw e;
        }
    }

    private synchronized void append(String text, boolean replacesTail) {
        if (replacesTail) {
            excerpt.discardTail();
        }
        excerpt.append(text);
    }

    private synchronized void end(String why) {
        if (!ended.isDone()) {
            problem = why;
            opened.complete(null);
            ended.complete(null);
        }
    }

    /** A timeout ends the reading, so that a silent node costs it only once. */
    private void await(CompletableFuture<Void> stage, Duration timeout) {
        try {
            stage.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the term is over, and nothing more is written
        }
    }
}
