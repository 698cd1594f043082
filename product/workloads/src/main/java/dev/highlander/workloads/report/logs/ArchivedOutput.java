package dev.highlander.workloads.report.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.highlander.host.ArchivedLog;
import dev.highlander.workloads.base.api.OrderRefusedException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The archived logs of some attempts, one after the other. It holds one open at a time, and marks where one cannot be read. For one thread. */
public final class ArchivedOutput extends InputStream {
    private static final int BLOCK = 32 * 1024;

    private final LogArchiveClient archive;
    private final Map<String, String> options;
    private final boolean headings;
    private final Deque<LogArchiveClient.Entry> remaining;
    /** Lines of our own, which come before the rest of {@code current}. */
    private InputStream note = InputStream.nullInputStream();
    private InputStream current = InputStream.nullInputStream();
    private LogArchiveClient.@Nullable Entry entry;
    private long linesToSkip;
    private boolean inLine;

    /** {@code options} select the lines of each log. With {@code headings}, a line before each says whose it is. */
    public ArchivedOutput(LogArchiveClient archive, List<LogArchiveClient.Entry> entries, Map<String, String> options,
            boolean headings) {
        this.archive = archive;
        this.options = options;
        this.headings = headings;
        this.remaining = new ArrayDeque<>(entries);
    }

    /** Leaves only the last lines of all logs together, which it counts first. Call it before reading. */
    void keepLast(int lines) {
        Deque<LogArchiveClient.Entry> needed = new ArrayDeque<>();
        long found = 0;
        while (found < lines && !remaining.isEmpty()) {
            needed.addFirst(remaining.removeLast());
            found += countLines(needed.getFirst());
        }
        remaining.clear();
        remaining.addAll(needed);
        linesToSkip = Math.max(0, found - lines);
    }

    /** A line that is not the program's. */
    static InputStream note(Instant time, String text, boolean timestamps) {
        return new ByteArrayInputStream(
                ((timestamps ? time + " " : "") + "highlander: " + text + "\n").getBytes(UTF_8));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        while (note.available() == 0) {
            try {
                int count = current.read(target, from, length);
                if (count > 0) {
                    inLine = target[from + count - 1] != '\n';
                }
                if (count >= 0 || remaining.isEmpty()) {
                    return count;
                }
                if (inLine) {
                    current.close();
                    current = new ByteArrayInputStream(new byte[]{'\n'});
                } else {
                    openNext();
                }
            } catch (IOException e) {
                markFailure(requireNonNull(entry), e);
            }
        }
        return note.read(target, from, length);
    }

    @Override
    public void close() throws IOException {
        current.close();
    }

    private void openNext() throws IOException {
        current.close();
        LogArchiveClient.Entry next = remaining.removeFirst();
        entry = next;
        current = new BufferedInputStream(archive.read(next.server(), next.folder(), options), BLOCK);
        while (linesToSkip > 0) {
            int character = current.read();
            if (character == '\n' || character < 0) {
                linesToSkip--;
            }
        }
        if (headings) {
            ArchivedLog log = next.log();
            note = note(log.startedAt(),
                    (log.run().isEmpty() ? archive.key().name() : "run " + log.run()) + " started on " + next.server()
                            + " at " + log.startedAt().truncatedTo(ChronoUnit.SECONDS),
                    options.containsKey("timestamps"));
        }
    }

    /** The server's other logs are left out, as each would wait for the timeout. */
    private void markFailure(LogArchiveClient.Entry failed, IOException error) throws IOException {
        current.close();
        remaining.removeIf(other -> other.server().equals(failed.server()));
        linesToSkip = 0;
        note = new ByteArrayInputStream(new byte[]{'\n'});
        current = note(failed.log().startedAt(), "output is missing from here on, because "
                + LogArchiveClient.unreachable(failed.server(), String.valueOf(error.getMessage())),
                options.containsKey("timestamps"));
    }

    private long countLines(LogArchiveClient.Entry counted) {
        long lines = 0;
        byte[] block = new byte[BLOCK];
        try (InputStream log = archive.read(counted.server(), counted.folder(), options)) {
            for (int count = log.read(block); count >= 0; count = log.read(block)) {
                for (int i = 0; i < count; i++) {
                    lines += block[i] == '\n' ? 1 : 0;
                }
            }
        } catch (IOException e) {
            throw new OrderRefusedException(
                    LogArchiveClient.unreachable(counted.server(), String.valueOf(e.getMessage())));
        }
        return lines;
    }
}
