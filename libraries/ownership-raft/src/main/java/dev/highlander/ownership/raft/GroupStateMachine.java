package dev.highlander.ownership.raft;

import dev.highlander.ownership.LeaseListeners;
import dev.highlander.ownership.raft.election.ElectionLog;
import dev.highlander.ownership.raft.election.LeadershipSigns;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.state.GroupClock;
import dev.highlander.ownership.raft.state.GroupState;
import dev.highlander.ownership.raft.state.NewerVersionException;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.raft.state.ReplyCodec;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import dev.highlander.ownership.raft.state.Stamp;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine of one group. On the leader it timestamps commands. On every replica it applies log entries,
 * writes and restores snapshots, and notifies local candidates when a lease becomes free.
 */
final class GroupStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);

    private final String group;
    private final GroupStorage disk;
    private final TimeSource time;
    private final InstantSource wall;
    private final LeaseListeners listeners = new LeaseListeners();
    private final GroupClock clock;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final List<Consumer<String>> leaderListeners = new CopyOnWriteArrayList<>();
    private final List<LongConsumer> commitListeners = new CopyOnWriteArrayList<>();
    private final LeadershipSigns signs;
    private final LogGrowth growth = new LogGrowth();
    private final String self;
    private final int reads;
    private final AtomicLong leaderChanges = new AtomicLong();
    private final AtomicLong electionsWon = new AtomicLong();
    private final AtomicLong resets = new AtomicLong();
    private volatile @Nullable String lastLeader;
    private volatile boolean rejectsCommands;
    private volatile String versionError = "";
    private volatile MembershipProgress membership = new MembershipProgress();
    // Replaced whenever the log is opened, because it caches the latest snapshot, which may no longer exist.
    private volatile SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    // Guarded by lock.
    private GroupState state = new GroupState();

    /**
     * Creates an empty state machine.
     *
     * @param self the node's id
     * @param reads the highest format version of commands and snapshots that the node supports
     */
    GroupStateMachine(String group, String self, int reads, GroupStorage disk, TimeSource time, InstantSource wall) {
        this.group = group;
        this.reads = reads;
        this.disk = disk;
        this.self = self;
        this.signs = new LeadershipSigns(self);
        this.time = time;
        this.wall = wall;
        this.clock = new GroupClock(time.nanos());
    }

    /** Applies a function to the local state and the group's time, under the read lock. */
    <T> T readState(BiFunction<GroupState, Long, T> reader) {
        lock.readLock().lock();
        try {
            return reader.apply(state, clock.now(time.nanos()));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** The local candidates that wait for a lease to become free. */
    LeaseListeners listeners() {
        return listeners;
    }

    MembershipProgress membership() {
        return membership;
    }

    GroupStorage disk() {
        return disk;
    }

    /** See {@link DiskLatency#rejectsCommands}. */
    void rejectCommands(boolean reject) {
        rejectsCommands = reject;
    }

    /** How often the state was emptied to be rebuilt from the log. */
    long resets() {
        return resets.get();
    }

    long leaderChanges() {
        return leaderChanges.get();
    }

    /** The highest format version that this node supports. */
    int reads() {
        return reads;
    }

    /** The error message if this node has encountered an unsupported format version; otherwise empty. */
    String versionError() {
        return versionError;
    }

    long electionsWon() {
        return electionsWon.get();
    }

    /** The election events that this node has observed. */
    LeadershipSigns signs() {
        return signs;
    }

    /**
     * Reports the commit latency of each proposal, in nanoseconds, while this node is the leader. The listener runs on
     * a Ratis thread and must not block.
     */
    void onCommitted(LongConsumer listener) {
        commitListeners.add(listener);
    }

    void onLeader(Consumer<String> listener) {
        leaderListeners.add(listener);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId id, RaftStorage raftStorage) throws IOException {
        super.initialize(server, id, raftStorage);
        disk.starting(server.getDivision(id));
        storage = new SimpleStateMachineStorage();
        storage.init(raftStorage);
        reinitialize();
    }

    /** Empties the state before the log is opened again. Ratis notes the applied index before {@link #initialize}, and serves reads up to it. */
    void reset() {
        resets.incrementAndGet();
        membership = new MembershipProgress();
        lock.writeLock().lock();
        try {
            state = new GroupState();
            // The next log may be a new group's. A clock that is ahead of that group's would end its leases early.
            clock.restored(0, time.nanos());
            setLastAppliedTermIndex(TermIndex.INITIAL_VALUE);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Called before the leader's snapshot is installed. No entry is applied until {@link #reinitialize}. */
    @Override
    public void pause() {
        disk.installingSnapshot();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        restore();
        if (getLifeCycleState() != LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
        // The snapshot may include releases of which no candidate was notified.
        listeners.wakeAll();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        disk.fail("log", cause);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        membership.applied(members);
        disk.verifyMembership(
                LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(members).build());
    }

    @Override
    public CompletableFuture<Void> truncate(long from) {
        disk.truncating(from);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> flush(long upTo) {
        disk.flushing(upTo);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Validates and timestamps a command. Ratis calls this only on the leader, once it has applied all entries of
     * earlier terms.
     */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        byte[] command = request.getMessage().getContent().toByteArray();
        TransactionContext.Builder builder = TransactionContext.newBuilder().setStateMachine(this)
                .setClientRequest(request);
        if (rejectsCommands) {
            return builder.build().setException(new IOException("the disk of leader " + self + " is hung or too slow"));
        }
        try {
            CommandCodec.decodeAll(command, reads);
            requireAdopted(CommandCodec.version(command));
        } catch (IllegalArgumentException e) {
            // Keep commands that a follower could not apply out of the log.
            return builder.build().setException(e);
        }
        byte[] logged = CommandCodec.logged(clock.now(time.nanos()), wall.millis(), command);
        // Ratis passes the context to applyTransaction, on this node only.
        return builder.setLogData(ByteString.copyFrom(logged)).setStateMachineContext(time.nanos()).build();
    }

    /** Called for an entry that was replicated from another leader or replayed from the log. */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        return super.startTransaction(entry, role).setStateMachineContext(new Received(time.nanos()));
    }

    /** When this node received an entry, by its monotonic clock. */
    private record Received(long nanos) {}

    private void requireAdopted(int version) {
        String why = readState((state, ignored) -> version <= state.version()
                ? ""
                : "the group uses version " + state.version() + " until all members support a newer one: "
                        + state.announced());
        if (!why.isEmpty()) {
            throw new IllegalArgumentException("command of version " + version + ": " + why);
        }
    }

    /**
     * Decodes an entry. Skipping an unreadable one would make the replicas diverge, so this throws, and Ratis closes
     * the replica.
     */
    private CommandCodec.Entry decode(LogEntryProto entry) {
        try {
            return CommandCodec.entry(entry.getStateMachineLogEntry().getLogData().toByteArray(), reads);
        } catch (NewerVersionException e) {
            throw recordUnsupported(e);
        }
    }

    private NewerVersionException recordUnsupported(NewerVersionException newer) {
        versionError = String.valueOf(newer.getMessage());
        LOG.error("group={} event=raft-version-refused node={} reason=\"{}\"", group, self, newer.getMessage());
        return newer;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        CommandCodec.Entry logged = decode(entry);
        Stamp stamp = new Stamp(entry.getTerm(), entry.getIndex(), logged.nanos(), logged.wallMillis());
        List<GroupState.Outcome> outcomes = new ArrayList<>(logged.commands().size());
        lock.writeLock().lock();
        try {
            for (Command command : logged.commands()) {
                outcomes.add(state.apply(command, stamp));
            }
            // Only the leader that appended the entry has the client request.
            clock.carriedOut(stamp, transaction.getClientRequest() != null,
                    transaction.getStateMachineContext() instanceof Received(long nanos) ? nanos : time.nanos());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        } finally {
            lock.writeLock().unlock();
        }
        if (transaction.getStateMachineContext() instanceof Long proposed) {
            long took = time.nanos() - proposed;
            commitListeners.forEach(listener -> listener.accept(took));
        }
        outcomes.forEach(outcome -> outcome.freed().forEach(listeners::wake));
        List<Reply> replies = ShortReplies.shorten(logged.commands(),
                outcomes.stream().map(GroupState.Outcome::reply).toList());
        if (replies.size() == 1
                && logged.commands().getFirst() instanceof Command.Adopt(int version, Set<String> members)
                && replies.getFirst() instanceof Reply.Wrote(boolean done, var ignored) && done) {
            LOG.info("group={} event=raft-version version={} members={}", group, version, members);
        }
        if (growth.add(entry.getSerializedSize())) {
            trimLog();
        }
        return CompletableFuture
                .completedFuture(Message.valueOf(ByteString.copyFrom(ReplyCodec.encodeAll(replies))));
    }

    /**
     * Serves a linearizable read. Ratis calls this once the read index has been applied, so an empty response is enough
     * to tell the caller that the local state is current. Only a backup request returns data.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        if (!request.getContent().equals(BackupFile.REQUEST.getContent())) {
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        return CompletableFuture.completedFuture(readState((current, ignored) -> Message
                .valueOf(ByteString.copyFrom(BackupFile.capture(getLastAppliedTermIndex(), current)))));
    }

    /**
     * Takes a snapshot, and compacts the log up to the previous one, so that a slightly lagging follower can still
     * catch up from the log.
     */
    private void trimLog() {
        SingleFileSnapshotInfo previous = storage.getLatestSnapshot();
        try {
            takeSnapshot();
            storage.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
                @Override
                public int getNumSnapshotsRetained() {
                    return RatisSettings.SNAPSHOTS;
                }
            });
        } catch (IOException e) {
            disk.fail("snapshot", e);
            return;
        }
        RaftServer.Division division = division();
        if (previous != null && division != null) {
            // Ratis logs a failure, and the next purge covers these entries too.
            var ignored = division.getRaftLog().purge(previous.getIndex());
        }
    }

    @Override
    public long takeSnapshot() throws IOException {
        byte[] bytes;
        TermIndex last;
        lock.readLock().lock();
        try {
            last = getLastAppliedTermIndex();
            bytes = SnapshotCodec.encode(state);
        } finally {
            lock.readLock().unlock();
        }
        // After a failure, the log may have the only copy of the membership.
        if (last.getIndex() < 0 || !disk.failure().isEmpty()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        growth.restart(bytes.length);
        storage.updateLatestSnapshot(disk.writeSnapshot(last, bytes));
        LOG.debug("group={} event=raft-snapshot index={} bytes={}", group, last.getIndex(), bytes.length);
        return last.getIndex();
    }

    private void restore() throws IOException {
        SingleFileSnapshotInfo latest = storage.loadLatestSnapshot();
        if (latest == null) {
            return;
        }
        Path file = latest.getFile().getPath();
        GroupState kept;
        try {
            kept = SnapshotCodec.decode(Files.readAllBytes(file), reads);
        } catch (NewerVersionException e) {
            throw new IOException(file + ": " + e.getMessage(), recordUnsupported(e));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        lock.writeLock().lock();
        try {
            state = kept;
            clock.restored(kept.nanos(), time.nanos());
            setLastAppliedTermIndex(latest.getTermIndex());
        } finally {
            lock.writeLock().unlock();
        }
        LOG.info("group={} event=raft-snapshot-restored index={}", group, latest.getIndex());
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        String next = leader.toString();
        long now = time.nanos();
        RaftServer.Division division = division();
        long term = division == null ? 0 : division.getInfo().getCurrentTerm();
        LeadershipSigns.Change change = signs.elected(next, term, now);
        if (!next.equals(lastLeader)) {
            leaderChanges.incrementAndGet();
        }
        if (change != null && next.equals(self)) {
            electionsWon.incrementAndGet();
        }
        lastLeader = next;
        if (change != null) {
            // Probe the previous leader on another thread: the probe blocks, and Ratis holds a lock here.
            String address = change.before() == null || division == null ? null : address(division, change.before());
            Thread.ofVirtual().name("raft-why-" + group)
                    .start(() -> ElectionLog.tell(LOG, group, next, term, change, address));
        }
        leaderListeners.forEach(listener -> listener.accept(next));
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        signs.stoppedLeading();
    }

    private RaftServer.@Nullable Division division() {
        RaftServer server = getServer().getNow(null);
        try {
            return server == null ? null : server.getDivision(getGroupId());
        } catch (IOException e) {
            // The group has not been added yet, or has been removed.
            return null;
        }
    }

    private static @Nullable String address(RaftServer.Division division, String member) {
        RaftPeer peer = division.getRaftConf().getPeer(RaftPeerId.valueOf(member));
        return peer == null ? null : peer.getAddress();
    }

    @Override
    public void notifyLeaderReady() {
        LOG.info("group={} event=raft-leading term={}", group, getLastAppliedTermIndex().getTerm());
        // Notify the candidates on the new leader, whose requests need no forwarding.
        listeners.wakeAll();
    }
}
