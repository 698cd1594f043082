package dev.highlander.workloads.internal.apply;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Saves the exit code and the last log lines of a crashed main container in the workload's record, before its pod goes. */
public record ExitRecorder(KubernetesClient client) {
    private static final int LINES = 100;
    private static final int LONGEST_LOG = 8192;
    private static final int MOST_BYTES_READ = 1 << 20;

    /** The restart waits for the log, and its node may not answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The history with the newest crash. A success counts too if the pod will be deleted to stop a sidecar. */
    public RunHistory withLastExit(List<Pod> pods, RunHistory history) {
        RunHistory.Exit known = history.lastExit();
        return pods.stream().map(PodFacts::new).filter(pod -> !pod.interrupted())
                .filter(pod -> pod.keptAliveBySidecar()
                        || pod.lastEnd().filter(end -> requireNonNullElse(end.getExitCode(), 0) != 0).isPresent())
                .max(Comparator.comparing(ExitRecorder::time).thenComparing(ExitRecorder::id))
                .filter(pod -> !id(pod).equals(known.id()) && !time(pod).isBefore(Timestamps.orEpoch(known.time())))
                .map(pod -> history.with(new RunHistory.Exit(id(pod), pod.pod().getMetadata().getName(),
                        requireNonNullElse(pod.lastEnd().orElseThrow().getExitCode(), 0), time(pod).toString(),
                        tail(pod))))
                .orElse(history);
    }

    private static Instant time(PodFacts pod) {
        return Timestamps.orEpoch(pod.lastEnd().orElseThrow().getFinishedAt());
    }

    private static String id(PodFacts pod) {
        return pod.pod().getMetadata().getUid() + "/" + pod.lastEnd().orElseThrow().getStartedAt();
    }

    /** The end of the log, or a line that says why it could not be read. */
    private String tail(PodFacts pod) {
        FutureTask<String> read = new FutureTask<>(() -> {
            var container = client.pods().resource(pod.pod()).inContainer(pod.mainName()).usingTimestamps();
            try (InputStream log = (pod.exit().isPresent()
                    ? container.tailingLines(LINES)
                    : container.terminated().tailingLines(LINES)).getLogInputStream()) {
                return new String(log.readNBytes(MOST_BYTES_READ), StandardCharsets.UTF_8);
            }
        });
        Thread.ofVirtual().name("workloads-log-tail").start(read);
        try {
            String log = requireNonNullElse(read.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS), "");
            return log.length() <= LONGEST_LOG ? log : time(pod) + " ..." + log.substring(log.length() - LONGEST_LOG);
        } catch (ExecutionException e) {
            return time(pod) + " highlander: the log could not be read: " + e.getMessage() + "\n";
        } catch (TimeoutException _) {
            return time(pod) + " highlander: the node did not send the log within " + Spans.format(TIMEOUT) + "\n";
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the term is over, and nothing more is written
            return "";
        } finally {
            read.cancel(true);
        }
    }
}
