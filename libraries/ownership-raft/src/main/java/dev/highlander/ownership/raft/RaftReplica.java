package dev.highlander.ownership.raft;

import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseListeners;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.raft.election.ElectionLog;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.state.GroupState;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.raft.state.ReplyCodec;
import dev.highlander.ownership.raft.state.Succession;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** One node's replica of one Raft group. Thread-safe; never blocks. */
public final class RaftReplica {
    /** When a successor is chosen, the times since the members' last responses are compared at this granularity. */
    private static final long HEARTBEATS_MILLIS = 500;
    /** The states in which Ratis is still opening the log and cannot report on it. */
    private static final Set<LifeCycle.State> OPENING_STATES = EnumSet.of(LifeCycle.State.NEW,
            LifeCycle.State.STARTING);
    private static final long SHORTEST_TRANSFER_MILLIS = 1_000;
    /** How Ratis refuses a transfer during a membership change; it has no exception type or query for that. */
    private static final String RECONFIGURING = "reconfiguration in progress";
    private static final Executor AFTER_REFUSAL = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS,
            LeaderForwarder.RETRIES);

    private final String name;
    private final RaftGroupId id;
    private final RaftServer server;
    private final GroupStateMachine machine;
    private final Duration timeout;
    private final LeaderForwarder route;
    private final WriteBatcher batcher;
    private final ClientId self = ShortReplies.clientId();

    private volatile boolean closed;

    /**
     * Creates the replica.
     *
     * @param timeout the timeout of each request
     * @param route forwards commands to the leader
     */
    RaftReplica(String name, RaftServer server, GroupStateMachine machine, Duration timeout, LeaderForwarder route,
            TimeSource time) {
        this.name = name;
        this.id = RatisSettings.groupId(name);
        this.server = server;
        this.machine = machine;
        this.timeout = timeout;
        this.route = route;
        this.batcher = new WriteBatcher(this::append, time);
    }

    /** Returns the group's name. */
    public String group() {
        return name;
    }

    /** Returns the group's leases. */
    public RaftLeaseStore leases() {
        return new RaftLeaseStore(this);
    }

    /** Returns the group's leases, granted only while this node is the Raft leader. {@link RaftNode#lead} uses them. */
    public LeaseStore leaderLeases() {
        return new LeaderLeaseStore(this);
    }

    /** Returns the group's map. */
    public ReplicatedMap map() {
        return new ReplicatedMap(this);
    }

    /** Returns whether this node believes that it is the leader. Another may already lead in a higher term. */
    public boolean leads() {
        DivisionInfo info = info();
        return info != null && info.isLeader() && info.isLeaderReady();
    }

    /** Returns this node's current term; 0 until it has joined the group. */
    public long term() {
        DivisionInfo info = info();
        return info == null ? 0 : info.getCurrentTerm();
    }

    /** Returns the id of the leader, or null if this node knows of none. */
    public @Nullable String leader() {
        DivisionInfo info = info();
        RaftPeerId leader = info == null ? null : info.getLeaderId();
        return leader == null ? null : leader.toString();
    }

    /** Returns this node's role. Much cheaper than {@link #status}. */
    public RaftStatus.Role role() {
        DivisionInfo info = info();
        return info == null || OPENING_STATES.contains(info.getLifeCycleState())
                ? RaftStatus.Role.STARTING
                : GroupInfo.role(info.getCurrentRole());
    }

    /** Returns the group as this node sees it. */
    public RaftStatus status() {
        RaftServer.Division division = division();
        String node = server.getId().toString();
        if (division != null && role() != RaftStatus.Role.STARTING) {
            try {
                boolean pending = machine.membership().isVotePending(division);
                RaftStatus status = GroupInfo.of(division).status(name, node).in(division.getInfo().getCurrentTerm());
                // Checked before and after, since the log moves on meanwhile.
                return pending || machine.membership().isVotePending(division) ? status.withoutOwnVote() : status;
            } catch (IllegalStateException e) {
                // Ratis rejects queries of a log that it has closed meanwhile.
                if (division.getInfo().isAlive()) {
                    throw e;
                }
            }
        }
        return new RaftStatus(name, node, RaftStatus.Role.STARTING, 0, null, -1, -1, List.of());
    }

    /**
     * Returns whether this member is out of service because its log, vote or snapshot cannot be written.
     * {@link RaftNode#waitingFor} has the cause.
     */
    public boolean logFailed() {
        return !machine.disk().failure().isEmpty();
    }

    /**
     * Returns whether its log has {@linkplain #logFailed failed}, or its disk is too slow to keep a lease.
     * {@link RaftNode#waitingFor} has the cause.
     */
    public boolean hasDiskProblem() {
        return !machine.disk().problem().isEmpty();
    }

    GroupStateMachine machine() {
        return machine;
    }

    /** Returns whether the replica is running in Ratis. */
    boolean isOpen() {
        return division() != null;
    }

    /**
     * Returns whether this node started with a log that predates its admission, and has since received that entry.
     * Ratis lets it neither vote nor respond until the leader declares it caught up, which a leader never does for an
     * admitted listener ({@code LeaderStateImpl.checkStaging}, 3.3.0).
     */
    boolean isAdmittedButStillStarting() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                && division.getRaftConf().getPeer(server.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
    }

    boolean isNeededForChange() {
        RaftServer.Division division = division();
        return division != null && server.getLifeCycleState().isRunning() && role() != RaftStatus.Role.STARTING
                && machine.membership().isNeededForChange(division);
    }

    /** Returns the other voters and listeners in this node's configuration. */
    List<RaftPeer> others() {
        RaftServer.Division division = division();
        if (division == null) {
            return List.of();
        }
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> division.getRaftConf().getAllPeers(role).stream())
                .filter(peer -> !peer.getId().equals(server.getId())).toList();
    }

    /** Returns the group's recent ownership changes that this node has applied, oldest first. */
    public List<Succession> history() {
        return machine.readState((state, ignored) -> state.history());
    }

    /** Returns this node's copy of a lease, which may be stale. */
    public Lease lease(LeaseName lease) {
        return machine.readState((state, now) -> state.lease(lease, now));
    }

    /**
     * Proposes a command through the leader.
     *
     * @return its reply, once it is committed and applied. Fails with {@link RaftException} if there is no leader or on
     *     a timeout; the command may then still be applied
     */
    public CompletionStage<Reply> propose(Command command) {
        boolean batches = version() >= CommandCodec.BATCHES;
        if (batches && command instanceof Command.Put put) {
            return batcher.write(put, put.key().length() + put.value().length());
        }
        if (batches && command instanceof Command.Remove remove) {
            return batcher.write(remove, remove.key().length());
        }
        // Lease requests bypass the batcher, so they never wait behind map writes.
        return append(List.of(command)).thenApply(List::getFirst);
    }

    private CompletionStage<List<Reply>> append(List<Command> commands) {
        Message message = Message.valueOf(ByteString.copyFrom(CommandCodec.encodeAll(commands, version())));
        return ask(message, RaftClientRequest.writeRequestType())
                .thenApply(
                        reply -> ReplyCodec.decodeAll(reply.getMessage().getContent().toByteArray(), commands.size()))
                .thenApply(replies -> ShortReplies.restore(commands, replies));
    }

    /**
     * Performs a linearizable read: applies the function once the local state includes everything committed before this
     * call.
     *
     * @return the function's result; fails with {@link RaftException} if there is no leader or on a timeout
     */
    <T> CompletionStage<T> read(Function<GroupState, T> reader) {
        long resets = machine.resets();
        return ask(Message.EMPTY, RaftClientRequest.readRequestType())
                .thenApply(_ -> machine.readState((state, _) -> {
                    if (machine.resets() != resets) {
                        throw failure("the log was reopened during the read");
                    }
                    return reader.apply(state);
                }));
    }

    /**
     * Transfers the Raft leadership.
     *
     * @param to the new leader's id; null to choose the responsive voter with the longest log
     * @return completes once another node is the leader; fails with {@link RaftException} if no node takes over in
     *     time, or this node is not the leader
     */
    public CompletionStage<Void> transfer(@Nullable String to) {
        Duration longest = timeout.toMillis() < SHORTEST_TRANSFER_MILLIS
                ? Duration.ofMillis(SHORTEST_TRANSFER_MILLIS)
                : timeout;
        return to == null
                ? transfer(successor(), longest).exceptionally(this::unlessAnotherLeads)
                : transfer(RaftPeerId.valueOf(to), longest);
    }

    /**
     * Ignores the failure if the chosen successor lost the election to a third node, since the caller named no target.
     */
    private @Nullable Void unlessAnotherLeads(Throwable failed) {
        String leader = leader();
        if (leader == null || leader.equals(server.getId().toString())) {
            throw failure(failed);
        }
        return null;
    }

    /**
     * Transfers the leadership to a responsive voter, if there is one. The transfer times out after the given election
     * timeout, but no sooner than after 1 s.
     *
     * <p>A membership change in flight is finished first. It also needs a majority of the old voters, and if there are
     * only two, the group could not elect a leader without this node.
     */
    CompletionStage<Void> leave(Duration election) {
        return leave(election, System.nanoTime() + timeout.toNanos());
    }

    private CompletionStage<Void> leave(Duration election, long deadline) {
        return transferToSuccessor(election).exceptionallyCompose(failed -> {
            boolean changing = String.valueOf(failed.getMessage()).contains(RECONFIGURING);
            return changing && System.nanoTime() - deadline < 0
                    ? CompletableFuture.supplyAsync(() -> leave(election, deadline), AFTER_REFUSAL)
                            .thenCompose(Function.identity())
                    : CompletableFuture.failedFuture(failure(failed));
        });
    }

    private CompletionStage<Void> transferToSuccessor(Duration election) {
        RaftPeerId next = successor();
        long millis = Math.max(election.toMillis(), SHORTEST_TRANSFER_MILLIS);
        boolean heard = next != null && status().members().stream()
                .anyMatch(peer -> peer.id().equals(next.toString()) && peer.silentMillis() <= millis);
        return heard
                ? transfer(next, Duration.ofMillis(millis))
                : CompletableFuture.failedFuture(failure("no member is available to take over"));
    }

    /**
     * Transfers the leadership to the next responsive voter in id order, so that two unhealthy nodes cannot pass it
     * back and forth while a third is healthy.
     */
    CompletionStage<Void> passOn(Duration election) {
        String own = server.getId().toString();
        long millis = Math.max(election.toMillis(), SHORTEST_TRANSFER_MILLIS);
        return status().members().stream()
                .filter(peer -> peer.votes() && !peer.id().equals(own) && peer.match() >= 0
                        && peer.silentMillis() <= millis)
                .map(RaftStatus.Peer::id)
                .min(Comparator.comparing((String id) -> id.compareTo(own) < 0).thenComparing(id -> id))
                .map(this::transfer)
                .orElseGet(() -> CompletableFuture.failedFuture(failure("no member is available to take over")));
    }

    /** Ends this node's term as leader without a successor. It may be elected again. */
    CompletionStage<Void> endTerm() {
        return transfer(null, timeout);
    }

    private CompletionStage<Void> transfer(@Nullable RaftPeerId next, Duration longest) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(self, server.getId(), id,
                CallId.getAndIncrement(), next, longest.toMillis());
        try {
            return bounded(server.transferLeadershipAsync(request), longest).thenApply(ignored -> null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(failure(e));
        }
    }

    /**
     * Takes a snapshot on this node, and compacts its log.
     *
     * @return the snapshot's log index; fails with {@link RaftException}
     */
    public CompletionStage<Long> snapshot() {
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(self, server.getId(), id,
                CallId.getAndIncrement(), timeout.toMillis(), 1);
        return bounded(server.snapshotManagementAsync(request)).thenApply(RaftClientReply::getLogIndex);
    }

    /** Returns the number of leader changes that this node has observed. */
    public long leaderChanges() {
        return machine.leaderChanges();
    }

    /**
     * Returns the group's command format version, as applied on this node. It increases only after all members have
     * announced support for the new version.
     */
    public int version() {
        return machine.readState((state, ignored) -> state.version());
    }

    /** Returns the highest format version that each member has announced, by member id, as applied on this node. */
    public Map<String, Integer> versions() {
        return machine.readState((state, ignored) -> state.announced());
    }

    /** Returns the highest format version that this node supports. */
    int reads() {
        return machine.reads();
    }

    /** Returns the highest format version that all members are known to support. */
    int readByAll() {
        return machine.readState((state, ignored) -> state.readBy(membersAndSelf()));
    }

    boolean usesMap() {
        return machine.readState((state, ignored) -> state.usesMap());
    }

    /** Returns the ids of all members, including both the old and the new ones during a membership change. */
    Set<String> membersAndSelf() {
        Set<String> members = new HashSet<>();
        others().forEach(peer -> members.add(peer.getId().toString()));
        members.add(server.getId().toString());
        return members;
    }

    /** Returns the error message if this node has encountered an unsupported format version; otherwise empty. */
    String versionError() {
        return machine.versionError();
    }

    /** Returns the number of elections that this node has won. */
    public long electionsWon() {
        return machine.electionsWon();
    }

    /** Returns the number of elections that this node has started since it joined. */
    public long electionsBegun() {
        RaftServer.Division division = division();
        return division == null ? 0 : ElectionLog.begun(division.getMemberId());
    }

    /**
     * Reports the time from each proposal to its commit, while this node is the leader.
     *
     * @param listener runs on a thread of Ratis, and must not block
     */
    public void onCommitted(Consumer<Duration> listener) {
        machine.onCommitted(nanos -> listener.accept(Duration.ofNanos(nanos)));
    }

    /**
     * Runs an action whenever this node learns that another one is the leader. It runs on a thread of Ratis, and must
     * not block.
     */
    public void onAnotherLeads(Runnable action) {
        String own = server.getId().toString();
        machine.onLeader(leader -> {
            if (!leader.equals(own)) {
                action.run();
            }
        });
    }

    /** Returns the number of vote and pre-vote requests that this node has received. */
    long voteRequests() {
        return machine.signs().voteRequests();
    }

    LeaseListeners listeners() {
        return machine.listeners();
    }

    void close() {
        closed = true;
    }

    private @Nullable RaftPeerId successor() {
        return status().members().stream()
                .filter(peer -> peer.votes() && !peer.id().equals(server.getId().toString())
                        && peer.silentMillis() >= 0)
                // Responsiveness comes first: an unreachable voter cannot take over, however long its log is.
                .min(Comparator.comparingLong((RaftStatus.Peer peer) -> peer.silentMillis() / HEARTBEATS_MILLIS)
                        .thenComparing(Comparator.comparingLong(RaftStatus.Peer::match).reversed()))
                .map(peer -> RaftPeerId.valueOf(peer.id())).orElse(null);
    }

    private CompletableFuture<RaftClientReply> ask(Message message, RaftClientRequest.Type type) {
        String unavailable = closed ? "closed" : machine.disk().unavailable();
        if (!unavailable.isEmpty()) {
            return CompletableFuture.failedFuture(failure(unavailable));
        }
        RaftClientRequest request = RaftClientRequest.newBuilder().setClientId(self).setServerId(server.getId())
                .setGroupId(id).setCallId(CallId.getAndIncrement()).setMessage(message).setType(type).build();
        return bounded(route.ask(request).thenApply(reply -> {
            NotLeaderException elsewhere = reply.getNotLeaderException();
            if (elsewhere != null && elsewhere.getSuggestedLeader() == null) {
                throw failure(leaderless());
            }
            return reply;
        }));
    }

    /**
     * The "no leader" message. It lists the voters, because a node uses the members in its log even if it was restarted
     * with a different list.
     */
    private String leaderless() {
        RaftServer.Division division = division();
        return division == null
                ? "no leader"
                : "no leader; an election needs a majority of these voters: " + division.getRaftConf()
                        .getAllPeers(RaftPeerRole.FOLLOWER).stream().map(peer -> peer.getId().toString()).sorted()
                        .collect(Collectors.joining(", "));
    }

    private CompletableFuture<RaftClientReply> bounded(CompletableFuture<RaftClientReply> asked) {
        return bounded(asked, timeout);
    }

    private CompletableFuture<RaftClientReply> bounded(CompletableFuture<RaftClientReply> asked, Duration longest) {
        return asked.orTimeout(longest.toMillis(), TimeUnit.MILLISECONDS).handle((reply, failed) -> {
            if (failed != null) {
                throw failed instanceof TimeoutException
                        ? failure("no answer within " + longest.toMillis() + " ms")
                        : failure(failed);
            }
            if (!reply.isSuccess()) {
                throw failure(
                        reply.getException() == null ? "refused" : String.valueOf(reply.getException().getMessage()));
            }
            return reply;
        });
    }

    private RaftException failure(Throwable failed) {
        Throwable cause = failed instanceof CompletionException && failed.getCause() != null
                ? failed.getCause()
                : failed;
        return cause instanceof RaftException already
                ? already
                : new RaftException("raft group " + name + ": " + cause.getMessage(), cause);
    }

    private RaftException failure(String reason) {
        return new RaftException("raft group " + name + ": " + reason);
    }

    /** Returns null unless this member is in service: a closed division still names its last leader and role. */
    RaftServer.@Nullable Division division() {
        try {
            RaftServer.Division division = server.getDivision(id);
            return division.getInfo().isAlive() && machine.disk().unavailable().isEmpty() ? division : null;
        } catch (IOException e) {
            // The group has not been added yet, or has been removed.
            return null;
        }
    }

    private @Nullable DivisionInfo info() {
        RaftServer.Division division = division();
        return division == null ? null : division.getInfo();
    }
}
