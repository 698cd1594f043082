package dev.highlander.guard.server;

import dev.highlander.guard.agent.MemoryFile;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The leases and locks of one server in one boot. It acquires a lease when a program first needs its durations. After a crash it goes on
 * with the leases in its directory at once, by their witnesses, so the API server may be far from ready. Thread-safe.
 */
public final class ServerGuard implements AutoCloseable {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(3);
    private static final Pattern LEASE_DIRECTORY = Pattern.compile("lease-([0-9]+)-([0-9]+)");

    private final Path directory;
    private final ApiConnection api;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<String> log;
    private final String node;
    private final String holder;
    private final LockCheck check;
    private final Locks locks;
    private final Map<String, ServerLease> leases = new ConcurrentHashMap<>();
    private final Thread checker = Thread.ofPlatform().daemon().name("server-locks").unstarted(this::checkLocks);

    /**
     * An epoch under which programs may start.
     *
     * @param directory what its gates are given
     */
    public record Epoch(ServerEpoch name, Path directory) {}

    /** What a pod that needs its lock has done so far. */
    public enum Start {
        /** Nothing. Its claim follows, and fails if it has been deleted. */
        BEFORE_CLAIM,
        /** It is claimed, and its program has not run. */
        FIRST,
        /** Its program has run, and starts again in place. */
        RESTART
    }

    /**
     * Starts renewing the leases that the directory has.
     *
     * @param directory in memory, and for this server and boot alone
     * @param node the server's name; not asked for if the directory has been used
     * @param kill kills the program of the pod with a uid, or throws
     * @param log must not block
     */
    public ServerGuard(Path directory, Supplier<String> node, ApiConnection api, Consumer<String> kill, TimeSource time,
            InstantSource clock, Consumer<String> log) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.api = api;
        this.time = time;
        this.clock = clock;
        this.log = log;
        MemoryFile identity = new MemoryFile(directory.resolve("holder"));
        if (!isUsed(directory)) {
            identity.save(node.get() + " " + HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits()));
        }
        String[] words = identity.load().split(" ", -1);
        this.node = words[0];
        this.holder = words[1];
        this.check = new LockCheck(directory.resolve("checked"), time);
        for (Path entry : Directories.list(directory)) {
            Matcher name = LEASE_DIRECTORY.matcher(String.valueOf(entry.getFileName()));
            if (name.matches()) {
                ServerLease _ = lease(Duration.ofMillis(Long.parseLong(name.group(1))),
                        Duration.ofMillis(Long.parseLong(name.group(2))));
            }
        }
        this.locks = new Locks(directory.resolve("locks"), api, this::isLive, kill, clock);
        checker.start();
    }

    /** Whether an earlier process has held leases from this directory. */
    public static boolean isUsed(Path directory) {
        return Files.exists(directory.resolve("holder"));
    }

    /** The present epoch of the lease with these durations; empty while it is being acquired, and while little of it is left. */
    public Optional<Epoch> epoch(Duration duration, Duration tolerance) throws IOException {
        return lease(duration, tolerance).startableEpoch();
    }

    /** Takes the lock of a pod that has no process. Throws if this machine cannot note that. */
    public LockResult take(LockRequest request, Epoch epoch, Start start) throws IOException {
        return locks.take(request, epoch.name(), start);
    }

    /** Frees the lock of a pod that has no process, and will start none. Throws if that is not known to have happened. */
    public void release(String podUid, GuardLease.Outcome outcome) throws IOException {
        locks.release(podUid, outcome);
    }

    /** The uids of the pods that may have a lock. */
    public Set<String> pods() {
        return locks.pods();
    }

    /** Releases the leases if every lock is released, and so every result stored. Otherwise they expire, unless the next process is quick. */
    @Override
    public synchronized void close() throws IOException {
        checker.interrupt();
        boolean idle = locks.pods().isEmpty();
        if (idle) {
            leases.values().forEach(ServerLease::retire);
        }
        try {
            boolean released = idle;
            for (ServerLease lease : leases.values()) {
                released &= lease.close(released ? RELEASE_TIMEOUT : Duration.ZERO);
            }
            checker.join();
            if (released) {
                Directories.delete(directory);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized ServerLease lease(Duration duration, Duration tolerance) throws IOException {
        String suffix = ServerEpoch.nameSuffix(duration, tolerance);
        ServerLease lease = leases.get(suffix);
        if (lease == null) {
            lease = new ServerLease(new LeaseRecord.Candidate(node, holder, node, duration), tolerance,
                    directory.resolve("lease" + suffix), api, check, time, clock, log);
            leases.put(suffix, lease);
            lease.start();
        }
        return lease;
    }

    private boolean isLive(ServerEpoch epoch) {
        return leases.values().stream().anyMatch(lease -> lease.isLive(epoch));
    }

    private void checkLocks() {
        Retried turns = new Retried("check the locks of this server's programs", log);
        while (turns.runAndSleep(() -> check.run(locks), check.due())) {
            // It ends with an interrupt.
        }
    }
}
