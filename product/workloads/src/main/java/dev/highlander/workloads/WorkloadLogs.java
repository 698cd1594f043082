package dev.highlander.workloads;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.reconcile.internal.ArchivedLog;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.history.HolderHistory;
import dev.highlander.workloads.history.Tenure;
import dev.highlander.workloads.internal.kinds.cron.runs.RunStore;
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
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the logs of workloads' pods. */
public final class WorkloadLogs {
    private static final Logger log = LoggerFactory.getLogger(WorkloadLogs.class);
    private static final int MAX_LISTED = 200;

    private final KubernetesClient client;
    private final Function<WorkloadKey, List<Pod>> podsOf;
    private final RecordStore records;
    private final RunStore runs;
    private final HolderHistory holders;
    private final Predicate<WorkloadKey> isHostProgram;
    private final InstantSource clock;

    WorkloadLogs(KubernetesClient client, Function<WorkloadKey, List<Pod>> podsOf, RecordStore records, RunStore runs,
            HolderHistory holders, Predicate<WorkloadKey> isHostProgram, InstantSource clock) {
        this.isHostProgram = isHostProgram;
        this.clock = clock;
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
     * @param until only lines before that time; for host programs
     * @param allAttempts whether a host program's earlier attempts count too
     */
    public record Part(Optional<String> pod, Optional<String> container, boolean previous, Optional<Integer> tail,
            Optional<Integer> last, Optional<Instant> since, boolean timestamps, Optional<Instant> until,
            boolean allAttempts) {
        /** Of one attempt, up to its end. */
        public Part(Optional<String> pod, Optional<String> container, boolean previous, Optional<Integer> tail,
                Optional<Integer> last, Optional<Instant> since, boolean timestamps) {
            this(pod, container, previous, tail, last, since, timestamps, Optional.empty(), false);
        }
    }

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
        HostLogs host = hostLogs(key, part);
        if (host != null && !part.previous && (part.allAttempts || part.until.isPresent())) {
            return host.ofAllAttempts(() -> ofLastAttempt(key, part));
        }
        return ofLastAttempt(key, part);
    }

    private Log ofLastAttempt(WorkloadKey key, Part part) {
        Optional<Attempt> ofRun = key.kind() == WorkloadKind.CRON_JOB && part.container.isEmpty()
                ? new RunLogs(runs, key).last(part.pod, part.previous)
                : Optional.empty();
        return ofRun.map(attempt -> ofAttempt(key, attempt, part)).orElseGet(() -> ofPod(key, part));
    }

    /**
     * Opens the log of an attempt of a cron job's run: its pod's, or the lines that the history has kept.
     *
     * @param run its name; empty for the last run
     * @param attempt its number, from 1; the last if empty
     * @throws OrderRefusedException if there is no such run or attempt, or its output is no longer kept
     */
    public Log open(WorkloadKey key, String run, Optional<Integer> attempt, Part part) {
        Attempt found;
        try {
            found = new RunLogs(runs, key).find(run, attempt);
        } catch (OrderRefusedException e) {
            HostLogs host = hostLogs(key, part);
            if (host == null) {
                throw e;
            }
            return host.ofOldRun(run, attempt, e);
        }
        return ofAttempt(key, found, part);
    }

    /** A host program's archived {@code logs}, the newest first, and the {@code problems} with reading them, as a JSON tree. */
    public Map<String, Object> listArchived(WorkloadKey key, Optional<String> run, Optional<Instant> until) {
        Map<String, String> filter = new TreeMap<>(Map.of("limit", Integer.toString(MAX_LISTED)));
        run.ifPresent(name -> filter.put("run", name));
        until.ifPresent(time -> filter.put("until", time.toString()));
        LogArchiveClient.Listing found = new LogArchiveClient(client, key).list("", filter);
        return Map.of("problems", found.problems(), "logs",
                found.entries().reversed().stream().limit(MAX_LISTED).map(WorkloadLogs::listed).toList());
    }

    /** The same for all logs that were written to since some time. For a host program, {@code now} is the time before they were listed. */
    public Map<String, Object> listArchivedSince(WorkloadKey key, Optional<String> run, Instant since) {
        if (!isHostProgram.test(key)) {
            return Map.of("problems", List.of(), "logs", List.of());
        }
        Instant now = clock.instant();
        Map<String, String> filter = new TreeMap<>(Map.of("since", since.toString()));
        run.ifPresent(name -> filter.put("run", name));
        LogArchiveClient.Listing found = new LogArchiveClient(client, key).list("", filter);
        return Map.of("now", now.toString(), "problems", found.problems(), "logs",
                found.entries().reversed().stream().map(WorkloadLogs::listed).toList());
    }

