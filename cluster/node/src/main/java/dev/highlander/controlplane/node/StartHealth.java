package dev.highlander.controlplane.node;

import static dev.highlander.host.ProgramLock.LEASES;

import dev.highlander.controlplane.node.runtime.internal.MachineFaults;
import dev.highlander.host.StartProblem;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tells whether this machine can start programs, for the Node's {@link StartProblem}. Thread-safe. */
final class StartHealth {
    /** Only another start shows that a fault is repaired, so after this time the machine gets one. */
    private static final Duration REMEMBERED = Duration.ofMinutes(1);
    private static final long MIN_FREE_BYTES = 1 << 20;
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
    /** Has the volumes in memory. */
    private static final Path MEMORY = Path.of("/dev/shm");

    private final Path directory;
    private final InstantSource clock;
    private final Runnable changed;
    private final Supplier<String> gateProblem;
    private volatile Failure last = new Failure("", Instant.MIN);

    private record Failure(String cause, Instant forgottenAt) {}

    StartHealth(Path directory, Supplier<String> gateProblem, InstantSource clock, Runnable changed) {
        this.gateProblem = gateProblem;
        this.directory = directory;
        this.clock = clock;
        this.changed = changed;
    }

    /** Notes that a pod's start has failed. Only a fork, or a write in the node's own folders, counts against the machine. */
    void failed(PodState work, IOException fault) {
        if (isCausedByPod(fault)) {
            return;
        }
        work.machineFault = MachineFaults.describe(fault);
        last = new Failure(work.machineFault, clock.instant().plus(REMEMBERED));
        changed.run();
    }

    /** As for a {@code hostPath} that cannot be created, or text that has no encoding. */
    private boolean isCausedByPod(IOException fault) {
        if (fault instanceof FileSystemException failed && failed.getFile() != null) {
            Path file = Path.of(failed.getFile()).toAbsolutePath();
            return Stream.of(directory.toAbsolutePath(), CGROUPS, MEMORY, LEASES).noneMatch(file::startsWith);
        }
        return fault instanceof CharacterCodingException;
    }

    /** Why starts fail; empty if nothing says that they do. */
    String problem() {
        File disk = directory.toFile();
        if (disk.getTotalSpace() > 0 && disk.getUsableSpace() < MIN_FREE_BYTES) {
            return "the disk of " + directory + " is full";
        }
        try {
            // After an error, ext4 refuses this although it is still mounted as writable.
            FileChannel.open(directory.resolve("write-check"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                    .close();
        } catch (IOException e) {
            return MachineFaults.describe(e);
        }
        String gate = gateProblem.get();
        if (!gate.isEmpty()) {
            return gate;
        }
        Failure failure = last;
        return clock.instant().isBefore(failure.forgottenAt()) ? failure.cause() : "";
    }
}
