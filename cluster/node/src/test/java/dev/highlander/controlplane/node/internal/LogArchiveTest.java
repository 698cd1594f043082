package dev.highlander.controlplane.node.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.node.PodLogs;
import dev.highlander.controlplane.node.logs.LineCutter;
import dev.highlander.controlplane.node.logs.LogWriter;
import dev.highlander.controlplane.node.logs.internal.LogArchiveReader;
import dev.highlander.host.ArchivedLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogArchiveTest {
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final String CUT = "highlander: ... output is missing here";

    private final Path directory;
    private final Path root;
    private final Set<Path> running = new HashSet<>();
    private final Map<Path, byte[]> unfinished = new HashMap<>();

    LogArchiveTest(@TempDir Path directory) {
        this.directory = directory;
        this.root = directory.resolve("logs");
    }

    @Test
    void aLogIsPrivateAndCanBeReadByTimeAndBySegment() throws Exception {
        Path log = write("backup", 0, 8);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root))).isEqualTo("rwx------");
        assertThat(read(log, Map.of()).lines()).hasSize(8).startsWith("day 0");
        assertThat(read(log, Map.of("since", day(3).toString(), "until", day(5).toString())))
                .isEqualTo("day 3\nday 4\n");
        assertThat(read(log, Map.of("segment", "6"))).isEqualTo("day 6\n");
        assertThat(read(log, Map.of("tail", "1"))).isEqualTo("day 7\n");
    }

    @Test
    void anUnfinishedLineEndsTheLastSegmentAndCountsAsRecentOutput() throws Exception {
        Path log = write("backup", 0, 2);
        unfinished.put(log, LineCutter.partialEntry("waiting".getBytes(UTF_8), 0, 7, false, day(9)));

        assertThat(read(log, Map.of())).isEqualTo("day 0\nday 1\nwaiting");
        assertThat(read(log, Map.of("segment", "0"))).isEqualTo("day 0\n");
        assertThat(read(log, Map.of("segment", "1"))).isEqualTo("day 1\nwaiting");
        assertThat(read(log, Map.of("until", day(5).toString()))).isEqualTo("day 0\nday 1\n");
        assertThat(request("default", "cronjob:backup", Map.of("since", day(8).toString())))
                .contains(String.valueOf(log.getFileName()));
    }

    @Test
    void aSearchByTimeOpensNoOldFolderAndMissesNoLateOutput() throws Exception {
        Path workload = root.resolve("default/cronjob/job");
        Path old = write("job", 0, 1);
        Path quiet = write("job", 2, 1);
        Path ended = write("job", 3, 1);
        Path longRun = write("job", 4, 6);
        running.add(quiet);
        RecentLogs recent = new RecentLogs(() -> running);
        // A segment with a false time shows whether its folder is opened.
        Files.setLastModifiedTime(LogFiles.path(old, 0), FileTime.from(day(9)));
        Files.setLastModifiedTime(old, FileTime.from(day(0)));
        assertThat(recent.writtenSince(workload, day(8))).map(workload::resolve).containsExactly(longRun);

        Files.setLastModifiedTime(LogFiles.path(ended, 0), FileTime.from(day(9)));
        Files.setLastModifiedTime(LogFiles.path(quiet, 0), FileTime.from(day(9)));
        running.clear();
        Path next = write("job", 9, 1);
        assertThat(recent.writtenSince(workload, day(9))).map(workload::resolve).containsExactly(quiet, longRun, next);

        Path lateFirstOutput = write("job", 1, 9);
        assertThat(recent.writtenSince(workload, day(9))).map(workload::resolve).contains(lateFirstOutput);
        assertThat(recent.writtenSince(workload, day(0))).hasSize(6);
    }

    @Test
    void theLargestWorkloadLosesItsOldestSegmentsAndTheCutIsMarked() throws Exception {
        Path small = write("small", 0, 2);
        Path large = write("large", 10, 9);
        running.add(large);

        assertThat(sweep(Instant.MIN, 7 * LogFiles.DISK_BLOCK, 0)).isEqualTo(7 * LogFiles.DISK_BLOCK);

        assertThat(read(small, Map.of())).isEqualTo("day 0\nday 1\n");
        assertThat(read(large, Map.of())).startsWith(CUT).endsWith("...\nday 16\nday 17\nday 18\n");
        assertThat(read(large, Map.of("since", day(17).toString()))).isEqualTo("day 17\nday 18\n");
        assertThat(request("default", "cronjob:large", Map.of()).lines()).containsExactly(day(15).toString(),
                large.getFileName() + " 6 8");
    }

    @Test
    void oldSegmentsExpireExceptTheOneThatIsBeingWritten() throws Exception {
        Path ended = write("job", 0, 2);
        Path quiet = write("job", 2, 2);
        Path recent = write("job", 9, 2);
        running.add(quiet);

        sweep(day(10), Long.MAX_VALUE, 0);

        assertThat(ended).doesNotExist();
        assertThat(read(ended, Map.of())).startsWith(CUT);
        assertThat(LogFiles.numbers(quiet)).containsExactly(1L);
        assertThat(LogFiles.numbers(recent)).containsExactly(1L);
    }

    @Test
    void aLowDiskLeavesEachWorkloadItsNewestSegment() throws Exception {
        Path older = write("a", 0, 2);
        List<Path> newest = List.of(write("a", 2, 3), write("b", 0, 3));

        sweep(Instant.MIN, 20 * LogFiles.DISK_BLOCK, 1L << 30);

        assertThat(older).doesNotExist();
        assertThat(newest).allSatisfy(log -> assertThat(LogFiles.numbers(log)).containsExactly(2L));
    }

    @Test
    void aLowDiskLeavesATwentiethOfTheSizeLimit() throws Exception {
        Path log = write("a", 0, 9);

        sweep(Instant.MIN, 100 * LogFiles.DISK_BLOCK, 1L << 30);

        assertThat(LogFiles.numbers(log)).containsExactly(5L, 6L, 7L, 8L);
    }

    @Test
    void aFolderThatCannotBeReadDoesNotStopTheSweep() throws Exception {
        Path expired = write("b", 0, 1);
        for (String job : List.of("a", "c")) {
            Path segment = LogFiles.path(Files.createDirectories(folder(job, 0)), 0);
            Files.createSymbolicLink(segment, segment);
        }

        sweep(day(5), Long.MAX_VALUE, 0);

        assertThat(expired).doesNotExist();
    }

    @Test
    void outputThatCannotBeStoredIsDroppedAndMarked() throws Exception {
        Path log = folder("job", 0);
        Files.createFile(root);
        try (LogWriter writer = LogWriter.archived(log, directory, _ -> {})) {
            print(writer, 0);
            Files.delete(root);
            print(writer, 1);
        }
        assertThat(read(log, Map.of())).startsWith(CUT).endsWith("...\nday 1\n");
    }

    @ParameterizedTest
    @CsvSource({"..,cronjob:a,", "default,..:a,", "default,cronjob:../b,", "default,cronjob:/b,",
        "default,cronjob:a,..",
        "default,cronjob:a,0000000000000_x_/../../b_x_0"})
    void noNameLeadsOutsideItsFolder(String namespace, String workload, @Nullable String folder) {
        assertThatThrownBy(() -> request(namespace, workload, folder == null ? Map.of() : Map.of("folder", folder)))
                .isInstanceOf(PodLogs.Unavailable.class);
    }

    /** An attempt that prints one line a day, and so has a segment for each. */
    private Path write(String job, int firstDay, int days) throws IOException {
        Path log = folder(job, firstDay);
        try (LogWriter writer = LogWriter.archived(log, Files.createTempDirectory(directory, "pod"), _ -> {})) {
            for (int i = 0; i < days; i++) {
                print(writer, firstDay + i);
                Files.setLastModifiedTime(LogFiles.path(log, i), FileTime.from(day(firstDay + i)));
            }
        }
        return log;
    }

    private Path folder(String job, int day) {
        return root.resolve("default/cronjob", job,
                new ArchivedLog(day(day), job + "-" + day, "pod", "uid", 0).folder());
    }

    private static void print(LogWriter writer, int day) throws IOException {
        byte[] line = ("day " + day).getBytes(UTF_8);
        writer.add(day(day), false, true, line, 0, line.length);
        writer.commit(writer.output() + line.length, 0);
    }

    private static Instant day(int number) {
        return START.plus(Duration.ofDays(number));
    }

    private long sweep(Instant oldest, long maxBytes, long shortage) throws IOException {
        return new LogSweep(root, () -> running).run(oldest, maxBytes, shortage);
    }

    private String read(Path log, Map<String, String> options) throws Exception {
        Map<String, String> query = new HashMap<>(options);
        query.put("folder", String.valueOf(log.getFileName()));
        String text = request("default", "cronjob:" + root.relativize(log).getName(2), query);
        assertThat(text).endsWith("\0");
        return text.substring(0, text.length() - 1);
    }

    private String request(String namespace, String workload, Map<String, String> query) throws Exception {
        try (LogArchive archive = new LogArchive(root, InstantSource.fixed(START), Set::of, () -> unfinished);
                InputStream response = new LogArchiveReader(archive, query).open(namespace, workload)) {
            return new String(response.readAllBytes(), UTF_8);
        }
    }
}