    private static Map<String, Object> listed(LogArchiveClient.Entry entry) {
        ArchivedLog named = entry.log();
        return Map.of("server", entry.server(), "id", entry.folder(), "run", named.run(), "pod", named.pod(), "attempt",
                named.attemptId(), "startedAt", named.startedAt().toString(), "firstPage", entry.firstSegment() + 1,
                "lastPage", entry.lastSegment() + 1);
    }

    /** Opens one of the logs of {@link #listArchived}, or one of its pages. */
    public Log openArchived(WorkloadKey key, String server, String id, Optional<Integer> page) {
        Map<String, String> options = page.isEmpty() ? Map.of() : Map.of("segment", Integer.toString(page.get() - 1));
        return new Log(podOfArchived(key, id), 1, new ArchivedOutput(new LogArchiveClient(client, key),
                List.of(new LogArchiveClient.Entry(server, id, 0, 0)), options, false));
    }

    /** Opens one of them from some time on, with each line's time. It is for clients that poll, so a failure is thrown instead of marked in the text. */
    public Log openArchivedSince(WorkloadKey key, String server, String id, Instant since) {
        try {
            return new Log(podOfArchived(key, id), 1, new LogArchiveClient(client, key).read(server, id,
                    Map.of("since", since.toString(), "timestamps", "true")));
        } catch (IOException e) {
            throw new OrderRefusedException(LogArchiveClient.unreachable(server, String.valueOf(e.getMessage())));
        }
    }

    private static String podOfArchived(WorkloadKey key, String id) {
        return ArchivedLog.parse(id)
                .orElseThrow(() -> new OrderRefusedException("id: expected that of one of the logs of " + key)).pod();
    }

    /** Null unless the part is of a host program, whose servers archive its output. */
    private @Nullable HostLogs hostLogs(WorkloadKey key, Part part) {
        if (isHostProgram.test(key) && part.container.orElse("main").equals("main")) {
            return new HostLogs(new LogArchiveClient(client, key), part, clock.instant());
        }
        if (part.until.isPresent()) {
            throw new OrderRefusedException(
                    "only the log of a host program can be read up to a time; leave out --until");
        }
        return null;
    }

    private Log ofAttempt(WorkloadKey key, Attempt attempt, Part part) {
        HostLogs host = hostLogs(key, part);
        if (host == null) {
            return fromPodOrHistory(key, attempt, part);
        }
        return host.ofAttempt(attempt, () -> fromPodOrHistory(key, attempt, part),
                () -> fromHistory(key, attempt, part));
    }

    private Log fromPodOrHistory(WorkloadKey key, Attempt attempt, Part part) {
        Optional<Pod> pod = podsOf.apply(key).stream().filter(
                each -> Attempts.of(each, Optional.empty()).stream().anyMatch(shown -> shown.id().equals(attempt.id())))
                .filter(each -> !attempt.result().hasEnded() || !each.isMarkedForDeletion()).findFirst();
        try {
            if (pod.isPresent()) {
                return new Log(attempt.pod(), 1,
                        read(pod.get(), attempt.container(), Attempts.hasPreviousLog(pod.get(), attempt), part));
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
        try {
            return fromHistory(key, attempt, part);
        } catch (OrderRefusedException e) {
            throw isHostProgram.test(key)
                    ? new OrderRefusedException("the attempt of " + attempt.startedAt()
                            + " has no log: it printed nothing, or its log has been deleted")
                    : e;
        }
    }

    private Log fromHistory(WorkloadKey key, Attempt attempt, Part part) {
        return new Log(attempt.pod(), 1, text(new RunLogs(runs, key).keptOutput(attempt), List.of(), part));
    }

    private Log ofPod(WorkloadKey key, Part part) {
        HostLogs host = hostLogs(key, part);
        List<Attempt> present = podsOf.apply(key).stream()
                .filter(pod -> part.pod.map(pod.getMetadata().getName()::equals).orElse(true))
                .flatMap(pod -> Attempts.current(pod).stream()).toList();
        if (host == null || key.kind() != WorkloadKind.PROCESS || (!part.previous && !present.isEmpty())) {
            return fromPodOrLastExit(key, part);
        }
        Set<String> running = present.stream().filter(attempt -> !attempt.result().hasEnded()).map(Attempt::id)
                .collect(Collectors.toSet());
        return host.ofEarlierStart(running, records.history(key).lastExit(), () -> fromPodOrLastExit(key, part));
    }

    static String describe(RunHistory.Exit exit) {
        return "pod " + exit.pod() + " exited with code " + exit.exitCode() + " at " + exit.time();
    }

    private Log fromPodOrLastExit(WorkloadKey key, Part part) {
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
                : found.filter(pod -> Attempts.current(pod).isPresent() || Attempts.lastEnded(pod).isPresent())
                        .isEmpty();
        if (!saved.id().isEmpty() && ofMain && nodeLacksIt && part.pod.map(saved.pod()::equals).orElse(true)) {
            String ending = saved.time() + " highlander: " + describe(saved);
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
