package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.raft.RaftConfig;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.membership.MembershipRules;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.simulator.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Models a Raft group formed by the candidates themselves, and injects faults into it. Elections and replication are
 * modelled on the Raft paper. The state machine, group clock and membership rules are the production code.
 */
final class RaftGroup implements StoreModel {
    private static final int NAMED_PORT = 7070;

    private final SimulationContext context;
    private final World world;
    private final RaftRules rules;
    private final RaftSafetyChecker safety;
    private final MembershipRules membership;
    private final Map<String, Host> hosts = new TreeMap<>();
    private final List<RaftMember> members = new ArrayList<>();
    private final Map<String, Network.Link> links = new TreeMap<>();
    private final long electionMin;
    private final long electionMax;
    private final long requestTimeout;
    private final boolean backsOff;
    private final boolean onDisk;
    private final boolean forgets;
    private final int snapshotEvery;
    private final int batch;
    /** The probability that a node crashes right after a vote, acknowledgement or commit, before weighting. */
    private final double crashProbability;
    private List<Node> nodes = List.of();

    /** A group whose timeouts are drawn from the seed. */
    RaftGroup(SimulationContext context) {
        this(context, null);
    }

    /** A group with logs on disk, the timeouts of this configuration, and election backoff. */
    RaftGroup(SimulationContext context, @Nullable RaftConfig config) {
        this.context = context;
        this.world = context.world();
        this.rules = context.candidates().raft();
        this.safety = new RaftSafetyChecker(context);
        long ttl = context.scenario().leaseSpecs().stream().mapToLong(leaseSpec -> leaseSpec.ttl().toNanos()).min()
                .orElseThrow();
        this.electionMin = config == null ? world.logUniform(ttl / 12, ttl / 5) : config.electionMin().toNanos();
        this.electionMax = config == null ? electionMin * world.between(12, 20) / 10 : config.electionMax().toNanos();
        this.requestTimeout = config == null ? world.logUniform(electionMin, ttl) : config.requestTimeout().toNanos();
        this.backsOff = config != null;
        this.onDisk = config != null || world.chance(0.5);
        this.forgets = world.chance(0.4);
        this.snapshotEvery = (int) world.logUniform(4, 400);
        this.batch = (int) world.logUniform(1, 40);
        this.crashProbability = world.chance(0.4) ? 0.1 * world.random().nextDouble() : 0;
        this.membership = new MembershipRules(Duration.ofHours(1), Duration.ofNanos(4 * electionMax), 4);
        for (int i = 0; i < context.scenario().machines(); i++) {
            members.add(new RaftMember("node-" + i, "node-" + i, NAMED_PORT));
        }
        world.note(() -> "group    of " + members.size() + ", elections after " + electionMin / 1_000_000 + " to "
                + electionMax / 1_000_000 + " ms, request timeout " + requestTimeout / 1_000_000 + " ms, "
                + (onDisk ? "on disk" : "in memory") + (forgets ? ", can lose logs" : ""));
    }

    /** A node's persistent state and its current process. */
    final class Host {
        private final Machine machine;
        private final Network.Link out;
        private final Network.Link in;
        private final RaftLog log = new RaftLog();
        private @Nullable RaftConnection process;
        private long writesSlowUntil;

        Host(Machine machine, Network.Link out, Network.Link in) {
            this.machine = machine;
            this.out = out;
            this.in = in;
        }

        Machine machine() {
            return machine;
        }

        RaftLog log() {
            return log;
        }

        @Nullable
        RaftConnection process() {
            return process;
        }

        /** Draws the latency of a durable log write. */
        long writeTime() {
            if (!onDisk) {
                return 0;
            }
            return world.now() < writesSlowUntil
                    ? world.logUniform(1_000_000, electionMax)
                    : world.logUniform(50_000, 3_000_000) + machine.lateness();
        }

        void leaderChanged(RaftPeer peer, String leader) {
            if (process != null) {
                process.leaderChanged(peer, leader);
            }
        }

        void applied(RaftPeer peer) {
            if (process != null) {
                process.applied(peer);
            }
        }

        /** Opens an empty log with the initial configuration. */
        void began(RaftConf begun) {
            log.open(begun);
        }
    }

    SimulationContext context() {
        return context;
    }

    RaftRules rules() {
        return rules;
    }

    RaftSafetyChecker safety() {
        return safety;
    }

    MembershipRules membership() {
        return membership;
    }

    /** The configured members. */
    List<RaftMember> members() {
        return members;
    }

