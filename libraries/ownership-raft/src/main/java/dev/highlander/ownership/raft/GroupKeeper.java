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
 * Brings this node into one group, and back into it; and while it leads, runs the {@link MembershipManager}. What is decided is decided
 * by {@link Admission}; here it is asked and done, on a thread of its own that keeps real time, as Ratis does.
 */
final class GroupKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupKeeper.class);
    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long LONGEST_PAUSE_MILLIS = 1_000;
    private static final long LONGEST_PAUSE_OUTSIDE_MILLIS = 250;
    /** Before a node begins a group, for the others to look as well: who has not seen that nobody had a log must let itself be taken out first. */
    private static final Duration LINGER = Duration.ofMillis(3 * LONGEST_PAUSE_OUTSIDE_MILLIS);
    /** A change of members takes some round trips, and is not in a hurry. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);
    /** Without a leader for so long, a node asks whether the others have one. */
    private static final Duration LONELY = Duration.ofSeconds(5);
    private static final Duration TOLD_AGAIN = Duration.ofMinutes(1);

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
    private final long started = System.nanoTime();
    private volatile @Nullable Thread thread;
    private volatile boolean closed;
    private volatile String waiting = "";
    // Of the keeper's thread.
    private @Nullable Origin origin;
    private final Set<String> without = new HashSet<>();
    private @Nullable Long mayBeginSince;
    private boolean heard;
    private boolean out;
    /** Whether the request to be added has yet to succeed. */
    private boolean joining;
    private long lonely = System.nanoTime();
    private long told;

    GroupKeeper(RaftReplica replica, RaftConfig config, RaftServer server, Path folder, Parameters parameters,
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
    }

    /**
     * Goes on where this node's log ends, if it has one. Before it listens: who asks must never hear that a node with a log has none.
     *
     * @throws IOException if the log needs an operator; says what can be done. A failing disk is waited for instead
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
    }

    boolean keeps(RaftReplica other) {
        return replica == other;
    }

    /** What this node waits for before it takes part; empty if for nothing. */
    String waiting() {
        String failure = storage.failure();
        return failure.isEmpty() ? waiting : failure;
    }

    @Override
    public void close() {
        closed = true;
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
        long pause = FIRST_PAUSE_MILLIS;
        while (!closed) {
            try {
                if (origin == null && !out) {
                    admit();
                } else if (origin != null) {
                    keep(origin);
                    updateAddress();
                }
            } catch (IOException | RaftException e) {
                waitFor(RaftAdmin.reason(e));
            } catch (RuntimeException e) {
                // Ratis throws when its log closes under a query. This thread must live to reopen it.
                LOG.warn("group={} event=raft-maintenance-failed node={}", group, config.id(), e);
            } catch (InterruptedException e) {
                return;
            }
            pause = origin != null || out ? LONGEST_PAUSE_MILLIS : Math.min(2 * pause, LONGEST_PAUSE_OUTSIDE_MILLIS);
            try {
                TimeUnit.MILLISECONDS.sleep(pause);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    // ---- Coming in

    private void admit() throws IOException, InterruptedException {
        // A vote of a former life may be on its way for one election's time: what is asked before may not tell of it yet.
        Duration age = Duration.ofNanos(System.nanoTime() - started);
        if (age.compareTo(config.electionMax()) < 0) {
            return;
        }
        List<RaftMember> named = config.discovery().members();
        try (RaftAdmin admin = admin(named)) {
            Map<String, GroupReport> reports = reports(admin);
            switch (decide(named, reports)) {
                case Admission.Step.Begin(List<RaftMember> members) -> {
                    if (!mayBeCounted(reports, age) && isTimeToBegin(reports)) {
                        found(new Origin(group, members), "begins members=" + members);
                    }
                }
                case Admission.Step.Leave ignored -> {
                    LOG.warn("group={} event=raft-log-lost node={} next=\"leaves and joins again\"", group,
                            config.id());
                    admin.remove(config.id());
                }
                case Admission.Step.Join(boolean listed) -> {
                    // Before it is let in: another life of this id may have read more, and whoever does not read all must not vote.
                    admin.propose(new Command.Announce(config.id(), replica.reads()));
                    found(Origin.joined(group), "joins");
                    joining = !listed;
                    if (joining) {
                        addSelf();
                    }
                }
                case Admission.Step.Wait(String reason) -> waitFor(reason);
            }
        }
    }

    /** Whether a node that began before this one's start may still count a vote of a former life: its timeout may have backed off. */
    private boolean mayBeCounted(Map<String, GroupReport> reports, Duration age) {
        return age.compareTo(ElectionBackoff.limit(config.electionMax())) < 0 && reports.entrySet().stream()
                .anyMatch(
                        report -> report.getValue() instanceof GroupReport.Part && !without.contains(report.getKey()));
    }

    private boolean isTimeToBegin(Map<String, GroupReport> reports) {
        long now = System.nanoTime();
        long since = mayBeginSince == null ? now : mayBeginSince;
        mayBeginSince = since;
        boolean isFirst = reports.values().stream().noneMatch(GroupReport.Part.class::isInstance);
        return !isFirst || reports.isEmpty() || now - since >= LINGER.toNanos();
    }

    private Admission.Step decide(List<RaftMember> named, Map<String, GroupReport> reports) {
        reports.forEach((id, report) -> {
            if (report instanceof GroupReport.None) {
                without.add(id);
            }
        });
        return Admission.decide(config.id(), config.discovery().founding(config.id(), named), reports, without);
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

    private RaftAdmin admin(List<RaftMember> named) {
        List<RaftMember> others = named.stream().filter(member -> !member.id().equals(config.id())).toList();
        return connect(others);
    }

    private RaftAdmin connect(List<RaftMember> seeds) {
        return new RaftAdmin(group, seeds, RatisSettings.client(timeout), parameters, timeout);
    }

    private void hint(List<RaftMember> named) {
        named.stream().map(RatisSettings::peer).forEach(addresses::hint);
    }

    /** Has the group list this node, at its present address. */
    private void addSelf() throws IOException, InterruptedException {
        List<RaftMember> seeds = Stream.concat(Stream.of(config.self()),
                config.discovery().members().stream().filter(member -> !member.id().equals(config.id()))).toList();
        try (RaftAdmin admin = connect(seeds)) {
            if (joining) {
                admin.add(config.self());
            } else {
                admin.move(config.self());
            }
        }
        joining = false;
    }

    /** Tells the group this node's address, if the log has another. */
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

    private void found(Origin how, String what) throws IOException {
        how.write(folder, id.getUuid());
        origin = how;
        reopen(how);
        waiting = "";
        LOG.info("group={} event=raft-takes-part node={} how=\"{}\"", group, config.id(), what);
    }

    private void waitFor(String reason) {
        long now = System.nanoTime();
        if (!reason.equals(waiting) || now - told > TOLD_AGAIN.toNanos()) {
            waiting = reason;
            told = now;
            LOG.info("group={} event=raft-waits node={} reason=\"{}\"", group, config.id(), reason);
        }
    }

    // ---- Being in

    private void keep(Origin how) throws IOException, InterruptedException {
        long now = System.nanoTime();
        if (!replica.tooNew().isEmpty()) {
            // Begun again it would end at the same place.
            waitFor(replica.tooNew());
        } else if (!storage.failure().isEmpty()) {
            reopen(how);
        } else if (!replica.isOpen()) {
            reconsider();
        } else if (replica.isAdmittedButStillStarting()) {
            LOG.info("group={} event=raft-begins-again node={} reason=\"its log has caught up with its admission\"",
                    group, config.id());
            reopen(how);
        } else if (joining) {
            addSelf();
        } else if (replica.leader() != null) {
            heard = true;
            lonely = now;
            waiting = "";
            announce();
            if (replica.leads()) {
                adopt();
                manager.manage();
            }
        } else if (now - lonely > LONELY.toNanos()) {
            lonely = now;
            reconsider();
        }
    }

    /** The group must know what this node reads before it may go on to anything newer. */
    private void announce() {
        if (replica.reads() != replica.versions().getOrDefault(config.id(), 0)) {
            propose(new Command.Announce(config.id(), replica.reads()));
        }
    }

    private void adopt() {
        int next = Math.min(replica.readByAll(), replica.reads());
        // Only the map gains by batches. A group that holds leases alone stays readable for a release without them.
        boolean useful = next != CommandCodec.BATCHES || replica.usesMap();
        if (next > replica.version() && useful) {
            propose(new Command.Adopt(next, replica.membersAndSelf()));
        }
    }

    /** Without waiting: what is not done is proposed again in the next turn, and twice is as good as once. */
    private void propose(Command command) {
        replica.propose(command).whenComplete((ignored, failure) -> {
            if (failure != null) {
                LOG.debug("group={} event=raft-not-proposed command={}", group, command, failure);
            }
        });
    }

    /**
     * Ratis has ended this node's part, as it was told that it is no member, or as it was none that votes and has lost its leader; or nobody has
     * led it for long, be it that there is no majority, or that the others go on without it.
     */
    private void reconsider() throws IOException, InterruptedException {
        boolean excluded;
        List<RaftMember> named = config.discovery().members();
        hint(named);
        try (RaftAdmin admin = admin(named)) {
            excluded = decide(named, reports(admin)) instanceof Admission.Step.Join(boolean listed) && !listed;
        }
        if (excluded && replica.isOpen() && replica.leader() != null) {
            // What the others told took a while, and they have let it in meanwhile.
            return;
        }
        if (excluded) {
            leave();
        } else if (!replica.isOpen() && origin != null) {
            reopen(origin);
        }
    }

    /** The others have agreed that this node is out: nothing depends any more on what it has known. */
    private void leave() throws IOException {
        storage.close(server);
        Path aside = storage.discard();
        origin = null;
        without.clear();
        out = heard;
        heard = false;
        LOG.warn("group={} event=raft-removed node={} log={} next=\"{}\"", group, config.id(), aside,
                out ? "takes no part until it is started again" : "joins again");
        if (out) {
            waiting = "this node was taken out of the group; it joins again when it is started again";
        }
    }

    // ---- Ratis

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
                // As one that learns: one that counts itself among nobody ends when its leader does.
                ? RaftGroup.valueOf(id,
                        RaftPeer.newBuilder(RatisSettings.peer(config.self())).setStartupRole(RaftPeerRole.LISTENER)
                                .build())
                : RatisSettings.group(group, how.members());
        replica.machine().reset();
        try {
            storage.open(server, members);
        } catch (IOException e) {
            throw replica.tooNew().isEmpty()
                    ? e
                    : new UnusableLogException(
                            "raft group " + group + ": " + storage.directory() + ": " + replica.tooNew());
        }
    }
}
