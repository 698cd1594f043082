package dev.highlander.workloads.report.logs;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.report.logs.LogArchiveClient.Entry;
import dev.highlander.workloads.report.logs.LogArchiveClient.Listing;
import dev.highlander.workloads.report.logs.WorkloadLogs.Log;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses among the archived logs of one host program. A result is empty where the archive has nothing, but the pod or the history may: the program may
 * have printed nothing, its log may have been deleted, or version 0.7.0 may have started it. Where the archive cannot be read, {@code excerpt} stands in.
 */
public record HostLogs(LogArchiveClient archive, WorkloadLogs.Part part, Instant now) {
    /** The output of all attempts within the part's times. */
    public Optional<Log> ofAllAttempts() {
        Map<String, String> filter = times();
        part.pod().ifPresent(pod -> filter.put("pod", pod));
        Listing found = archive.list("", filter);
        List<String> notes = new ArrayList<>(found.problems());
        if (found.deletedUntil().isAfter(since().orElse(Instant.EPOCH))) {
            notes.add("output up to " + found.deletedUntil().truncatedTo(ChronoUnit.SECONDS)
                    + " was deleted by the limits for logs");
        }
        if (found.entries().isEmpty() && notes.isEmpty() && part.until().isEmpty()
                && archive.list("", Map.of("limit", "1")).entries().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(withNotes(notes, read(found.entries(), found.entries().size() > 1)));
    }

    /** The log of an attempt that the history has. */
    Optional<Log> ofAttempt(Attempt attempt, Supplier<Log> excerpt) {
        Listing found = archive.list(attempt.server(), Map.of("attempt", attempt.id()));
        if (!found.entries().isEmpty()) {
            return Optional.of(read(found.entries(), false));
        }
        return found.problems().isEmpty() ? Optional.empty() : Optional.of(standIn(found, excerpt));
    }

    /** The log of a run that has left the history, whose attempts are known only if they have printed something. */
    public Log ofOldRun(String run, Optional<Integer> number, OrderRefusedException unknown) {
        Listing found = archive.list("", Map.of("run", run));
        int index = number.orElse(found.entries().size()) - 1;
        if (index < 0 || index >= found.entries().size()) {
            throw new OrderRefusedException(Stream.concat(Stream.of(unknown.getMessage()), found.problems().stream())
                    .collect(Collectors.joining("; ")));
        }
        return withNotes(found.problems(), read(List.of(found.entries().get(index)), false));
    }

    /** A worker's last log, other than those of its present attempts. {@code saved} is its last recorded exit. */
    Optional<Log> ofEarlierStart(Set<String> presentAttempts, RunHistory.Exit saved, Supplier<Log> excerpt) {
        Map<String, String> filter = new TreeMap<>(Map.of("limit", Integer.toString(presentAttempts.size() + 1)));
        part.pod().ifPresent(pod -> filter.put("pod", pod));
        Listing found = archive.list("", filter);
        Entry last = found.entries().reversed().stream()
                .filter(entry -> !presentAttempts.contains(entry.log().attemptId())).findFirst().orElse(null);
        if (last == null) {
            return found.problems().isEmpty() ? Optional.empty() : Optional.of(standIn(found, excerpt));
        }
        boolean exited = last.log().attemptId().equals(saved.id());
        Log log = withNotes(found.problems(), read(List.of(last), !exited));
        if (!exited) {
            return Optional.of(log);
        }
        InputStream exitNote = ArchivedOutput.note(Timestamps.orEpoch(saved.time()), LogReader.describe(saved),
                part.timestamps());
        return Optional.of(new Log(log.pod(), 1, new SequenceInputStream(log.text(), exitNote)));
    }

    private Log standIn(Listing found, Supplier<Log> excerpt) {
        String problems = String.join("; ", found.problems());
        try {
            return withNotes(List.of("this is only the history's excerpt, because " + problems), excerpt.get());
        } catch (OrderRefusedException _) {
            throw new OrderRefusedException(problems + "; and the history has no excerpt");
        }
    }

    private Log read(List<Entry> entries, boolean headings) {
        Map<String, String> options = times();
        if (part.timestamps()) {
            options.put("timestamps", "true");
        }
        // A node finds the end of one log without reading it.
        if (part.until().isEmpty()) {
            part.tail().ifPresent(lines -> options.put("tail", lines.toString()));
        }
        ArchivedOutput output = new ArchivedOutput(archive, entries, options, headings);
        if (entries.size() > 1 || part.until().isPresent()) {
            part.tail().ifPresent(output::keepLast);
        }
        return new Log(entries.isEmpty() ? "" : entries.getLast().log().pod(), 1, output);
    }

    /** The notes have no real time, so that a client that follows the log skips no line because of them. */
    private Log withNotes(List<String> notes, Log log) {
        InputStream text = log.text();
        for (String note : notes.reversed()) {
            text = new SequenceInputStream(ArchivedOutput.note(Instant.EPOCH, note, part.timestamps()), text);
        }
        return new Log(log.pod(), log.pods(), text, log.role());
    }

    private Map<String, String> times() {
        Map<String, String> times = new TreeMap<>();
        since().ifPresent(time -> times.put("since", time.toString()));
        part.until().ifPresent(time -> times.put("until", time.toString()));
        return times;
    }

    private Optional<Instant> since() {
        return part.last().map(now::minusSeconds).or(part::since);
    }
}