    long electionMin() {
        return electionMin;
    }

    long electionMax() {
        return electionMax;
    }

    long requestTimeout() {
        return requestTimeout;
    }

    boolean backsOff() {
        return backsOff;
    }

    /** The number of entries between snapshots. */
    int snapshotEvery() {
        return snapshotEvery;
    }

    /** The maximum number of entries in an AppendEntries request. */
    int batch() {
        return batch;
    }

    /** Whether a lease is granted only on the Raft leader. */
    boolean ownedByLeader(LeaseName lease) {
        return context.scenario().leaseSpecs().stream().filter(leaseSpec -> leaseSpec.lease().equals(lease))
                .allMatch(leaseSpec -> leaseSpec.candidates().size() == members.size());
    }

    /** Sometimes crashes a node right after it has voted, acknowledged or committed, to test durability. */
    void maybeCrash(Host host, double share) {
        if (crashProbability > 0 && world.now() < context.scenario().faultsUntil()
                && world.chance(crashProbability * share)) {
            nodes.stream().filter(node -> node.machine() == host.machine).forEach(node -> {
                int incarnation = host.machine.incarnation();
                world.scheduleGlobal(world.logUniform(1_000, 1_000_000), () -> {
                    if (host.machine.incarnation() == incarnation) {
                        crash(node);
                        bootAfter(node, world.chance(0.7) ? world.logUniform(10_000, 2_000_000) : 2 * electionMax);
                    }
                });
            });
        }
    }

    /** Sends a message to a node's current process. The message is lost if that process exits first. */
    void send(Host from, String to, Consumer<RaftPeer> arrival) {
        Host receiver = hosts.get(to);
        if (receiver == null || !receiver.machine.isUp()) {
            world.count(Occurrence.MESSAGES_LOST);
            return;
        }
        context.network().send(receiver.machine, receiver.machine.incarnation(), () -> {
            if (receiver.process != null) {
                arrival.accept(receiver.process.peer());
            }
        }, from.out, receiver.in, link(from.machine.name(), to));
    }

    /** Sends a response, unless the requesting process has exited. */
    void answer(Host from, RaftPeer asker, Runnable arrival) {
        if (asker.isAlive()) {
            send(from, asker.id(), _ -> arrival.run());
        } else {
            world.count(Occurrence.MESSAGES_LOST);
        }
    }

    private Network.Link link(String from, String to) {
        return Objects.requireNonNull(links.computeIfAbsent(from + ">" + to, _ -> new Network.Link()));
    }

    @Override
    public void setNodes(List<Node> all) {
        nodes = List.copyOf(all);
    }

    @Override
    public Connection connect(Machine client, Network.Link toStore, Network.Link fromStore) {
        Host host = Objects
                .requireNonNull(hosts.computeIfAbsent(client.name(), _ -> new Host(client, toStore, fromStore)));
        RaftConnection process = new RaftConnection(this, host);
        host.process = process;
        process.begin();
        return process;
    }

    /** Handles a process crash. Its peers soon find that its port refuses connections, unless the host failed too. */
    void ended(Host host) {
        host.process = null;
        if (!rules.keepsVotes()) {
            host.log.vote(null);
        }
        host.log.crash();
        if (forgets && world.chance(0.3)) {
            forget(host);
        }
        if (world.chance(0.3)) {
            return;
        }
        String gone = host.machine.name();
        for (Host other : hosts.values()) {
            RaftConnection process = other.process;
            if (other != host && process != null) {
                other.machine.later(world.logUniform(1_000_000, electionMax), () -> {
                    if (!host.machine.isUp() && !link(other.machine.name(), gone).isCut(world.now())
                            && !other.out.isCut(world.now())) {
                        process.peer().refused(gone);
                    }
                });
            }
        }
    }

    /** Erases a node's log, but only if the others still form a quorum in every configuration that any node has. */
    private void forget(Host host) {
        if (!host.log.isOpen()) {
            return;
        }
        List<Host> open = hosts.values().stream().filter(other -> other.log.isOpen()).toList();
        // Never erase a log while there is a listener, which may count as a voter before it learns of its promotion.
        boolean spared = open.stream().map(other -> other.log.conf()).filter(conf -> !conf.voters().isEmpty())
                .allMatch(conf -> conf.listeners().isEmpty() && conf.majority(id -> open.stream()
                        .anyMatch(other -> other != host && other.machine.name().equals(id)
                                && other.log.conf().votes(id))));
        boolean first = open.size() == 1 && !safety.hasBegun();
        if (spared || first) {
            world.note(() -> host.machine.name() + "   loses its log");
            world.count(Occurrence.LOGS_LOST);
            host.log.forget();
        }
    }

