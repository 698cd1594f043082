package dev.highlander.bench.raft.faults;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.bench.raft.node.ListedMembers;
import dev.highlander.bench.raft.node.NodeAnswer;
import dev.highlander.bench.raft.node.NodeCertificates;
import dev.highlander.bench.raft.node.NodeStatus;
import dev.highlander.bench.raft.node.RaftLaunch;
import dev.highlander.bench.raft.node.RaftNodeOptions;
import dev.highlander.bench.raft.node.RaftProcess;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.RaftStatus;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.history.EndState;
import dev.highlander.testkit.history.Entry;
import dev.highlander.testkit.history.Lead;
import dev.highlander.testkit.history.Reign;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A group of Raft node processes, with a network and disks into which faults can be injected. Only {@link #running} is
 * thread-safe.
 */
final class FaultGroup implements AutoCloseable {
    /** The timeout of every wait, generous enough for a busy machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final int READ_AGAIN = 5;
    private static final Duration BETWEEN_READS = Duration.ofSeconds(1);
    private static final Path MEMORY = Path.of("/dev/shm");

    private final RaftFault fault;
    private final Path logs;
    private final Duration election;
    private final TimeSource time;
    private final NodeNetwork network;
    private final TemporaryFolder data;
    private final Path listed;
    private final Path tls;
    private final Map<String, StallingDisk> disks;
    private final Map<String, NodeIncarnation> running = new ConcurrentHashMap<>();
    private final List<NodeIncarnation> incarnations = new ArrayList<>();
    private final @Nullable String diskMissing;
    /** The current members, a subset of the nodes in the network. */
    private List<String> present;
    private @Nullable RaftProcess impostor;

    private FaultGroup(RaftFault fault, Path logs, Duration election, TimeSource time, NodeNetwork network,
            TemporaryFolder data, Map<String, StallingDisk> disks, @Nullable String diskMissing) {
        this.fault = fault;
        this.logs = logs;
        this.election = election;
        this.time = time;
        this.network = network;
        this.data = data;
        this.listed = data.path().resolve("members");
        this.tls = data.path().resolve("tls");
        this.disks = disks;
        this.diskMissing = diskMissing;
        this.present = network.members().stream().map(RaftMember::id).limit(fault.initialNodes()).toList();
    }

    /**
     * Starts a group, and waits until its lease has an owner.
     *
     * @param election the minimum election timeout
     * @param logs the nodes' log directory
     * @throws NotAvailableException if the isolation method is unavailable
     */
    static FaultGroup open(RaftFault fault, Isolation isolation, Duration election, Path logs, TimeSource time)
            throws NotAvailableException, ElectionException, IOException, InterruptedException {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < fault.nodes(); i++) {
            ids.add("n" + i);
        }
        NodeNetwork network = isolation.open(ids, logs);
        Map<String, StallingDisk> disks = new LinkedHashMap<>();
        String missing = null;
        TemporaryFolder data = null;
        try {
            data = !fault.onDisk() && Files.isWritable(MEMORY)
                    ? TemporaryFolder.make(MEMORY, "highlander-raft-faults-")
                    : TemporaryFolder.make("highlander-raft-faults-");
            if (fault.usesOwnDisks()) {
                try {
                    for (String id : ids) {
                        disks.put(id, StallingDisk.make());
                    }
                } catch (NotAvailableException e) {
                    disks.values().forEach(StallingDisk::close);
                    disks.clear();
                    missing = e.getMessage();
                }
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            disks.values().forEach(StallingDisk::close);
            if (data != null) {
                data.close();
            }
            network.close();
            throw e;
        }
        FaultGroup group = new FaultGroup(fault, logs, election, time, network, data, disks, missing);
        try {
            DiskFaults.requireAvailable(fault, group);
            group.announce();
            if (fault.usesTls()) {
                group.certify(group.tls, ids);
            }
            group.start(group.present);
            group.awaitOwner();
            return group;
        } catch (NotAvailableException | ElectionException | IOException | InterruptedException | RuntimeException e) {
            group.close();
            throw e;
        }
    }

    /** The TTL of the leader's lease. */
    Duration lease() {
        return election.multipliedBy(4);
    }

    NodeNetwork network() {
        return network;
    }

    /** A node's freezable disk, if it has one. See {@link #diskMissing}. */
    Optional<StallingDisk> disk(String id) {
        return Optional.ofNullable(disks.get(id));
    }

    /** Why freezable disks are unavailable; null if they are available or not needed. */
    @Nullable
    String diskMissing() {
        return diskMissing;
    }

    /** The ids of the current members. */
    List<String> ids() {
        return present;
    }

    /** The ids of all other members. */
    List<String> others(String id) {
        return ids().stream().filter(other -> !other.equals(id)).toList();
    }

    /** The nodes that are running and not paused, in any order. Thread-safe. */
    List<RaftProcess> running() {
        return running.values().stream().filter(incarnation -> !incarnation.isFrozen()).map(NodeIncarnation::process)
                .toList();
    }

    /** Starts stopped nodes, and waits until they are ready. */
    void start(Collection<String> ids) throws ElectionException, IOException, InterruptedException {
        for (String id : ids) {
            RaftNodeOptions options = options(id).withDataDir(folder(id));
            RaftProcess process = RaftProcess.start(fault.usesTls() ? options.withTls(tls.resolve(id)) : options,
                    launch(id), time, _ -> {});
            int number = 1 + (int) incarnations.stream().filter(incarnation -> incarnation.id().equals(id)).count();
            NodeIncarnation incarnation = new NodeIncarnation(process, number);
            incarnations.add(incarnation);
            running.put(id, incarnation);
        }
        for (String id : ids) {
            incarnation(id).process().awaitReady();
        }
    }

    private RaftNodeOptions options(String id) {
        RaftNodeOptions options = RaftNodeOptions.of(id, network.members()).leading().withLookEvery(POLL_INTERVAL)
                .withElection(election, election.multipliedBy(2));
        return fault == RaftFault.SCALE ? options.withFound(listed) : options;
    }

    private RaftLaunch launch(String id) {
        RaftLaunch launch = RaftLaunch.usual(logs).withBefore(network.before(id)).withLogLevel("INFO");
        List<String> flags = new ArrayList<>(launch.flags());
        flags.addAll(network.flags(id));
        return launch.withFlags(flags);
    }

    /** Writes the current members to the discovery file. */
    private void announce() throws IOException {
        ListedMembers.write(listed,
                network.members().stream().filter(member -> present.contains(member.id())).toList());
    }

    private void certify(Path folder, Collection<String> ids) throws IOException {
        Files.createDirectories(folder);
        NodeCertificates certificates = NodeCertificates.make(InstantSource.system());
        for (RaftMember member : network.members()) {
            if (ids.contains(member.id())) {
                certificates.write(folder.resolve(member.id()), member.id(), List.of(member.host()));
            }
        }
    }

    /** A node's data directory. */
    Path folder(String id) {
        StallingDisk disk = disks.get(id);
        return disk == null ? data.path().resolve(id) : disk.path().resolve("raft");
    }

    /** Kills nodes simultaneously, and waits for them to exit. */
    void kill(Collection<String> ids) {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (String id : ids) {
            NodeIncarnation incarnation = incarnation(id);
            disk(id).ifPresent(StallingDisk::release);
            running.remove(id);
            incarnation.ended(time.nanos());
            ends.add(CompletableFuture.runAsync(incarnation.process()::close));
        }
        ends.forEach(CompletableFuture::join);
    }

    /** Stops a node gracefully, so that it transfers its leadership. */
    void stop(String id) throws ElectionException, InterruptedException {
        NodeIncarnation incarnation = incarnation(id);
        running.remove(id);
        incarnation.process().stop();
        incarnation.ended(time.nanos());
        incarnation.process().close();
    }

    /**
     * Scales the group like a StatefulSet: new nodes start in parallel, and surplus ones stop one by one from the
     * highest ordinal.
     *
     * @return whether the voters matched the new members in time
     */
    boolean scale(int count) throws ElectionException, IOException, InterruptedException {
        List<String> before = present;
        present = network.members().stream().map(RaftMember::id).limit(count).toList();
        announce();
        start(present.stream().filter(id -> !before.contains(id)).toList());
        for (String id : before.reversed()) {
            if (!present.contains(id)) {
                stop(id);
            }
        }
        return Waiting.until(time, TIMEOUT, () -> {
            for (RaftProcess process : running()) {
                NodeStatus status = process.status();
                if (status.leads()) {
                    return status.raft().members().stream().filter(RaftStatus.Peer::votes).map(RaftStatus.Peer::id)
                            .toList().equals(present);
                }
            }
            return false;
        });
    }

    /** Starts an impostor for a stopped node, with an empty log and a certificate from an untrusted CA. */
    void impersonate(String id) throws ElectionException, IOException, InterruptedException {
        Path foreign = data.path().resolve("foreign-" + id + "-" + incarnations.size());
        certify(foreign, List.of(id));
        RaftProcess process = RaftProcess.start(
                options(id).withTls(foreign.resolve(id)).withDataDir(foreign.resolve("log")), launch(id), time,
                _ -> {});
        impostor = process;
        process.awaitReady();
    }

    /** Stops the impostor, and returns whether the group kept it out. */
    boolean stopImpostor() throws ElectionException, InterruptedException {
        RaftProcess process = impostor;
        if (process == null) {
            throw new IllegalStateException("there is no impostor");
        }
        NodeStatus status = process.status();
        impostor = null;
        process.close();
        return !status.leads() && status.raft().leader() == null && status.raft().applied() < 0;
    }

    /** Pauses a node. */
    void freeze(String id) throws IOException, InterruptedException {
        incarnation(id).frozen(true);
        incarnation(id).process().child().freeze();
    }

    /** Resumes a paused node. */
    void thaw(String id) throws IOException, InterruptedException {
        incarnation(id).process().child().thaw();
        incarnation(id).frozen(false);
    }

    /** The current process of a running or paused node. */
    NodeIncarnation incarnation(String id) {
        NodeIncarnation incarnation = running.get(id);
        if (incarnation == null) {
            throw new IllegalArgumentException("node " + id + " is not running; running: " + running.keySet());
        }
        return incarnation;
    }

    /** Heals the network and disks, resumes paused nodes, and restarts stopped ones. */
    void heal() throws ElectionException, IOException, InterruptedException {
        network.heal();
        for (StallingDisk disk : disks.values()) {
            disk.thaw();
        }
        for (NodeIncarnation incarnation : running.values()) {
            if (incarnation.isFrozen()) {
                thaw(incarnation.id());
            }
        }
        start(ids().stream().filter(id -> !running.containsKey(id)).toList());
    }

    /**
     * Waits until all running nodes follow a leader that owns the lease, and returns its id.
     *
     * @throws ElectionException on a timeout
     */
    String awaitOwner() throws ElectionException, InterruptedException {
        String[] found = {""};
        if (!Waiting.until(time, TIMEOUT, () -> {
            found[0] = settledOwner().orElse("");
            return !found[0].isEmpty();
        })) {
            throw new ElectionException("the nodes did not agree on an owner within " + TIMEOUT.toSeconds() + " s",
                    null);
        }
        return found[0];
    }

    private Optional<String> settledOwner() throws ElectionException, InterruptedException {
        Optional<String> owner = Optional.empty();
        List<NodeStatus> all = new ArrayList<>();
        for (RaftProcess process : running()) {
            NodeStatus status = process.status();
            all.add(status);
            if (status.leads() && status.owns()) {
                owner = Optional.of(process.id());
            }
        }
        return owner.filter(id -> all.stream().allMatch(status -> id.equals(status.raft().leader()))
                && all.stream().mapToLong(status -> status.raft().term()).distinct().count() == 1);
    }

    /**
     * Waits until a node other than {@code except}, which may be null, has acquired the lease since the given time.
     * Returns false on a timeout.
     */
    boolean awaitGain(long since, @Nullable String except, Duration longest)
            throws ElectionException, InterruptedException {
        return Waiting.until(time, longest, () -> running.values().stream()
                .anyMatch(incarnation -> !incarnation.id().equals(except) && incarnation.gainedSince(since)));
    }

    /** Whether any node has acquired the lease since the given time. */
    boolean anyGain(long since) {
        return incarnations.stream().anyMatch(incarnation -> incarnation.gainedSince(since));
    }

    /** Waits until every node accepts a write and all follow one owner. Returns false on a timeout. */
    boolean awaitRecovery(String key) throws ElectionException, InterruptedException {
        for (String id : ids()) {
            RaftProcess process = incarnation(id).process();
            boolean[] taken = {false};
            if (!Waiting.until(time, TIMEOUT, () -> {
                taken[0] = taken[0] || process.put(key, id).join().done();
                return taken[0];
            })) {
                return false;
            }
        }
        String[] owner = {""};
        return Waiting.until(time, TIMEOUT, () -> {
            owner[0] = settledOwner().orElse("");
            return !owner[0].isEmpty();
        });
    }

    /**
     * Reads each node's final entries with this prefix. It retries a few times while they differ, since a timed-out
     * write may still be in flight.
     */
    List<EndState> ends(String prefix) throws ElectionException, InterruptedException {
        List<EndState> ends = readEnds(prefix);
        for (int i = 0; i < READ_AGAIN && ends.stream().map(EndState::entries).distinct().count() > 1; i++) {
            Waiting.pause(time, BETWEEN_READS);
            ends = readEnds(prefix);
        }
        return ends;
    }

    private List<EndState> readEnds(String prefix) throws ElectionException, InterruptedException {
        List<EndState> ends = new ArrayList<>();
        for (String id : ids()) {
            RaftProcess process = incarnation(id).process();
            List<NodeAnswer> answers = new ArrayList<>();
            if (!Waiting.until(time, TIMEOUT, () -> {
                answers.add(process.list(prefix).join());
                return answers.getLast().done();
            })) {
                throw new ElectionException("node " + id + " can't be read: " + answers.getLast().reason(), null);
            }
            ends.add(new EndState(id, entries(answers.getLast().words())));
        }
        return ends;
    }

    private static Map<String, Entry> entries(List<String> words) {
        Map<String, Entry> entries = new HashMap<>();
        for (int i = 0; i < words.size(); i += 3) {
            entries.put(words.get(i), new Entry(words.get(i + 2), Long.parseLong(words.get(i + 1))));
        }
        return entries;
    }

    /** The ownership intervals of all processes so far. */
    List<Reign> reigns() {
        return incarnations.stream().flatMap(incarnation -> incarnation.reigns().stream()).toList();
    }

    /** The leaders and terms reported by all processes so far. */
    List<Lead> leads() {
        return incarnations.stream().flatMap(incarnation -> incarnation.leads().stream()).toList();
    }

    @Override
    public void close() {
        // A process that is blocked on a frozen file system cannot be killed.
        disks.values().forEach(StallingDisk::release);
        running.values().forEach(incarnation -> incarnation.process().close());
        running.clear();
        if (impostor != null) {
            impostor.close();
        }
        disks.values().forEach(StallingDisk::close);
        data.close();
        network.close();
    }
}
