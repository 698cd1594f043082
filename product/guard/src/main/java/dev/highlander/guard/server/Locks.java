package dev.highlander.guard.server;

import dev.highlander.guard.agent.MemoryFile;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.guard.lease.ServerEpoch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * The locks of one server's programs. Every write is a compare-and-swap.
 *
 * <ol>
 * <li>A pod may take a lock that is free, or that names it and this server's Lease, unless the lock says that its work is done.
 * <li>Only a confirmed write allows a start, and never a read, because a release without a response may still land.
 * <li>If the store does not respond, a restart keeps its number, provided that the epoch is the same and no release was sent.
 * <li>A pod is noted in a file before its first write. It is forgotten only when the lock is known not to name it, and no write can land.
 * <li>A marked lock may have lost later holders, so only a pod that has held it without a break may remove the mark.
 * </ol>
 *
 * <p>Thread-safe. The caller takes and releases a pod's lock only while that pod has no process.
 */
final class Locks {
    private static final int TRIES = 4;
    private static final int PARALLEL_CHECKS = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** For a request on which the restart of a program waits, although it could do without. */
    private static final Duration QUICK = Duration.ofSeconds(1);

    private final Path directory;
    private final ApiConnection api;
    private final Predicate<ServerEpoch> isLive;
    private final Consumer<String> kill;
    private final InstantSource clock;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    private enum State {
        /** A write may have taken the lock, or released it. */
        UNSURE,
        /** A confirmed write has taken it, and no release was sent. */
        HELD,
        /** It was held, and a later read has not named the pod. */
        LOST
    }

    /** One pod that may have its lock. Its monitor guards the fields, and is held during requests. */
    private static final class Entry {
        final LockRequest request;
        ServerEpoch server;
        State state = State.UNSURE;
        long number;

        Entry(LockRequest request, ServerEpoch server) {
            this.request = request;
            this.server = server;
        }
    }

    /**
     * Reads what an earlier process has noted.
     *
     * @param isLive whether an epoch of this server has not ended
     * @param kill kills the program of the pod with a uid, or throws
     */
    Locks(Path directory, ApiConnection api, Predicate<ServerEpoch> isLive, Consumer<String> kill, InstantSource clock)
            throws IOException {
        this.directory = Files.createDirectories(directory);
        this.api = api;
        this.isLive = isLive;
        this.kill = kill;
        this.clock = clock;
        for (Path file : Directories.list(directory)) {
            if (!file.toString().endsWith(".next")) {
                Entry entry = parse(Files.readString(file));
                entries.put(entry.request.podUid(), entry);
            }
        }
    }

    /** The uids of the pods that may have a lock. */
    Set<String> pods() {
        return Set.copyOf(entries.keySet());
    }