    @Override
    public void advance(LeaseName lease, Epoch atLeast) {
        Command command = new Command.Leases(List.of(new LeaseRequest.Advance(lease, atLeast)));
        for (Host host : hosts.values()) {
            RaftConnection process = host.process;
            if (process != null && process.peer().leads()) {
                process.peer().propose(command, answer -> {
                    if (answer instanceof RaftPeer.Answer.Elsewhere) {
                        advanceAgain(lease, atLeast);
                    }
                });
                return;
            }
        }
        advanceAgain(lease, atLeast);
    }

    /** Retries the operator's command, which found no leader or was not confirmed. */
    private void advanceAgain(LeaseName lease, Epoch atLeast) {
        long generation = safety.generation();
        world.scheduleGlobal(electionMax, () -> {
            if (generation == safety.generation()) {
                advance(lease, atLeast);
            }
        });
    }

    @Override
    public void injectFault() {
        long ttl = context.scenario().ttl();
        switch ((int) world.between(0, 13)) {
            case 0, 1 -> crashLeader(world.logUniform(electionMin, ttl));
            case 12, 13 -> flutter();
            case 2, 3 -> transfer();
            case 4, 5 -> split(world.logUniform(electionMin / 2, 2 * ttl));
            case 6 -> cutOne(world.logUniform(electionMin / 2, 2 * ttl));
            case 7 -> crashAll(world.logUniform(electionMin, ttl), false);
            case 8 -> crashAll(world.logUniform(electionMin, ttl), context.scenario().losesData());
            case 9 -> slowWrites(world.logUniform(electionMin, ttl));
            case 10 -> refuse();
            default -> pauseLeader(world.logUniform(electionMin / 2, ttl));
        }
    }

    @Override
    public void recover() {
        links.values().forEach(Network.Link::heal);
        hosts.values().forEach(host -> host.writesSlowUntil = 0);
    }

    @Override
    public long overhang() {
        return 30 * electionMax + 4 * requestTimeout;
    }

    @Override
    public void checkRecovered() {
        List<String> leading = hosts.values().stream().map(Host::process).filter(Objects::nonNull)
                .map(RaftConnection::peer).filter(RaftPeer::leads).map(RaftPeer::id).toList();
        if (leading.size() != 1) {
            context.checker().violated(Rule.SOMEBODY_LEADS, "long after the last fault " + leading + " lead");
            return;
        }
        for (LeaseName lease : context.leases()) {
            List<String> owners = context.checker().owners(lease).stream().map(Machine::name).toList();
            if (ownedByLeader(lease) && !leading.containsAll(owners)) {
                context.checker().violated(Rule.OWNER_LEADS, lease + ": owned by " + owners + ", led by " + leading);
            }
        }
        TreeSet<String> expected = new TreeSet<>();
        hosts.values().stream().filter(host -> host.process == null || !host.process.isOut())
                .forEach(host -> expected.add(host.machine.name()));
        RaftConf conf = safety.conf();
        if (safety.size() > 0 && !conf.equals(RaftConf.NOBODY) && !conf.voters().containsAll(expected)) {
            context.checker().violated(Rule.SOMEBODY_LEADS,
                    "long after the last fault only " + conf.voters() + " vote, expected " + expected);
        }
    }

    private @Nullable Node leader() {
        return nodes.stream().filter(node -> {
            Host host = hosts.get(node.machine().name());
            return host != null && host.process != null && host.process.peer().leads();
        }).findFirst().orElse(null);
    }

    private Node any() {
        return nodes.get((int) world.between(0, nodes.size() - 1));
    }

    private void crash(Node node) {
        if (node.machine().isUp()) {
            node.crash();
        }
    }

    private void bootAfter(Node node, long away) {
        world.scheduleGlobal(away, () -> {
            if (!node.machine().isUp()) {
                node.boot();
            }
        });
    }

    private void crashLeader(long away) {
        Node leader = leader();
        if (leader != null) {
            crash(leader);
            bootAfter(leader, away);
        }
    }

    private void crashAll(long away, boolean forgetting) {
        world.note(() -> "group    all go down" + (forgetting ? " and lose their logs" : ""));
        world.count(forgetting ? Occurrence.STORE_LOSSES : Occurrence.STORE_RESTARTS);
        nodes.forEach(this::crash);
        if (forgetting) {
            forgetAll();
        }
        nodes.forEach(node -> bootAfter(node, world.between(0, away)));
    }

