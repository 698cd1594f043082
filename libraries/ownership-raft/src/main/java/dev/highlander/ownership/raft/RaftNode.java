package dev.highlander.ownership.raft;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.OwnedTask;
import dev.highlander.ownership.OwnershipListener;
import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.raft.election.LeadershipSigns;
import dev.highlander.ownership.raft.election.PromptChannels;
import dev.highlander.ownership.raft.election.PromptElections;
import dev.highlander.ownership.raft.election.SignsFromOthers;
import dev.highlander.ownership.raft.internal.ElectionBackoff;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.tls.NodeTls;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's Raft node. It listens on one port, and holds a replica of each group.
 *
 * <pre>{@code
 * RaftConfig config = RaftConfig.builder("a", List.of(RaftMember.parse("a=10.0.0.1:7070"), …)).tls(TlsFiles.in(folder)).build();
 * try (RaftNode node = RaftNode.start(config, time, InstantSource.system());
 *         LeaseStore leases = node.replica("default").leases()) {
 *     …
 * }
 * }</pre>
 */
public final class RaftNode implements AutoCloseable {
    private static final Executor THREADS = LibraryThreads.unbounded("raft-prompt");
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    /** The lease that a group's leader owns. */
    public static final String LEADER = "leader";
    /** The interval between connection checks while all peers are connected. */
    private static final Duration WHILE_CONNECTED = Duration.ofMillis(500);
    /** Half of a pod's default grace period. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CLOSE_POLL = Duration.ofMillis(20);
    static {
        // Loading ExitUtils replaces the default handler, which belongs to the application.
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        // Make Ratis throw instead of calling System.exit: only the embedding application may end the process.
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    private final RaftConfig config;
    private final TimeSource time;
    private final RaftServer server;
    private final Map<String, RaftReplica> replicas;
    private final List<GroupLifecycle> lifecycles;
    private final PromptElections elections;
    private final ElectionTimeouts timeouts;
    private final PromptChannels channels;
    private final LeaderForwarder route;
    private final PeerAddresses addresses;
    private final Map<String, HealthMonitor> health = new ConcurrentHashMap<>();
    private final Map<String, Elector> electors = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private RaftNode(RaftConfig config, TimeSource time, RaftServer server, Map<String, RaftReplica> replicas,
            List<GroupLifecycle> lifecycles, PromptElections elections, ElectionTimeouts timeouts,
            PromptChannels channels,
            LeaderForwarder route, PeerAddresses addresses) {
        this.config = config;
        this.time = time;
        this.server = server;
        this.replicas = replicas;
        this.lifecycles = List.copyOf(lifecycles);
        this.elections = elections;
        this.timeouts = timeouts;
        this.channels = channels;
        this.route = route;
        this.addresses = addresses;
    }

    /**
     * Starts the node in all configured groups. If it has a log, it resumes from there. Otherwise it bootstraps a group
     * with the other members, or joins their existing one. That continues in the background, and {@link #waitingFor}
     * shows its progress.
     *
     * @param time the monotonic clock for leases, which must outlive the node
     * @param wall the clock for the history of owners
     * @throws IOException if the port is taken, or the log or the certificates cannot be read
     */
    public static RaftNode start(RaftConfig config, TimeSource time, InstantSource wall) throws IOException {
        return start(config, CommandCodec.VERSION, time, wall);
    }

