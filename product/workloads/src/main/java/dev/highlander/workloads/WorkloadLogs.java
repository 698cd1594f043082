package dev.highlander.workloads;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.history.HolderHistory;
import dev.highlander.workloads.history.Tenure;
import dev.highlander.workloads.internal.kinds.cron.runs.RunStore;
import dev.highlander.workloads.internal.pipeline.apply.LogTail;
import dev.highlander.workloads.internal.pipeline.apply.RecordStore;
import dev.highlander.workloads.internal.pipeline.attempt.Attempts;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Loggable;
import io.fabric8.kubernetes.client.dsl.TailPrettyLoggable;
import io.fabric8.kubernetes.client.dsl.TimeTailPrettyLoggable;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the logs of workloads' pods. */
public final class WorkloadLogs {
    private static final Logger log = LoggerFactory.getLogger(WorkloadLogs.class);

    private final KubernetesClient client;
    private final Function<WorkloadKey, List<Pod>> podsOf;
    private final RecordStore records;
    private final RunStore runs;
    private final HolderHistory holders;

    WorkloadLogs(KubernetesClient client, Function<WorkloadKey, List<Pod>> podsOf, RecordStore records, RunStore runs,
            HolderHistory holders) {
        this.holders = holders;
        this.records = records;
        this.runs = runs;
        this.client = client;
        this.podsOf = podsOf;
    }

    /**
     * Which part of it is wanted.
     *
     * @param pod of which pod; if left out the holder of the guard's lease, or else the newest
     * @param container of which container; the workload's own if left out
     * @param previous whether that of the container before this one, which has ended; if its pod is gone, the lines that were saved
     * @param tail only so many lines from the end
     * @param last only lines of the last so many seconds
     * @param since only lines from that second on; of no account beside {@code last}
     * @param timestamps whether each line begins with its time
     */
    public record Part(Optional<String> pod, Optional<String> container, boolean previous, Optional<Integer> tail,
            Optional<Integer> last, Optional<Instant> since, boolean timestamps) {}

    /**
     * A log as it is at that moment.
     *
     * @param pod the pod that wrote it
     * @param pods how many the workload has
     * @param text to be closed by whoever reads it
     * @param role {@code holder} or {@code standby} of a guarded pod, else empty
     */
    public record Log(String pod, int pods, InputStream text, String role) {
        /** Of a pod without a role. */
        public Log(String pod, int pods, InputStream text) {
            this(pod, pods, text, "");
        }
    }

    /**
     * Opens a log; waits for the cluster.
     *
     * @throws OrderRefusedException if there is no such pod
     * @throws io.fabric8.kubernetes.client.KubernetesClientException if the cluster has no such log, or does not answer
     */
    public Log open(WorkloadKey key, Part part) {
        Optional<Attempt> ofRun = key.kind() == WorkloadKind.CRON_JOB && part.container.isEmpty()
                ? new RunLogs(runs, key).last(part.pod, part.previous)
                : Optional.empty();
        return ofRun.map(attempt -> ofAttempt(key, attempt, part)).orElseGet(() -> ofPod(key, part));
    }

    /**
     * Opens the log of an attempt of a cron job's run: its pod's, or the lines that the history has kept.
     *
     * @param attempt its number, from 1; the last if empty
     * @throws OrderRefusedException if there is no such run or attempt, or its output is no longer kept
     */
    public Log open(WorkloadKey key, String run, Optional<Integer> attempt, Part part) {
        return ofAttempt(key, new RunLogs(runs, key).find(run, attempt), part);
    }

    private Log ofAttempt(WorkloadKey key, Attempt attempt, Part part) {
        Optional<Pod> pod = podsOf.apply(key).stream().filter(
                each -> Attempts.of(each, Optional.empty()).stream().anyMatch(shown -> shown.id().equals(attempt.id())))
                .filter(each -> !attempt.result().hasEnded() || !each.isMarkedForDeletion()).findFirst();
        try {
            if (pod.isPresent()) {
                return new Log(attempt.pod(), 1,
                        read(pod.get(), attempt.container(), LogTail.isPrevious(pod.get(), attempt), part));
            }
        } catch (KubernetesClientException e) {
            if (!attempt.result().hasEnded() || part.container.isPresent()) {
                throw e;
            }
            log.debug("using the kept output pod={} error=\"{}\"", attempt.pod(), e.getMessage());
        }
        if (part.container.filter(name -> !name.equals(attempt.container())).isPresent()) {
            throw new OrderRefusedException("pod " + attempt.pod() + " is gone, and only the output of its container "
                    + attempt.container() + " was kept");
        }
        return new Log(attempt.pod(), 1, text(new RunLogs(runs, key).keptOutput(attempt), List.of(), part));
    }

