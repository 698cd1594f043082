package dev.highlander.bench.raft.node;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.election.server.Ports;
import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.RaftStatus;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A Raft group of child processes on loopback, with the ids {@code n0}, {@code n1} and so on. */
public final class RaftProcesses implements AutoCloseable {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Map<String, RaftNodeOptions> nodes = new LinkedHashMap<>();
    private final Map<String, RaftProcess> running = new LinkedHashMap<>();
    private final RaftLaunch launch;
    private final TimeSource time;
    private final TemporaryFolder data;

    private RaftProcesses(RaftLaunch launch, TimeSource time, TemporaryFolder data) {
        this.launch = launch;
        this.time = time;
        this.data = data;
    }

    /**
     * Prepares a group without starting its nodes.
     *
     * @param size the number of nodes
     * @param storage where their logs are stored
     * @param tls whether they use mTLS, with temporary certificates
     * @param launch the settings for their processes
     * @param setUp customizes each node's options
     */
    public static RaftProcesses prepare(int size, Storage storage, boolean tls, RaftLaunch launch, TimeSource time,
            UnaryOperator<RaftNodeOptions> setUp) throws IOException {
        TemporaryFolder data = storage.folder();
        try {
            RaftProcesses group = new RaftProcesses(launch, time, data);
            List<RaftMember> members = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                members.add(new RaftMember("n" + i, LOOPBACK, freePort(members)));
            }
            NodeCertificates certificates = NodeCertificates.make(InstantSource.system());
            for (RaftMember member : members) {
                RaftNodeOptions options = RaftNodeOptions.of(member.id(), members)
                        .withDataDir(data.path().resolve(member.id()));
                if (tls) {
                    Path folder = data.path().resolve("tls-" + member.id());
                    certificates.write(folder, member.id(), List.of(LOOPBACK));
                    options = options.withTls(folder);
                }
                group.nodes.put(member.id(), setUp.apply(options));
            }
            return group;
        } catch (IOException | RuntimeException e) {
            data.close();
            throw e;
        }
    }

    /** Where logs are kept. */
    public enum Storage {
        /** On tmpfs, as when {@code raft.dataDir} is not set. */
        MEMORY,
        /** In the system's temporary directory. */
        DISK;

        private TemporaryFolder folder() throws IOException {
            return this == MEMORY && Files.isWritable(RaftProcesses.MEMORY)
                    ? TemporaryFolder.make(RaftProcesses.MEMORY, "highlander-bench-raft-")
                    : TemporaryFolder.make("highlander-bench-raft-");
        }
    }

    private static int freePort(List<RaftMember> taken) throws IOException {
        while (true) {
            int port = Ports.free();
            if (taken.stream().noneMatch(member -> member.port() == port)) {
                return port;
            }
        }
    }

    /** The ids of all nodes, running or not. */
    public List<String> ids() {
        return List.copyOf(nodes.keySet());
    }

    /** Where a node keeps its log. */
    public Path dataOf(String id) {
        return data.path().resolve(id);
    }

    /** Starts all stopped nodes, and waits until they are ready. */
    public void startAll() throws ElectionException, IOException, InterruptedException {
        List<RaftProcess> started = new ArrayList<>();
        for (String id : nodes.keySet()) {
            if (!running.containsKey(id)) {
                started.add(begin(id));
            }
        }
        for (RaftProcess process : started) {
            process.awaitReady();
        }
    }

    /** Starts a stopped node, and waits until it is ready. */
    public RaftProcess start(String id) throws ElectionException, IOException, InterruptedException {
        RaftProcess process = begin(id);
        process.awaitReady();
        return process;
    }

    /** Starts a stopped node without waiting. */
    public RaftProcess begin(String id) throws IOException {
        return begin(id, launch);
    }

    RaftProcess begin(String id, RaftLaunch how) throws IOException {
        RaftNodeOptions options = nodes.get(id);
        if (options == null || running.containsKey(id)) {
            throw new IllegalArgumentException("node " + id + ": expected one of " + nodes.keySet()
                    + " that is not running; running: " + running.keySet());
        }
        RaftProcess process = RaftProcess.start(options, how, time, _ -> {});
        running.put(id, process);
        return process;
    }

    /**
     * Kills a node with SIGKILL, and waits for it to exit.
     *
     * @return the monotonic time at which the signal was sent
     */
    public long kill(String id) {
        RaftProcess process = node(id);
        running.remove(id);
        long at = time.nanos();
        process.child().killAtOnce();
        process.close();
        return at;
    }

    /** Returns a running node. */
    public RaftProcess node(String id) {
        RaftProcess process = running.get(id);
        if (process == null) {
            throw new IllegalArgumentException("node " + id + " is not running; running: " + running.keySet());
        }
        return process;
    }

    /** All running nodes. */
    public List<RaftProcess> running() {
        return List.copyOf(running.values());
    }

    /**
     * Waits until all running nodes are voters and follow one ready leader, and returns it.
     *
     * @throws ElectionException if that takes more than a minute
     */
    public RaftProcess awaitLeader() throws ElectionException, InterruptedException {
        List<RaftProcess> found = new ArrayList<>();
        boolean there = Waiting.until(time, TIMEOUT, () -> {
            found.clear();
            settledLeader().ifPresent(found::add);
            return !found.isEmpty();
        });
        if (!there) {
            throw new ElectionException(
                    "the nodes did not all become voters under one leader within " + TIMEOUT.toSeconds() + " s", null);
        }
        return found.getFirst();
    }

    private Optional<RaftProcess> settledLeader() throws ElectionException, InterruptedException {
        RaftProcess leader = null;
        List<NodeStatus> all = new ArrayList<>();
        for (RaftProcess process : running.values()) {
            NodeStatus status = process.status();
            all.add(status);
            if (status.leads()) {
                leader = process;
            }
        }
        if (leader == null) {
            return Optional.empty();
        }
        String id = leader.id();
        long term = all.stream().mapToLong(status -> status.raft().term()).max().orElse(0);
        boolean settled = all.stream()
                .allMatch(status -> id.equals(status.raft().leader()) && status.raft().term() == term);
        return settled && allVote(all) ? Optional.of(leader) : Optional.empty();
    }

    /**
     * Whether all running nodes are voters. A node without a log joins as a listener, and until its promotion another
     * failure could cost the quorum.
     */
    private boolean allVote(List<NodeStatus> all) {
        Set<String> voters = all.stream().filter(NodeStatus::leads).flatMap(status -> status.raft().members().stream())
                .filter(RaftStatus.Peer::votes).map(RaftStatus.Peer::id).collect(Collectors.toSet());
        return voters.containsAll(running.keySet());
    }

    /** All other running nodes. */
    public List<RaftProcess> others(RaftProcess one) {
        return running.values().stream().filter(process -> process != one).toList();
    }

    /** Kills all nodes, and deletes their data. */
    @Override
    public void close() {
        running.values().forEach(RaftProcess::close);
        running.clear();
        data.close();
    }
}
