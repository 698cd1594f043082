package dev.highlander.guard.server;

import dev.highlander.guard.agent.MemoryFile;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * All gates of one epoch, which the agent sees as one gate. {@code host_lease.c} lists the files that they share. The directory's name is
 * the claim. Thread-safe, but only one thread may grant and read the status.
 */
final class EpochDirectory implements Gate {
    private final Path path;
    private final LongSupplier bootClock;
    private final MemoryFile grantFile;
    /** Null until the lease is first granted. */
    private volatile @Nullable Grant last;

    /** Creates the directory, or goes on with what an earlier process has left in it. */
    EpochDirectory(Path path, LongSupplier bootClock) throws IOException {
        this.path = Files.createDirectories(path);
        this.bootClock = bootClock;
        this.grantFile = new MemoryFile(path.resolve("grant"));
        touch("in-use");
        String[] words = grantFile.load().strip().split(" ", -1);
        if (words.length == 4) {
            last = new Grant(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), !words[3].equals("run"));
        }
    }

    Path path() {
        return path;
    }

    /** The epoch under which programs are running or may start; 0 if there is none. */
    long liveEpoch() {
        Grant grant = last;
        return grant == null || grant.stop() || hasEnded() ? 0 : grant.epoch();
    }

    /** How long it is until the deadline. */
    Duration timeLeft() {
        Grant grant = last;
        return grant == null ? Duration.ZERO : Duration.ofMillis(10 * (grant.deadline() - bootClock.getAsLong()));
    }

    @Override
    public Optional<GateStatus> status() throws IOException {
        Grant grant = last;
        // Before the test of the lock. A gate takes that lock before it reads the grant, so one of us sees the other.
        boolean ended = hasEnded();
        State state = grant == null ? State.WAITING : State.RUNNING;
        if (ended || (grant != null && grant.stop())) {
            state = isInUse() ? State.STOPPING : State.DONE;
        }
        Set<GateStatus.Flag> flags = ended && grant != null && !grant.stop()
                ? Set.of(GateStatus.Flag.NOT_RENEWED)
                : Set.of();
        return Optional.of(new GateStatus(String.valueOf(path.getFileName()), state, grant == null ? 0 : grant.epoch(),
                bootClock.getAsLong(), flags, GateStatus.Liveness.ALIVE));
    }

    /** An order to stop is never taken back, because a gate that has seen it may have been the last. */
    @Override
    public void grant(Grant next) throws IOException {
        Grant before = last;
        Grant grant = new Grant(next.gate(), next.epoch(), next.deadline(),
                next.stop() || (before != null && before.stop()));
        grantFile.save(grant.line());
        last = grant;
    }

    @Override
    public void kill(String id, long epoch) throws IOException {
        touch("ended");
        // Opened for reading too, a FIFO does not wait for a reader.
        try (FileChannel fuse = FileChannel.open(path.resolve("fuse"), StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            fuse.write(ByteBuffer.allocate(1));
        } catch (NoSuchFileException _) {
            // No gate has begun, and a later one finds the mark.
        }
    }

    /** Ends the epoch of a server that has no program left. */
    void retire() throws IOException {
        Grant grant = last;
        if (grant == null) {
            touch("ended");
        } else {
            grant(new Grant(grant.gate(), grant.epoch(), grant.deadline(), true));
        }
    }

    private boolean hasEnded() {
        return Files.exists(path.resolve("ended"));
    }

    private boolean isInUse() throws IOException {
        try (FileChannel file = FileChannel.open(path.resolve("in-use"), StandardOpenOption.WRITE);
                FileLock lock = file.tryLock(0, 1, false)) {
            return lock == null;
        }
    }

    private void touch(String name) throws IOException {
        Files.write(path.resolve(name), new byte[0], StandardOpenOption.CREATE);
    }
}
