package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the directories of running attempts: collects new output, and finalizes attempts that have exited.
 *
 * <p>One thread waits on inotify. It also polls once a second, for killed supervisors and missed events. A server may
 * have a thousand quiet host programs, so of those it checks only the reaper every few seconds, and the files once a minute.
 */
final class AttemptWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AttemptWatch.class);
    private static final long SWEEP_MILLIS = 1000;
    /** A host program is quiet after this many sweeps without an event or output. */
    private static final int QUIET_AFTER = 3;
    private static final int REAPER_SWEEPS = 5;
    private static final int FILE_SWEEPS = 60;
    /**
     * Events are batched over this interval, so that a container that logs continuously does not cost the agent a core.
     */
    private static final long BATCH_MILLIS = 10;

    private final DirectoryWatcher service;
    private final Supervision supervision;
    private final LongConsumer archiveGrowth;
    private final Optional<Consumer<String>> printer;
    private final Map<Attempt, Watched> live = new ConcurrentHashMap<>();
    private final Map<WatchKey, Watched> byKey = new ConcurrentHashMap<>();
    private final Consumer<PodUid> changed;
    /** The processes that each run below a gate waits for; a host program's pod has one container. */
    private final Map<PodUid, List<Long>> remaining = new ConcurrentHashMap<>();
    private final Thread thread;

    /**
     * One attempt under watch.
     *
     * @param idleSweeps how many sweeps have passed since anything happened
     * @param reaper the PID of a host program's reaper, once it is known; otherwise 0
     */
    private record Watched(AttemptDirectory directory, OutputCollector output, WatchKey key, AtomicBoolean warned,
            AtomicBoolean settling, AtomicInteger idleSweeps, AtomicLong reaper) {}

    AttemptWatch(WatchService service, Supervision supervision, LongConsumer archiveGrowth,
            Optional<Consumer<String>> printer, Consumer<PodUid> changed) {
        this.changed = changed;
        this.archiveGrowth = archiveGrowth;
        this.printer = printer;
        this.service = new DirectoryWatcher(service);
        this.supervision = supervision;
        this.thread = Thread.ofPlatform().name("node-process-watch").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Begins to watch an attempt. Idempotent. */
    OutputCollector watch(AttemptDirectory directory) throws IOException {
        Watched known = live.get(directory.attempt());
        if (known != null) {
            return known.output();
        }
        WatchKey key = service.register(directory.path());
        Watched watched = new Watched(directory, new OutputCollector(directory, archiveGrowth, printer), key,
                new AtomicBoolean(),
                new AtomicBoolean(), new AtomicInteger(), new AtomicLong());
        live.put(directory.attempt(), watched);
        byKey.put(key, watched);
        return watched.output();
    }

    /** The collector of an attempt under watch. */
    Optional<OutputCollector> collector(Attempt attempt) {
        return Optional.ofNullable(live.get(attempt)).map(Watched::output);
    }

    /** The log directories of the attempts under watch. */
    Set<Path> logDirectories() {
        return live.values().stream().map(watched -> watched.output().directory()).collect(Collectors.toSet());
    }

    /** The unfinished lines of the attempts that have one, by their log directories. */
    Map<Path, byte[]> unfinishedLines() {
        Map<Path, byte[]> lines = new HashMap<>();
        for (Watched watched : live.values()) {
            byte[] line = watched.output().unfinishedLine();
            if (line.length > 0) {
                lines.put(watched.output().directory(), line);
            }
        }
        return lines;
    }

    List<Long> remaining(PodUid pod) {
        return remaining.getOrDefault(pod, List.of());
    }

    /** Stops watching a finalized attempt. */
    void forget(Attempt attempt) {
        Watched watched = live.remove(attempt);
        if (watched != null) {
            remaining.remove(attempt.pod());
            byKey.remove(watched.key());
            service.cancel(watched.key());
            try {
                watched.output().close(); // still open if the disk has not taken all of it
            } catch (IOException e) {
                log.warn("cannot close the log of container {}: {}", attempt, e.toString());
            }
        }
    }

    @Override
    public void close() throws IOException {
        service.close();
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        for (Watched watched : live.values()) {
            watched.output().close();
        }
    }

    private void run() {
        long sweep = System.nanoTime();
        try {
            while (!Thread.currentThread().isInterrupted()) {
                WatchKey key = service.poll(SWEEP_MILLIS, TimeUnit.MILLISECONDS);
                if (key != null) {
                    TimeUnit.MILLISECONDS.sleep(BATCH_MILLIS);
                    lookAtSignalled(key);
                }
                if (System.nanoTime() - sweep >= TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS)) {
                    for (Watched watched : copy(live.values())) {
                        if (isDue(watched)) {
                            look(watched);
                        }
                    }
                    sweep = System.nanoTime();
                }
            }
        } catch (InterruptedException | ClosedWatchServiceException _) {
            log.debug("stopped watching processes");
        }
    }

    private static boolean isDue(Watched watched) {
        int idle = watched.idleSweeps().incrementAndGet();
        long reaper = watched.reaper().get();
        if (reaper == 0 || idle <= QUIET_AFTER || idle % FILE_SWEEPS == 0 || watched.warned().get()) {
            return true;
        }
        // A reaper that cannot write the exit code has another name.
        return idle % REAPER_SWEEPS == 0 && !ProcStat.name(reaper).equals("gate-reaper\n");
    }

    private void lookAtSignalled(WatchKey first) {
        List<WatchKey> signalled = new ArrayList<>();
        for (WatchKey key = first; key != null; key = service.poll()) {
            signalled.add(key);
        }
        for (WatchKey key : signalled) {
            key.pollEvents();
            key.reset(); // Reset first, so that later changes trigger another event.
            Watched watched = byKey.get(key);
            // A failed save causes events itself, so only the sweep retries it.
            if (watched != null && !watched.directory().ended()) {
                watched.idleSweeps().set(0);
                look(watched);
            }
        }
    }

    private void look(Watched watched) {
        if (watched.settling().get()) {
            return;
        }
        try {
            if (watched.directory().isEndingSaved()) {
                forget(watched.directory().attempt());
            } else if (supervision.over(watched.directory())) {
                watched.settling().set(true);
                watched.reaper().set(0);
                Thread.ofVirtual().name("node-settle-" + watched.directory().attempt()).start(() -> settle(watched));
            } else {
                if (watched.output().collect()) {
                    watched.idleSweeps().set(0);
                }
                followGate(watched);
                watched.warned().set(false);
            }
        } catch (IOException e) {
            warnOnce(watched, "cannot monitor container {}: {}", e);
        }
    }

    private void followGate(Watched watched) throws IOException {
        AttemptDirectory directory = watched.directory();
        if (watched.reaper().get() == 0 && directory.gated()) {
            watched.reaper().set(directory.claim().map(AttemptDirectory.Claim::pid).orElse(0L));
        }
        List<Long> pids = directory.remaining();
        if (!pids.isEmpty() && !pids.equals(remaining.put(directory.attempt().pod(), pids))) {
            changed.accept(directory.attempt().pod());
        }
    }

    /** Logs only the first failure, because a full disk fails every poll. */
    private static void warnOnce(Watched watched, String format, IOException failure) {
        if (!watched.warned().getAndSet(true)) {
            log.warn(format, watched.directory().attempt(), failure.toString());
        }
    }

    private void settle(Watched watched) {
        try {
            supervision.settle(watched.directory(), watched.output());
        } catch (IOException e) {
            // Tried again by the next sweep.
            warnOnce(watched, "cannot record the exit of container {}: {}", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            watched.settling().set(false);
        }
    }

    private static Collection<Watched> copy(Collection<Watched> watched) {
        return java.util.List.copyOf(watched);
    }
}