    /**
     * Takes a pod's lock under an epoch.
     *
     * @param start what the pod has done so far
     * @throws IOException if this machine cannot note the lock
     */
    LockResult take(LockRequest request, ServerEpoch server, ServerGuard.Start start) throws IOException {
        Entry entry = entries.getOrDefault(request.podUid(), new Entry(request, server));
        synchronized (entry) {
            boolean isUnbroken = isUnbroken(entry) && entry.server.equals(server);
            try {
                return take(entry, server, start, isUnbroken);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (IOException e) {
                return isUnbroken && entry.state == State.HELD
                        ? new LockResult.Taken(entry.number)
                        : new LockResult.Waiting("its lock cannot be taken: " + e.getMessage());
            }
        }
    }

    /** Frees a pod's lock if it has it, and makes sure that no write of it can still take it. */
    void release(String podUid, GuardLease.Outcome outcome) throws IOException {
        Entry entry = entries.get(podUid);
        if (entry == null) {
            return;
        }
        synchronized (entry) {
            boolean isUnbroken = isUnbroken(entry);
            save(entry, State.UNSURE);
            try {
                writeRelease(entry, outcome, isUnbroken);
            } catch (KubernetesApi.RejectedException e) {
                // A node with least rights may read only the locks that name it, and those of its pods.
                if (e.status() != HttpURLConnection.HTTP_FORBIDDEN) {
                    throw e;
                }
            }
            Files.deleteIfExists(directory.resolve(podUid));
            entries.remove(podUid);
        }
    }

    /** Reads each lock of a live epoch. It kills a program that its lock does not name, and rewrites a lock that is marked or old. */
    void check() throws IOException {
        try {
            long _ = List.copyOf(entries.values()).stream().gather(Gatherers.mapConcurrent(PARALLEL_CHECKS, entry -> {
                try {
                    check(entry);
                    return entry;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            })).count();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private LockResult take(Entry entry, ServerEpoch server, ServerGuard.Start start, boolean isUnbroken)
            throws IOException {
        LockRequest request = entry.request;
        LeaseObject object = object(request, isUnbroken ? QUICK : TIMEOUT);
        for (int i = 0; i < TRIES; i++) {
            LeaseRecord lock = object.read().orElse(null);
            if (lock == null) {
                return new LockResult.Waiting("its lock, the Lease " + request.lock() + ", is missing");
            }
            if (!request.work().isEmpty() && request.work().equals(lock.get(Field.COMPLETED))) {
                return new LockResult.Completed(lock.get(Field.PREVIOUS_HOLDER));
            }
            boolean isOwn = LockRecords.names(lock, request.podUid(), server.lease());
            if (!isOwn || !isUnbroken) {
                entry.state = State.UNSURE;
            }
            if (!(isOwn || lock.isFree()) || (lock.isRestored() && entry.state != State.HELD)) {
                return new LockResult.Waiting(describeHolder(lock));
            }
            Instant now = clock.instant();
            LeaseRecord next;
            if (!isOwn) {
                next = LockRecords.taken(lock, candidate(entry), server, now);
            } else if (start == ServerGuard.Start.RESTART) {
                next = LockRecords.restarted(lock, server, now);
            } else {
                next = LockRecords.rewritten(lock, server, now);
            }
            entry.server = server;
            save(entry, entry.state);
            entries.put(request.podUid(), entry);
            LeaseRecord written = object.write(next).orElse(null);
            if (written != null) {
                // The leader may have freed the lock and removed the pod, and no claim follows that would show it.
                if (entry.state != State.HELD && start != ServerGuard.Start.BEFORE_CLAIM && !isActive(request)) {
                    return new LockResult.Waiting("its pod has been deleted");
                }
                entry.number = written.epoch();
                save(entry, State.HELD);
                return new LockResult.Taken(entry.number);
            }
        }
        throw keepsChanging(request);
    }

    private void writeRelease(Entry entry, GuardLease.Outcome outcome, boolean isUnbroken) throws IOException {
        LockRequest request = entry.request;
        LeaseObject object = object(request, TIMEOUT);
        for (int i = 0; i < TRIES; i++) {
            LeaseRecord lock = object.read().orElse(null);
            LeaseRecord next;
            if (lock != null && LockRecords.names(lock, request.podUid(), entry.server.lease())) {
                next = LockRecords.released(isUnbroken ? lock.withOwnUid() : lock, outcome, request.work(),
                        clock.instant());
            } else if (lock != null && lock.isFree()) {
                next = LockRecords.confirmedFree(lock, request.podUid(), outcome, request.work(), clock.instant());
            } else {
                return;
            }
            if (object.write(next).isPresent()) {
                return;
            }
        }
        throw keepsChanging(request);
    }

    private void check(Entry entry) throws IOException {
        synchronized (entry) {
            if (isUnbroken(entry) && !confirm(entry)) {
                save(entry, State.LOST);
            }
            // Also at later checks, in case the program was just starting.
            if (entry.state == State.LOST) {
                kill.accept(entry.request.podUid());
            }
        }
    }

    /** Returns whether the lock is still the pod's. Nobody can take one that was deleted, so the pod takes its placeholder. */
    private boolean confirm(Entry entry) throws IOException {
        LeaseObject object = object(entry.request, TIMEOUT);
        for (int i = 0; i < TRIES; i++) {
            LeaseRecord lock = object.read().orElse(null);
            if (lock == null) {
                return true;
            }
            Instant now = clock.instant();
            LeaseRecord next;
            if (LockRecords.isPlaceholder(lock)) {
                next = LockRecords.taken(lock, candidate(entry), entry.server, now);
            } else if (!LockRecords.names(lock, entry.request.podUid(), entry.server.lease())) {
                return false;
            } else if (LockRecords.needsRewrite(lock, now)) {
                next = LockRecords.rewritten(lock, entry.server, now);
            } else {
                return true;
            }
            if (object.write(next.with(Field.EPOCH, Long.toString(Math.max(lock.epoch(), entry.number)))).isPresent()) {
                return true;
            }
        }
        throw keepsChanging(entry.request);
    }

    /** Whether nobody can have freed the lock since the pod took it. */
    private boolean isUnbroken(Entry entry) {
        return entry.state == State.HELD && isLive.test(entry.server);
    }

    private boolean isActive(LockRequest request) throws IOException {
        KubernetesApi.Response response = api.within(TIMEOUT).send("GET",
                "/api/v1/namespaces/" + request.namespace() + "/pods/" + request.pod(), "");
        if (response.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            return false;
        }
        Map<String, String> metadata = Json.flatten(response.succeeded(), "metadata");
        return request.podUid().equals(metadata.get("/uid")) && !metadata.containsKey("/deletionTimestamp");
    }

    private LeaseObject object(LockRequest request, Duration timeout) {
        return new RemoteLeaseObject(api.within(timeout), request.namespace(), request.lock());
    }

    private static LeaseRecord.Candidate candidate(Entry entry) {
        LockRequest request = entry.request;
        return new LeaseRecord.Candidate(request.pod(), request.podUid(), request.node(),
                ServerEpoch.durationOf(entry.server.lease()));
    }

    private static String describeHolder(LeaseRecord lock) {
        if (lock.isRestored() || lock.get(Field.HOLDER).isEmpty()) {
            return "its lock was deleted or restored, so an earlier copy may still run";
        }
        return "the copy on server " + lock.get(Field.NODE) + " has its lock, and may still run";
    }

    private static IOException keepsChanging(LockRequest request) {
        return new IOException(
                "the Lease " + request.lock() + " has changed " + TRIES + " times between a read and a write");
    }

    /** A failure is unchecked, so that it is not taken for one of the store. */
    private void save(Entry entry, State state) {
        entry.state = state;
        LockRequest request = entry.request;
        try {
            new MemoryFile(directory.resolve(request.podUid()))
                    .save(String.join("\n", request.namespace(), request.lock(),
                            request.pod(), request.podUid(), request.node(), request.work(), entry.server.lease(),
                            Long.toString(entry.server.number()), state.name(), Long.toString(entry.number)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Entry parse(String text) {
        String[] lines = text.split("\n", -1);
        Entry entry = new Entry(new LockRequest(lines[0], lines[1], lines[2], lines[3], lines[4], lines[5]),
                new ServerEpoch(lines[6], Long.parseLong(lines[7])));
        entry.state = State.valueOf(lines[8]);
        entry.number = Long.parseLong(lines[9]);
        return entry;
    }
}
