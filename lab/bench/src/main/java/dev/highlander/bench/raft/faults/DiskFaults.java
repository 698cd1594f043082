package dev.highlander.bench.raft.faults;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One run of a disk fault. Successive runs target one follower, all members, the leader, the leader and a follower, and
 * both followers.
 *
 * <p>A member that acknowledges entries without storing them goes unnoticed while the others have them. After the
 * fault, the run therefore commits writes with a victim in the quorum, and then makes its disk the only available copy.
 */
record DiskFaults(RaftFault fault, FaultGroup group, ClientLoad load, TimeSource time, SplittableRandom random) {
    /** The victims of successive runs, as member indexes. The leader is 0. */
    private static final List<List<Integer>> VICTIMS = List.of(List.of(1), List.of(0, 1, 2), List.of(0), List.of(0, 1),
            List.of(1, 2));
    private static final Duration OUTAGE = Duration.ofSeconds(1);
    private static final String FILLER = "filler";
    private static final int BLOCK = 1024;
    /** Enough writes to exceed one log segment, whose space may be preallocated. */
    private static final int BALLAST_WRITES = 40;
    private static final String BALLAST = "x".repeat(8 * BLOCK);
    private static final int SEGMENT_HEADER = 8;

    static void requireAvailable(RaftFault fault, FaultGroup group) throws NotAvailableException {
        String missing = group.diskMissing();
        // A short stall can also be imitated by pausing the process.
        if (fault != RaftFault.SLOW_DISK && missing != null) {
            throw new NotAvailableException(missing);
        }
        if (fault == RaftFault.FAILING_WRITE && !SystemTool.isInstalled("prlimit")) {
            throw new NotAvailableException("no prlimit on the PATH");
        }
    }

    /** Injects the fault, and returns whether the group recovered at each step. */
    boolean run(int number, String leader) throws ElectionException, IOException, InterruptedException {
        List<String> members = Stream.concat(Stream.of(leader), group.others(leader).stream()).toList();
        List<String> victims = VICTIMS.get((number - 1) % VICTIMS.size()).stream().map(members::get).toList();
        if (fault == RaftFault.TORN_TAIL) {
            group.kill(victims);
            for (String victim : victims) {
                tear(group.folder(victim));
            }
            group.start(victims);
        } else {
            setFailing(victims, true);
            IntStream.range(0, BALLAST_WRITES)
                    .mapToObj(_ -> group.incarnation(leader).process().put("ballast", BALLAST))
                    .toList()
                    .forEach(CompletableFuture::join);
            Waiting.pause(time, OUTAGE);
            setFailing(victims, false);
        }
        return group.awaitRecovery("recovered") && dependOn(victims.getLast());
    }

    private boolean dependOn(String victim) throws ElectionException, IOException, InterruptedException {
        String leader = group.awaitOwner();
        String outdated = group.others(victim).stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
        group.kill(List.of(outdated));
        boolean accepted = acceptsWrites();
        group.kill(group.others(outdated));
        group.start(List.of(victim, outdated));
        return accepted && acceptsWrites();
    }

    private boolean acceptsWrites() throws ElectionException, InterruptedException {
        long since = time.nanos();
        return Waiting.until(time, FaultGroup.TIMEOUT, () -> load.hasAccepted(since, ""));
    }

    private void setFailing(List<String> victims, boolean failing) throws IOException, InterruptedException {
        for (String victim : victims) {
            if (fault == RaftFault.FAILING_WRITE) {
                // A write across this file size is cut short, and one beyond it fails. With 0, votes fail too.
                String limit = failing
                        ? Integer.toString(random.nextBoolean() ? 0 : random.nextInt(64 * BLOCK))
                        : "unlimited";
                SystemTool.run("prlimit", "--pid", Long.toString(group.incarnation(victim).process().child().pid()),
                        "--fsize=" + limit + ":");
            } else if (failing) {
                fill(group.folder(victim).resolveSibling(FILLER));
            } else {
                Files.delete(group.folder(victim).resolveSibling(FILLER));
            }
        }
    }

    private static void fill(Path filler) throws IOException {
        byte[] block = new byte[BLOCK];
        try (OutputStream out = Files.newOutputStream(filler)) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            if (Files.getFileStore(filler).getUsableSpace() > 0) {
                throw e;
            }
        }
    }

    /** Appends the beginning of a record to the open segment, followed by zeros or the file's end. */
    private void tear(Path folder) throws IOException {
        List<Path> segments;
        try (Stream<Path> files = Files.walk(folder)) {
            segments = files.filter(file -> file.toFile().getName().startsWith("log_inprogress_")).toList();
        }
        for (Path segment : segments) {
            byte[] bytes = Files.readAllBytes(segment);
            int last = SEGMENT_HEADER;
            int end = SEGMENT_HEADER;
            while (end < bytes.length && bytes[end] != 0) {
                last = end;
                end = endOfRecord(bytes, last);
            }
            if (end > last) {
                int fragment = random.nextInt(1, end - last - Integer.BYTES);
                byte[] torn = Arrays.copyOf(bytes, end + fragment + (random.nextBoolean() ? 16 * BLOCK : 0));
                System.arraycopy(bytes, last, torn, end, fragment);
                Files.write(segment, torn);
            }
        }
    }

    /** A record is a varint length, that many bytes, and a checksum. */
    private static int endOfRecord(byte[] bytes, int start) {
        int size = 0;
        int offset = start;
        do {
            size |= (bytes[offset] & 0x7f) << (7 * (offset - start));
        } while (bytes[offset++] < 0);
        return offset + size + Integer.BYTES;
    }
}