    private Log ofPod(WorkloadKey key, Part part) {
        RunHistory.Exit saved = records.history(key).lastExit();
        List<Pod> pods = key.kind() == WorkloadKind.PROCESS
                ? podsOf.apply(key).stream().sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
                        .sorted(Comparator.comparing((Pod pod) -> !new PodFacts(pod).ready())
                                .thenComparing(pod -> !pod.getMetadata().getName().equals(saved.pod())))
                        .toList()
                : podsOf.apply(key).stream()
                        .sorted(Comparator.comparing((Pod pod) -> new PodFacts(pod).label(PodLayout.ROLE_LABEL))
                                .thenComparing(pod -> String.valueOf(pod.getMetadata().getCreationTimestamp()))
                                .reversed())
                        .toList();
        Set<String> running = holders.of(key).tenures().stream()
                .filter(tenure -> tenure.state() == Tenure.State.ONGOING).map(Tenure::pod).collect(Collectors.toSet());
        Predicate<Pod> holds = pod -> GuardedPod.isGuarded(pod.getSpec())
                && running.contains(pod.getMetadata().getName());
        Optional<Pod> found = Stream.concat(pods.stream().filter(holds), pods.stream())
                .filter(pod -> part.pod.isEmpty() || part.pod.get().equals(pod.getMetadata().getName())).findFirst();
        boolean ofMain = part.container.isEmpty()
                || part.container.equals(found.map(pod -> new PodFacts(pod).mainName()));
        boolean nodeLacksIt = part.previous
                ? found.filter(pod -> new PodFacts(pod).restartsInPlace() > 0).isEmpty()
                : found.filter(pod -> !Attempts.of(pod, Optional.empty()).isEmpty()).isEmpty();
        if (!saved.id().isEmpty() && ofMain && nodeLacksIt && part.pod.map(saved.pod()::equals).orElse(true)) {
            String ending = saved.time() + " highlander: pod " + saved.pod() + " exited with code " + saved.exitCode()
                    + " at " + saved.time();
            return new Log(saved.pod(), pods.size(), text(saved.log(), List.of(ending), part));
        }
        Pod chosen = found
                .orElseThrow(() -> new OrderRefusedException(pods.isEmpty()
                        ? key + " has no pod at the moment, so there is no log"
                        : key + " has no pod " + part.pod.orElseThrow() + "; it has "
                                + String.join(", ", pods.stream().map(pod -> pod.getMetadata().getName()).toList())));
        String container = Attempts.lastEnded(chosen).map(Attempt::container).orElse(new PodFacts(chosen).mainName());
        return new Log(chosen.getMetadata().getName(), pods.size(), read(chosen, container, part.previous, part),
                holds.test(chosen) ? "holder" : GuardedPod.isAtGate(chosen) ? "standby" : "");
    }

    private InputStream read(Pod pod, String defaultContainer, boolean previous, Part part) {
        var container = client.pods().resource(pod).inContainer(part.container.orElse(defaultContainer));
        var form = part.timestamps ? container.usingTimestamps() : container;
        TimeTailPrettyLoggable life = previous ? form.terminated() : form;
        TailPrettyLoggable span = part.last.isPresent()
                ? life.sinceSeconds(part.last.get())
                : part.since.isPresent() ? life.sinceTime(part.since.get().toString()) : life;
        Loggable lines = part.tail.isPresent() ? span.tailingLines(part.tail.get()) : span;
        return lines.withReadyWaitTimeout(0).getLogInputStream();
    }

    private static InputStream text(String saved, List<String> ending, Part part) {
        List<String> lines = Stream.of(saved.split("\n", -1)).filter(line -> !line.isEmpty()).toList();
        Stream<String> tail = lines.stream().skip(Math.max(0, lines.size() - part.tail.orElse(lines.size())));
        String text = Stream.concat(tail, ending.stream())
                .map(line -> (part.timestamps ? line : line.substring(line.indexOf(' ') + 1)) + "\n")
                .collect(Collectors.joining());
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
