package dev.highlander.controlplane.node.logs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.controlplane.node.PodLogs;
import dev.highlander.controlplane.node.internal.LogArchive;
import dev.highlander.controlplane.node.internal.LogFiles;
import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.logs.LogSource;
import dev.highlander.controlplane.node.logs.LogStream;
import dev.highlander.host.ArchivedLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Responds to a request for one workload's part of a {@link LogArchive}. Its parameters are all optional:
 *
 * <ul>
 * <li>With {@code folder}, the response is that attempt's log and {@link ArchivedLog#END}. {@code since}, {@code until}, {@code segment} and
 *     {@code tail} select lines, and {@code timestamps} adds their times.
 * <li>Otherwise, the first line has the time up to which output was deleted. Then each attempt has a line, the newest first, with its folder and the
 *     numbers of its first and last segment. {@code since}, {@code until}, {@code run}, {@code pod}, {@code attempt} and {@code limit} select them.
 * </ul>
 */
public record LogArchiveReader(LogArchive archive, Map<String, String> query) {
    /** The workload is {@code KIND:NAME}. */
    public InputStream open(String namespace, String workload) throws PodLogs.Unavailable, IOException {
        try {
            String[] parts = workload.split(":", 2);
            Path folder = archive.workload(namespace, parts[0], parts[parts.length - 1])
                    .orElseThrow(() -> new IllegalArgumentException("expected a workload such as cronjob:backup"));
            String attempt = query.get("folder");
            if (attempt == null) {
                return new ByteArrayInputStream(list(folder).getBytes(UTF_8));
            }
            if (ArchivedLog.parse(attempt).isEmpty()) {
                throw new IllegalArgumentException("expected a folder from the workload's list of logs");
            }
            return new SequenceInputStream(read(folder.resolve(attempt)),
                    new ByteArrayInputStream(new byte[]{ArchivedLog.END}));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new PodLogs.Unavailable(HttpURLConnection.HTTP_BAD_REQUEST,
                    "invalid request for a log: " + e.getMessage());
        }
    }

    private InputStream read(Path attempt) throws IOException {
        LogOptions options = new LogOptions(false, false, "true".equals(query.get("timestamps")), time("since"),
                number("tail"), OptionalLong.empty());
        return new LogStream(new Folder(attempt, archive), options, time("until"), number("segment"));
    }

    private String list(Path workload) throws IOException {
        Instant since = time("since").orElse(null);
        List<String> names = since == null ? LogArchive.attempts(workload) : archive.attemptsSince(workload, since);
        Instant until = time("until").orElse(Instant.MAX);
        long left = number("limit").orElse(Long.MAX_VALUE);
        StringBuilder lines = new StringBuilder(LogArchive.deletedUntil(workload) + "\n");
        for (String name : names.reversed()) {
            ArchivedLog log = ArchivedLog.parse(name).orElseThrow();
            if (left > 0 && !log.startedAt().isAfter(until) && matches("run", log.run()) && matches("pod", log.pod())
                    && matches("attempt", log.attemptId())) {
                NavigableSet<Long> segments = LogFiles.numbers(workload.resolve(name));
                if (!segments.isEmpty()) {
                    lines.append(name + " " + segments.first() + " " + segments.last() + "\n");
                    left--;
                }
            }
        }
        return lines.toString();
    }

    private boolean matches(String parameter, String value) {
        return query.getOrDefault(parameter, value).equals(value);
    }

    private Optional<Instant> time(String parameter) {
        return Optional.ofNullable(query.get(parameter)).map(Instant::parse);
    }

    private OptionalLong number(String parameter) {
        String text = query.get(parameter);
        return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
    }

    /** A log as it is now, which is not followed. */
    private record Folder(Path directory, LogArchive archive) implements LogSource {
        @Override
        public byte[] unfinishedLine() {
            return archive.unfinishedLine(directory);
        }

        @Override
        public boolean complete() {
            return true;
        }

        @Override
        public boolean hasArchivedOutput() {
            return true;
        }

        @Override
        public long await(long seen, Duration timeout) {
            return seen;
        }
    }
}
