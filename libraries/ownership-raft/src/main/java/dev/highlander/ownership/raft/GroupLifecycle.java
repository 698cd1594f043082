package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.raft.internal.ElectionBackoff;
import dev.highlander.ownership.raft.internal.storage.UnusableLogException;
import dev.highlander.ownership.raft.membership.Admission;
import dev.highlander.ownership.raft.membership.GroupReport;
import dev.highlander.ownership.raft.membership.Origin;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.CommandCodec;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages this node's membership in one group: it bootstraps, joins or rejoins the group, reopens a failed log, and
 * runs the {@link MembershipManager} while the node is the leader.
 *
 * <p>{@link Admission} makes the decisions. This class queries the peers and acts, on its own thread, which uses the
 * system clock as Ratis does.
 */
final class GroupLifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLifecycle.class);
    private static final long INITIAL_POLL_MILLIS = 50;
    private static final long POLL_MILLIS = 1_000;
    private static final long JOIN_POLL_MILLIS = 250;
    /**
     * How long the first node delays the bootstrap, so that its peers also see that no member has a log. A peer that
     * misses this must be removed from the group before it can join.
     */
    private static final Duration BOOTSTRAP_DELAY = Duration.ofMillis(3 * JOIN_POLL_MILLIS);
    /** The minimum timeout of a membership change, which takes several round trips and is not urgent. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);
    /** After this long without a leader, a node asks its peers whether they have one. */
    private static final Duration LEADERLESS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final String group;
    private final RaftGroupId id;
    private final RaftConfig config;
    private final RaftServer server;
    private final RaftReplica replica;
    private final GroupStorage storage;
    private final Path folder;
    private final Parameters parameters;
    private final PeerAddresses addresses;
    private final MembershipManager manager;
    private final Duration timeout;
    private final DiskMonitor diskMonitor;
    /** Null unless the log may be discarded after a {@link QuorumLoss}. */
    private volatile @Nullable Runnable onDiscard;
    private volatile @Nullable Thread thread;
    private volatile boolean closed;
    private volatile String waiting = "";
    // Confined to the maintenance thread.
    private final QuorumLoss quorumLoss;
    private long started = System.nanoTime();
    private @Nullable Origin origin;
    private final Set<String> peersWithoutLog = new HashSet<>();
    private @Nullable Long mayBootstrapSince;
    private boolean sawLeader;
    private boolean removed;
    /** Whether the request to be added has yet to succeed. */
    private boolean joining;
    private long leaderlessSince = System.nanoTime();
    private long lastLogged;

    GroupLifecycle(RaftReplica replica, RaftConfig config, RaftServer server, Path folder, Parameters parameters,
            PeerAddresses addresses) {
        this.group = replica.group();
        this.id = RatisSettings.groupId(group);
        this.config = config;
        this.server = server;
        this.replica = replica;
        this.storage = replica.machine().disk();
        this.folder = folder;
        this.parameters = parameters;
        this.addresses = addresses;
        this.timeout = config.requestTimeout().compareTo(MIN_TIMEOUT) < 0
                ? MIN_TIMEOUT
                : config.requestTimeout();
        this.manager = new MembershipManager(replica, config, this::connect);
        this.diskMonitor = new DiskMonitor(replica, config);
        this.quorumLoss = new QuorumLoss(config.leaseTtl());
    }

    /**
     * Opens this node's existing log, if any. Call it before the server listens, so that a node with a log never
     * reports that it has none.
     *
     * @throws IOException if the log needs manual repair; the message gives the remedy. Disk failures are retried in
     *     the background instead
     */
    void resume() throws IOException {
        if (!config.discovery().watched()) {
            hint(config.discovery().members());
        }
        origin = Origin.read(folder, id.getUuid());
        if (origin != null) {
            try {
                open(origin);
            } catch (UnusableLogException | AccessDeniedException e) {
                throw e;
            } catch (IOException e) {
                storage.fail("log", e);
            }
        } else if (Files.isDirectory(storage.directory())) {
            throw new IOException("raft group " + group + ": " + storage.directory() + " has a log, but " + id.getUuid()
                    + ".origin beside it is missing; put it back, or, " + storage.remedy());
        }
    }

    void start() {
        thread = LibraryThreads.named("raft-keeper-" + group).start(this::run);
        diskMonitor.start();
    }

    void discardLogOnQuorumLoss(Runnable discarded) {
        onDiscard = discarded;
    }

    boolean manages(RaftReplica other) {
        return replica == other;
    }

    /** Why this node is not participating in the group; empty if it is. */
    String waiting() {
        String disk = storage.problem();
        return disk.isEmpty() ? waiting : disk;
    }

    @Override
    public void close() {
        closed = true;
        diskMonitor.close();
        Thread running = thread;
        if (running != null) {
            running.interrupt();
            try {
                running.join(timeout);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void run() {
        long pause = INITIAL_POLL_MILLIS;
        while (!closed) {
            try {
                if (origin == null && !removed) {
                    admit();
                } else if (origin != null) {
                    maintain(origin);
                    updateAddress();
                }
            } catch (IOException | RaftException e) {
                waitFor(RaftAdmin.reason(e));
            } catch (RuntimeException e) {
                // Ratis throws if its log closes during a query. This thread must survive to reopen the log.
                LOG.warn("group={} event=raft-maintenance-failed node={}", group, config.id(), e);
            } catch (InterruptedException e) {
                return;
            }
            pause = origin != null || removed ? POLL_MILLIS : Math.min(2 * pause, JOIN_POLL_MILLIS);
            try {
                TimeUnit.MILLISECONDS.sleep(pause);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void admit() throws IOException, InterruptedException {
        // A vote cast before a restart can be in flight for one election timeout. Until then, the peers' reports may
        // not reflect it.
        Duration age = Duration.ofNanos(System.nanoTime() - started);
        if (age.compareTo(config.electionMax()) < 0) {
            return;
        }
        List<RaftMember> discovered = config.discovery().members();
        try (RaftAdmin admin = admin(discovered)) {
            Map<String, GroupReport> reports = reports(admin);
            switch (decide(discovered, reports)) {
                case Admission.Step.Begin(List<RaftMember> members) -> {
                    if (!mayBeCounted(reports, age) && isTimeToBootstrap(reports)) {
                        createLog(new Origin(group, members), "bootstraps members=" + members);
                    }
                }
                case Admission.Step.Leave ignored -> {
                    LOG.warn("group={} event=raft-log-lost node={} next=\"leaves and joins again\"", group,
                            config.id());
                    admin.remove(config.id());
                }
                case Admission.Step.Join(boolean listed) -> {
                    // Announce the supported version before joining. An earlier process with this id may have announced
                    // a higher one, and a node that cannot read every entry must not vote.
                    admin.propose(new Command.Announce(config.id(), replica.reads()));
                    createLog(Origin.joined(group), "joins");
                    joining = !listed;
                    if (joining) {
                        addSelf();
                    }
                }
                case Admission.Step.Wait(String reason) -> waitFor(reason);
            }
        }
    }

    /**
     * Whether a peer that bootstrapped before this process started may still count a vote cast before the restart. That
     * peer's election timeout may have backed off.
     */
    private boolean mayBeCounted(Map<String, GroupReport> reports, Duration age) {
        return age.compareTo(ElectionBackoff.limit(config.electionMax())) < 0 && reports.entrySet().stream()
                .anyMatch(
                        report -> report.getValue() instanceof GroupReport.Part
                                && !peersWithoutLog.contains(report.getKey()));
    }

    private boolean isTimeToBootstrap(Map<String, GroupReport> reports) {
        long now = System.nanoTime();
        long since = mayBootstrapSince == null ? now : mayBootstrapSince;
        mayBootstrapSince = since;
        boolean isFirst = reports.values().stream().noneMatch(GroupReport.Part.class::isInstance);
        return !isFirst || reports.isEmpty() || now - since >= BOOTSTRAP_DELAY.toNanos();
    }

    private Admission.Step decide(List<RaftMember> discovered, Map<String, GroupReport> reports) {
        reports.forEach((id, report) -> {
            if (report instanceof GroupReport.None) {
                peersWithoutLog.add(id);
            }
        });
        return Admission.decide(config.id(), config.discovery().founding(config.id(), discovered), reports,
                peersWithoutLog);
    }

    private Map<String, GroupReport> reports(RaftAdmin admin) throws InterruptedException {
        Map<String, GroupReport> reports = new HashMap<>();
        for (RaftAdmin.MemberStatus answer : admin.status()) {
            if (!answer.id().equals(config.id())) {
                reports.put(answer.id(), answer.report());
            }
        }
        return reports;
    }

    private RaftAdmin admin(List<RaftMember> discovered) {
        List<RaftMember> others = discovered.stream().filter(member -> !member.id().equals(config.id())).toList();
        return connect(others);
    }

    private RaftAdmin connect(List<RaftMember> seeds) {
        return new RaftAdmin(group, seeds, RatisSettings.client(timeout), parameters, timeout);
    }

    private RaftAdmin connectToAll() throws IOException {
        return connect(Stream.concat(Stream.of(config.self()),
                config.discovery().members().stream().filter(member -> !member.id().equals(config.id()))).toList());
    }

    private void hint(List<RaftMember> discovered) {
        discovered.stream().map(RatisSettings::peer).forEach(addresses::hint);
    }

    /** Asks the group to add this node, or to update its address. */
    private void addSelf() throws IOException, InterruptedException {
        try (RaftAdmin admin = connectToAll()) {
            if (joining) {
                admin.add(config.self());
            } else {
                admin.move(config.self());
            }
        }
        joining = false;
    }

    /** Updates this node's address in the group's configuration, if it has changed. */
    private void updateAddress() throws IOException, InterruptedException {
        RaftServer.Division division = replica.division();
        RaftPeer logged = division == null
                ? null
                : division.getRaftConf().getPeer(server.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        if (logged == null || logged.getAddress().equals(config.self().address())) {
            return;
        }
        try {
            addSelf();
            LOG.info("group={} event=raft-moved node={} from={}", group, config.self(), logged.getAddress());
        } catch (RaftException e) {
            waitFor("the group still lists this node at " + logged.getAddress()
                    + "; if a majority has moved, restart all members with the new raft.members; " + e.getMessage());
        }
    }

    private void createLog(Origin how, String what) throws IOException {
        how.write(folder, id.getUuid());
        origin = how;
        reopen(how);
        waiting = "";
        LOG.info("group={} event=raft-takes-part node={} how=\"{}\"", group, config.id(), what);
    }

    private void waitFor(String reason) {
        long now = System.nanoTime();
        if (!reason.equals(waiting) || now - lastLogged > LOG_INTERVAL.toNanos()) {
            waiting = reason;
            lastLogged = now;
            LOG.info("group={} event=raft-waits node={} reason=\"{}\"", group, config.id(), reason);
        }
    }

    private void maintain(Origin how) throws IOException, InterruptedException {
        long now = System.nanoTime();
        if (!replica.versionError().isEmpty()) {
            // Reopening the log would fail at the same entry.
            waitFor(replica.versionError());
        } else if (!storage.failure().isEmpty()) {
            reopen(how);
        } else if (!replica.isOpen()) {
            recheckMembership();
        } else if (replica.isAdmittedButStillStarting()) {
            LOG.info("group={} event=raft-begins-again node={} reason=\"its log has caught up with its admission\"",
                    group, config.id());
            reopen(how);
        } else if (onDiscard != null && isQuorumLost()) {
            startOver();
        } else if (joining) {
            addSelf();
        } else if (replica.leader() != null) {
            sawLeader = true;
            leaderlessSince = now;
            waiting = "";
            announce();
            if (replica.leads()) {
                adopt();
                manager.manage();
            }
        } else if (now - leaderlessSince > LEADERLESS_TIMEOUT.toNanos()) {
            leaderlessSince = now;
            recheckMembership();
        }
    }

    private boolean isQuorumLost() throws IOException, InterruptedException {
        // A listener never campaigns, so it still names a leader that is gone.
        if (replica.leader() != null && replica.role() != RaftStatus.Role.LISTENER) {
            quorumLoss.reset();
            return false;
        }
        Map<String, GroupReport> reports = new HashMap<>();
        try (RaftAdmin admin = connectToAll()) {
            admin.status().forEach(member -> reports.put(member.id(), member.report()));
        } catch (IOException e) {
            quorumLoss.reset();
            throw e;
        }
        return quorumLoss.observe(reports, System.nanoTime());
    }

    /** Deletes the log, and goes through {@link Admission} as a new process would. */
    private void startOver() throws IOException {
        LOG.warn("group={} event=raft-quorum-lost node={} next=\"discards its log, so that a new group can form\"",
                group,
                config.id());
        Path aside = discardLog();
        started = System.nanoTime();
        mayBootstrapSince = null;
        joining = false;
        quorumLoss.reset();
        Objects.requireNonNull(onDiscard).run();
        LogFolders.setAside(aside, false);
    }

    /** Returns where the log was moved. */
    private Path discardLog() throws IOException {
        storage.close(server);
        Path aside = storage.discard();
        origin = null;
        peersWithoutLog.clear();
        sawLeader = false;
        return aside;
    }

    /** Announces this node's supported format version, which the group needs before it can adopt a newer one. */
    private void announce() {
        if (replica.reads() != replica.versions().getOrDefault(config.id(), 0)) {
            propose(new Command.Announce(config.id(), replica.reads()));
        }
    }

    private void adopt() {
        int next = Math.min(replica.readByAll(), replica.reads());
        // Only the map benefits from batches. A group that holds only leases stays readable by releases without them.
        boolean useful = next != CommandCodec.BATCHES || replica.usesMap();
        if (next > replica.version() && useful) {
            propose(new Command.Adopt(next, replica.membersAndSelf()));
        }
    }

    /** Proposes an idempotent command without waiting. If it fails, the next iteration proposes it again. */
    private void propose(Command command) {
        replica.propose(command).whenComplete((ignored, failure) -> {
            if (failure != null) {
                LOG.debug("group={} event=raft-not-proposed command={}", group, command, failure);
            }
        });
    }

    /**
     * Asks the peers whether this node is still a member, and leaves the group or reopens the log accordingly.
     *
     * <p>Ratis closes a replica that is told that it is not a member, and a non-voter that loses its leader. A long
     * time without a leader means that the group has no quorum, or has removed this node.
     */
    private void recheckMembership() throws IOException, InterruptedException {
        boolean excluded;
        List<RaftMember> discovered = config.discovery().members();
        hint(discovered);
        try (RaftAdmin admin = admin(discovered)) {
            excluded = decide(discovered, reports(admin)) instanceof Admission.Step.Join(boolean listed) && !listed;
        }
        if (excluded && replica.isOpen() && replica.leader() != null) {
            // The peers' reports are stale: this node was added while they were being collected.
            return;
        }
        if (excluded) {
            leave();
        } else if (!replica.isOpen() && origin != null) {
            reopen(origin);
        }
    }

    /** Discards the log. The group has committed this node's removal, so no quorum depends on its votes or entries. */
    private void leave() throws IOException {
        boolean wasMember = sawLeader;
        Path aside = discardLog();
        removed = wasMember;
        LOG.warn("group={} event=raft-removed node={} log={} next=\"{}\"", group, config.id(), aside,
                removed ? "stays out of the group until it is restarted" : "joins again");
        if (removed) {
            waiting = "this node was removed from the group; restart it to rejoin";
        }
    }

    private void reopen(Origin how) {
        try {
            storage.close(server);
            open(how);
        } catch (IOException e) {
            if (!closed && server.getLifeCycleState().isRunning()) {
                storage.fail("log", e);
            }
        }
    }

    private void open(Origin how) throws IOException {
        RaftGroup members = how.isJoined()
                // Start as a listener (non-voter). Ratis closes a replica that is missing from its own configuration
                // when the leader fails.
                ? RaftGroup.valueOf(id,
                        RaftPeer.newBuilder(RatisSettings.peer(config.self())).setStartupRole(RaftPeerRole.LISTENER)
                                .build())
                : RatisSettings.group(group, how.members());
        replica.machine().reset();
        try {
            storage.open(server, members);
        } catch (IOException e) {
            throw replica.versionError().isEmpty()
                    ? e
                    : new UnusableLogException(
                            "raft group " + group + ": " + storage.directory() + ": " + replica.versionError());
        }
    }
}