    private void forgetAll() {
        hosts.values().forEach(host -> host.log.forget());
        safety.forgotten();
    }

    private void pauseLeader(long duration) {
        Node leader = leader();
        if (leader != null) {
            leader.pause(duration);
        }
    }

    private void transfer() {
        Host host = hosts.get(any().machine().name());
        Node leader = leader();
        if (host != null && leader != null) {
            leader.machine().later(0, () -> {
                Host its = Objects.requireNonNull(hosts.get(leader.machine().name()));
                RaftLeadership leadership = its.process == null ? null : its.process.peer().leadership();
                if (leadership != null) {
                    leadership.transfer(host.machine.name());
                }
            });
        }
    }

    private void split(long duration) {
        TreeSet<String> here = new TreeSet<>();
        members.forEach(member -> {
            if (world.chance(0.5)) {
                here.add(member.id());
            }
        });
        boolean bothWays = world.chance(0.7);
        world.note(() -> "group    " + here + " can't reach the others" + (bothWays ? ", in both directions," : "")
                + " for "
                + duration / 1_000_000 + " ms");
        world.count(Occurrence.PARTITIONS);
        for (RaftMember from : members) {
            for (RaftMember to : members) {
                boolean leaves = here.contains(from.id()) && !here.contains(to.id());
                boolean comes = !here.contains(from.id()) && here.contains(to.id());
                if (leaves || (comes && bothWays)) {
                    link(from.id(), to.id()).cut(world.now() + duration);
                }
            }
        }
    }

    private void cutOne(long duration) {
        String from = any().machine().name();
        String to = any().machine().name();
        world.note(() -> "group    " + from + " can't reach " + to + " for " + duration / 1_000_000 + " ms");
        world.count(Occurrence.PARTITIONS);
        link(from, to).cut(world.now() + duration);
    }

    /**
     * Slows down one disk, or all of them as on a shared host. Sometimes all nodes crash while their writes are slow.
     */
    private void slowWrites(long duration) {
        if (!onDisk) {
            return;
        }
        boolean all = world.chance(0.5);
        Host one = hosts.get(any().machine().name());
        world.note(() -> (all || one == null ? "group " : one.machine.name()) + "   writes slowly for "
                + duration / 1_000_000 + " ms");
        world.count(Occurrence.SLOW_DISKS);
        for (Host host : hosts.values()) {
            if (all || host == one) {
                host.writesSlowUntil = world.now() + duration;
            }
        }
        if (all && world.chance(0.5)) {
            world.scheduleGlobal(world.between(0, duration), () -> {
                if (world.now() < context.scenario().faultsUntil()) {
                    crashAll(electionMin, false);
                }
            });
        }
    }

    /**
     * Crashes the leader briefly, so that followers campaign at the same time, possibly partitioned from each other.
     * Random nodes crash and restart during that election.
     */
    private void flutter() {
        Node leader = leader();
        if (leader == null) {
            return;
        }
        world.count(Occurrence.FLUTTERS);
        String gone = leader.machine().name();
        crash(leader);
        bootAfter(leader, world.logUniform(10_000, 3_000_000));
        for (Host host : hosts.values()) {
            RaftConnection process = host.process;
            if (process != null && world.chance(0.8)) {
                host.machine.later(world.between(0, 10_000_000), () -> process.peer().refused(gone));
            }
            for (Host other : hosts.values()) {
                if (!gone.equals(other.machine.name()) && !gone.equals(host.machine.name()) && world.chance(0.5)) {
                    link(host.machine.name(), other.machine.name()).cut(world.now() + 2 * electionMax);
                }
            }
        }
        for (int i = 0; i < nodes.size(); i++) {
            Node node = world.chance(0.5) ? leader : any();
            world.scheduleGlobal(world.between(3_000_000, 20_000_000), () -> {
                if (world.now() < context.scenario().faultsUntil() && node.machine().isUp()) {
                    crash(node);
                    bootAfter(node, world.logUniform(10_000, 2_000_000));
                }
            });
        }
    }

    /** Makes a follower see a refused connection although the leader is alive, as a firewall might. */
    private void refuse() {
        Node node = any();
        Host host = hosts.get(node.machine().name());
        RaftConnection process = host == null ? null : host.process;
        String leader = process == null ? null : process.peer().leader();
        if (process != null && leader != null) {
            world.count(Occurrence.REFUSALS);
            node.machine().later(0, () -> process.peer().refused(leader));
        }
    }
}
