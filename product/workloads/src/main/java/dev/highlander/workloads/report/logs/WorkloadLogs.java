package dev.highlander.workloads.report.logs;

import dev.highlander.host.ArchivedLog;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.cron.history.RunStore;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the logs of workloads, from the first source that has them. */
public final class WorkloadLogs {
    private static final int MAX_LISTED = 200;

    private final KubernetesClient client;
    private final Function<WorkloadKey, List<Pod>> podsOf;
    private final RecordStore records;
    private final RunStore runs;
    private final HolderHistory holders;
    private final Predicate<WorkloadKey> isHostProgram;
    private final InstantSource clock;

    public WorkloadLogs(KubernetesClient client, Function<WorkloadKey, List<Pod>> podsOf, RecordStore records,
            RunStore runs,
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
     * Selects a log, and the lines to read from it.
     *
     * @param pod the pod's name; by default the holder of the guard's lease, or else the newest
     * @param container the container's name; by default the workload's own
     * @param previous whether to read the container's previous instance; if its pod is gone, the lines that were saved
     * @param tail only this many lines from the end
     * @param last only the lines of this many past seconds
     * @param since only lines from that second on; ignored if {@code last} is given
     * @param timestamps whether each line begins with its time
     * @param until only lines before that time; for host programs
     * @param allAttempts whether a host program's earlier attempts count too
     */
    public record Part(Optional<String> pod, Optional<String> container, boolean previous, Optional<Integer> tail,
            Optional<Integer> last, Optional<Instant> since, boolean timestamps, Optional<Instant> until,
            boolean allAttempts) {}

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
        HostLogs archive = findArchive(key, part);
        if (archive != null && !part.previous && (part.allAttempts || part.until.isPresent())) {
            Optional<Log> allAttempts = archive.ofAllAttempts();
            if (allAttempts.isPresent()) {
                return allAttempts.get();
            }
        }
        if (key.kind() == WorkloadKind.CRON_JOB && part.container.isEmpty()) {
            Optional<Attempt> last = new RunLogs(runs, key).last(part.pod, part.previous);
            if (last.isPresent()) {
                return openAttempt(key, last.get(), part);
            }
        }
        LogLookup lookup = new LatestLogLookup(key, findArchive(key, part), () -> podsOf.apply(key), records, holders,
                new LogReader(client, part));
        return lookup.open();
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
            HostLogs archive = findArchive(key, part);
            if (archive == null) {
                throw e;
            }
            return archive.ofOldRun(run, attempt, e);
        }
        return openAttempt(key, found, part);
    }

    /** A host program's archived {@code logs}, the newest first, and the {@code problems} with reading them, as a JSON tree. */
    public Map<String, Object> listArchived(WorkloadKey key, Optional<String> run, Optional<Instant> until) {
        Map<String, String> filter = new TreeMap<>(Map.of("limit", Integer.toString(MAX_LISTED)));
        run.ifPresent(name -> filter.put("run", name));
        until.ifPresent(time -> filter.put("until", time.toString()));
        LogArchiveClient.Listing found = new LogArchiveClient(client, key).list("", filter);
        List<LogArchiveClient.Entry> newestFirst = found.entries().reversed();
        List<Map<String, Object>> logs = newestFirst.stream().limit(MAX_LISTED).map(WorkloadLogs::toJson).toList();
        return Map.of("problems", found.problems(), "logs", logs);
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
        List<Map<String, Object>> logs = found.entries().reversed().stream().map(WorkloadLogs::toJson).toList();
        return Map.of("now", now.toString(), "problems", found.problems(), "logs", logs);
    }

    private static Map<String, Object> toJson(LogArchiveClient.Entry entry) {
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
        Optional<ArchivedLog> archived = ArchivedLog.parse(id);
        if (archived.isEmpty()) {
            throw new OrderRefusedException("id: expected that of one of the logs of " + key);
        }
        return archived.get().pod();
    }

    /** Null unless the part is of a host program, whose servers archive its output. */
    private @Nullable HostLogs findArchive(WorkloadKey key, Part part) {
        if (isHostProgram.test(key) && part.container.orElse("main").equals("main")) {
            return new HostLogs(new LogArchiveClient(client, key), part, clock.instant());
        }
        if (part.until.isPresent()) {
            throw new OrderRefusedException(
                    "only the log of a host program can be read up to a time; leave out --until");
        }
        return null;
    }

    private Log openAttempt(WorkloadKey key, Attempt attempt, Part part) {
        LogLookup lookup = new AttemptLogLookup(attempt, findArchive(key, part), () -> podsOf.apply(key),
                new RunLogs(runs, key), () -> isHostProgram.test(key), new LogReader(client, part));
        return lookup.open();
    }
}