    /** Starts a node that supports formats only up to the given version, to test groups with mixed releases. */
    static RaftNode start(RaftConfig config, int reads, TimeSource time, InstantSource wall) throws IOException {
        NodeTls tls = config.tls() == null ? null : new NodeTls(config.tls(), time);
        Path folder = StorageFolder.of(config);
        RaftProperties properties = RatisSettings.properties(config);
        Parameters parameters = RatisSettings.parameters(tls);
        Map<RaftGroupId, GroupStateMachine> machines = new ConcurrentHashMap<>();
        Map<RaftGroupId, GroupStorage> storages = new HashMap<>();
        for (String name : config.groups()) {
            GroupStorage storage = new GroupStorage(name, folder);
            storages.put(RatisSettings.groupId(name), storage);
            machines.put(RatisSettings.groupId(name),
                    new GroupStateMachine(name, config.id(), reads, storage, time, wall));
        }
        Map<RaftGroupId, LeadershipSigns> signs = new HashMap<>();
        machines.forEach((id, machine) -> signs.put(id, machine.signs()));
        MembershipInterceptor membership = new MembershipInterceptor();
        GrpcServices.Customizer secured = tls == null ? GrpcServices.Customizer.getDefaultInstance() : tls.server();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> secured.customize(builder, types)
                .intercept(new SignsFromOthers(signs, time)).intercept(new ReadAhead())
                .intercept(membership).intercept(new RequestGate(config.id(), storages)));
        // Ratis starts every group that it finds in its storage directory. Build it on an unused one, so that each
        // group starts only after its checks.
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.resolve("none").toFile()));
        RaftServer server = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf(config.id()))
                .setProperties(properties).setParameters(parameters).setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachineRegistry(id -> machine(machines, id)).build();
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        RatisSettings.forGroups(properties, config);
        PromptElections elections = new PromptElections(server, machines.keySet(), time,
                config.electionMin().dividedBy(2), config.electionMax());
        PromptChannels channels = new PromptChannels(server, elections::disconnected);
        PeerAddresses addresses = new PeerAddresses(server, channels, RatisSettings.groupId(config.groups().getFirst()),
                time);
        LeaderForwarder route = new LeaderForwarder(server, channels::to, config.requestTimeout(), time);
        Map<String, RaftReplica> replicas = new LinkedHashMap<>();
        List<GroupLifecycle> lifecycles = new ArrayList<>();
        for (String name : config.groups()) {
            RaftReplica replica = new RaftReplica(name, server, machine(machines, RatisSettings.groupId(name)),
                    config.requestTimeout(), route, time);
            replicas.put(name, replica);
            lifecycles.add(new GroupLifecycle(replica, config, server, folder, parameters, addresses));
            membership.register(replica, addresses);
        }
        ElectionTimeouts timeouts = new ElectionTimeouts(server.getProperties(), replicas.values(),
                new ElectionBackoff.Timeouts(config.electionMin(), config.electionMax()));
        RaftNode node = new RaftNode(config, time, server, replicas, lifecycles, elections, timeouts, channels, route,
                addresses);
        try {
            for (GroupLifecycle lifecycle : lifecycles) {
                lifecycle.resume();
            }
            server.start();
        } catch (ExitUtils.ExitException e) {
            node.close();
            throw new IOException("can't listen on port " + config.self().port() + ": " + RaftAdmin.reason(e), e);
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
        lifecycles.forEach(GroupLifecycle::start);
        node.maintainConnections();
        return node;
    }

    /**
     * Returns this node's replica of a group.
     *
     * @throws IllegalArgumentException if the configuration has no such group
     */
    public RaftReplica replica(String group) {
        RaftReplica replica = replicas.get(group);
        if (replica == null) {
            throw new IllegalArgumentException("raft group '" + group + "': expected one of " + replicas.keySet());
        }
        return replica;
    }

    /**
     * Competes for the group's lease {@value #LEADER}, which follows the Raft leader. The epoch is at least Raft's
     * term. When another node becomes the Raft leader, the lease is handed over to it.
     *
     * @param fence raised before the listener is notified; {@link Fence#none()} if there is no target
     * @param listener notified of every gain and loss
     * @return the elector, which the node closes first when it is closed
     */
    public Elector lead(String group, Fence fence, OwnershipListener listener) {
        RaftReplica replica = replica(group);
        Elector elector = Elector.start(
                ElectorConfig.builder(LEADER, config.id()).ttl(config.leaseTtl()).build(),
                ElectorContext.of(replica.leaderLeases(), time).withFence(fence), listener);
        replica.onAnotherLeads(elector::handOver);
        electors.put(group, elector);
        return elector;
    }

    /** Like {@link #whileLeader(String, Fence, OwnedTask)}, without a fence. */
    public Elector whileLeader(String group, OwnedTask task) {
        return whileLeader(group, Fence.none(), task);
    }

    /**
     * Competes as {@link #lead} does, and runs a task on its own thread whenever this node is the leader.
     *
     * <p>The task is interrupted when the leadership ends. The next leader starts only after the task has ended or its
     * lease has expired.
     *
     * <p>If the task returns, the node stays the leader. If it throws, the leadership moves to another node if there is
     * one, and this node backs off: for 1 s at first, doubling up to a minute. A run of more than a minute resets the
     * back-off.
     *
     * @param fence raised before the task starts; {@link Fence#none()} if there is no target
     * @return the elector, which the node closes first when it is closed
     */
    public Elector whileLeader(String group, Fence fence, OwnedTask task) {
        RaftReplica replica = replica(group);
        return lead(group, fence, new LeaderTask(group, task, time, () -> replica.leave(config.electionMax())));
    }

    /**
     * Makes this node yield its leadership while it cannot work. The check runs every second, on leader and followers.
     * If none has succeeded for 5 s, the node is {@linkplain #whyNotReady not ready}, and passes the leadership on. It
     * still votes, and a leader without a successor stays.
     *
     * @param check fails by throwing, returning {@code false}, or not returning; replaces the group's previous one
     */
    public void requireHealthy(String group, Callable<?> check) {
        RaftReplica replica = replica(group);
        HealthMonitor watch = new HealthMonitor(group, check, time, THREADS, replica::leads,
                () -> replica.passOn(config.electionMax()));
        Optional.ofNullable(health.put(group, watch)).ifPresent(HealthMonitor::close);
        watch.poll();
    }

    /**
     * Lets the group start again, empty, after a majority has lost its logs. When for one TTL every member responds,
     * none leads, and those with logs are no majority, this node deletes its log too. Without this call, it waits for
     * an operator.
     *
     * <p><b>The map is lost, and epochs start again.</b> So use it only for a group without a map, whose holders raise
     * a {@link Fence}, and whose leases are no longer than {@link RaftConfig#leaseTtl}.
     *
     * @param discarded runs each time, before this node enters the new group; must not block
     */
    public void discardLogOnQuorumLoss(String group, Runnable discarded) {
        lifecycle(group).discardLogOnQuorumLoss(discarded);
    }

    /**
     * Returns why this node is not ready, for a readiness probe. The result is empty if the node votes, knows the
     * leader, can write its log in time and passes its health check.
     */
    public Optional<String> whyNotReady(String group) {
        String disk = replica(group).machine().disk().problem();
        if (!disk.isEmpty()) {
            return Optional.of(disk);
        }
        RaftStatus status = replica(group).status();
        if (status.leader() == null) {
            String waiting = waitingFor(group);
            return Optional.of(waiting.isEmpty() ? "no Raft leader is known" : waiting);
        }
        if (status.members().stream().noneMatch(peer -> peer.votes() && peer.id().equals(config.id()))) {
            return Optional.of("this Raft member is catching up, and does not vote yet");
        }
        return Optional.ofNullable(health.get(group)).flatMap(HealthMonitor::failure);
    }

    /**
     * Returns whether this process holds the group's leader lease now, through {@link #lead} or {@link #whileLeader}.
     */
    public boolean isLeader(String group) {
        Elector elector = electors.get(group);
        return elector != null && elector.isOwner();
    }

    /**
     * Transfers the leadership.
     *
     * @param to the new leader's id; null for the member with the longest log
     * @return completes once the other node is the Raft leader; this node's leases are then handed over. Fails with
     *         {@link RaftException} if nobody takes over in time, or this node is not the leader
     */
    public CompletionStage<Void> stepDown(String group, @Nullable String to) {
        return replica(group).transfer(to);
    }

    /** Returns all groups, as this node sees them. */
    public List<RaftStatus> status() {
        return replicas.values().stream().map(RaftReplica::status).toList();
    }

    /** Returns what keeps this node from taking part in a group, such as a disk that fails; otherwise empty. */
    public String waitingFor(String group) {
        return lifecycle(group).waiting();
    }

    private GroupLifecycle lifecycle(String group) {
        RaftReplica replica = replica(group);
        return lifecycles.stream().filter(lifecycle -> lifecycle.manages(replica)).findFirst().orElseThrow();
    }

    /** Returns the configuration it was started with. */
    public RaftConfig config() {
        return config;
    }

    /**
     * Waits up to 15 s for a membership change that needs this node, hands over its leaderships if a successor responds
     * in time, and stops the node. Idempotent.
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        health.values().forEach(HealthMonitor::close);
        // If one of two voters left, and lost its log, the group could never finish adding the third.
        if (!awaitNone(RaftReplica::isNeededForChange)) {
            LOG.warn("event=raft-stops-during-membership-change node={} next=\"start it again with its log\"",
                    config.id());
        }
        closed = true;
        elections.close();
        lifecycles.forEach(GroupLifecycle::close);
        handOver();
        replicas.values().forEach(RaftReplica::close);
        route.close();
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn("event=raft-close-failed node={}", config.id(), e);
        }
        if (!awaitNone(replica -> replica.machine().disk().isClosing())) {
            LOG.warn("event=raft-close-failed node={} reason=\"the log is still being closed\"", config.id());
        }
        replicas.values().forEach(replica -> replica.machine().disk().unlock());
    }

    /** Returns the Ratis server. To the peers, closing it directly looks like a crash. */
    RaftServer server() {
        return server;
    }

    /**
     * Polls until no replica is busy, and returns false on a timeout or interrupt. Ratis uses the system clock, and has
     * no events for these states.
     */
    private boolean awaitNone(Predicate<RaftReplica> busy) {
        long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        while (replicas.values().stream().anyMatch(busy)) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(CLOSE_POLL.toNanos());
        }
        return true;
    }

    private void handOver() {
        List<CompletableFuture<Void>> transfers = replicas.values().stream().filter(RaftReplica::leads)
                .map(replica -> replica.leave(config.electionMax()).toCompletableFuture()).toList();
        for (CompletableFuture<Void> transfer : transfers) {
            try {
                transfer.join();
            } catch (CompletionException | CancellationException e) {
                LOG.info("event=raft-not-handed-over node={} reason=\"{}\"", config.id(), e.getMessage());
            }
        }
        electors.values().forEach(Elector::close);
    }

    private static GroupStateMachine machine(Map<RaftGroupId, GroupStateMachine> machines, RaftGroupId id) {
        GroupStateMachine machine = machines.get(id);
        if (machine == null) {
            throw new IllegalStateException("raft group " + id.getUuid()
                    + " has a log on this node but is not configured; add it to the configured groups");
        }
        return machine;
    }

    /**
     * Periodically adjusts the election timeouts and reconnects to peers, since an election can start at any time. Runs
     * less often while all peers are connected. See {@link PromptChannels}.
     */
    private void maintainConnections() {
        if (closed) {
            return;
        }
        boolean open = true;
        try {
            timeouts.adjust(time.nanos());
            open = connect();
        } catch (RuntimeException e) {
            LOG.warn("event=raft-maintenance-failed node={}", config.id(), e);
        }
        time.after(open ? WHILE_CONNECTED : config.electionMin().dividedBy(2),
                () -> THREADS.execute(this::maintainConnections));
    }

    /** Connects to all disconnected peers. Returns whether all were already connected. */
    boolean connect() {
        List<RaftPeer> others = replicas.values().stream().flatMap(replica -> replica.others().stream()).distinct()
                .toList();
        addresses.retry(others);
        return channels.open(others.stream().map(RaftPeer::getId).toList());
    }
}
