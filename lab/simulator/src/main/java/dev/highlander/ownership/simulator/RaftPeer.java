package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseListeners;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.raft.internal.ElectionBackoff;
import dev.highlander.ownership.raft.internal.ElectionBackoff.Observation;
import dev.highlander.ownership.raft.internal.ElectionBackoff.Timeouts;
import dev.highlander.ownership.raft.membership.GroupReport;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.state.GroupClock;
import dev.highlander.ownership.raft.state.GroupState;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import dev.highlander.ownership.raft.state.Stamp;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated Raft server in the role of follower, candidate or leader. It applies committed entries to the production
 * state machine and group clock.
 */
final class RaftPeer {
    /** The interval at which {@code RaftNode} adjusts election timeouts. */
    private static final Duration BETWEEN_ADJUSTMENTS = Duration.ofMillis(500);

    private final RaftGroup group;
    private final RaftGroup.Host host;
    private final World world;
    private final RaftRules rules;
    private final Machine machine;
    private final RaftLog log;
    /** The arrival time of each entry that has not been applied yet. */
    private final Map<RaftEntry, Long> received = new HashMap<>();
    private final String id;
    private final int incarnation;
    private final LeaseListeners listeners = new LeaseListeners();
    private final GroupClock clock;
    private final Set<String> granted = new HashSet<>();
    private final ElectionBackoff backoff;

    private GroupState state = new GroupState();
    private long applied;
    private long committed;
    private boolean applying;
    private Role role = Role.FOLLOWER;
    private boolean inPreVote;
    private int round;
    private @Nullable RaftLeadership leadership;
    private @Nullable String leader;
    private long heardAt;
    private long electionDue;
    private boolean watching;
    private Timeouts timeouts;
    private long voteRequests;

    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    /** The outcome of a proposal. */
    sealed interface Answer {
        /** The command was applied. */
        record Done(Reply reply) implements Answer {}

        /** The command was rejected or its outcome is unknown. The leader hint may be null. */
        record Elsewhere(@Nullable String leader) implements Answer {}
    }

    RaftPeer(RaftGroup group, RaftGroup.Host host) {
        this.group = group;
        this.host = host;
        this.world = group.context().world();
        this.rules = group.rules();
        this.machine = host.machine();
        this.log = host.log();
        this.id = machine.name();
        this.incarnation = machine.incarnation();
        this.clock = new GroupClock(machine.nanos());
        this.timeouts = new Timeouts(Duration.ofNanos(group.electionMin()), Duration.ofNanos(group.electionMax()));
        this.backoff = new ElectionBackoff(timeouts);
        if (group.backsOff()) {
            machine.after(BETWEEN_ADJUSTMENTS, this::adjustTimeouts);
        }
    }

    String id() {
        return id;
    }

    Machine machine() {
        return machine;
    }

    RaftLog log() {
        return log;
    }

    RaftGroup group() {
        return group;
    }

    RaftGroup.Host host() {
        return host;
    }

    /** Whether this peer's process is still running. */
    boolean isAlive() {
        return machine.isUp() && machine.incarnation() == incarnation;
    }

    LeaseListeners listeners() {
        return listeners;
    }

    long committed() {
        return committed;
    }

    long applied() {
        return applied;
    }

    GroupState state() {
        return state;
    }

    /** The leader's id; null if unknown. */
    @Nullable
    String leader() {
        return leader;
    }

    @Nullable
    RaftLeadership leadership() {
        return leadership;
    }

    /** Whether this peer believes that it is the leader, and accepts commands. */
    boolean leads() {
        return leadership != null && leadership.isReady();
    }

    Lease lease(LeaseName name) {
        return state.lease(name, clock.now(machine.nanos()));
    }

    GroupReport report() {
        if (!log.isOpen()) {
            return new GroupReport.None();
        }
        RaftConf conf = log.conf();
        return new GroupReport.Part(leadership == null ? log.lastTerm() : log.term(), leader,
                Set.copyOf(conf.electors()), Set.copyOf(conf.listeners()), log.last() - 1);
    }

    /** Restores the latest snapshot, and starts as a follower. */
    void resume() {
        byte[] kept = log.snapshot();
        if (kept != null) {
            restore(kept);
        }
        follow(log.term(), null);
    }

    /** Leaves the group, and discards the log and state. */
    void leave() {
        end(null);
        role = Role.FOLLOWER;
        leader = null;
        log.forget();
        state = new GroupState();
        applied = 0;
        committed = 0;
    }

    private void restore(byte[] kept) {
        state = SnapshotCodec.decode(kept);
        clock.restored(state.nanos(), machine.nanos());
        applied = log.base();
        committed = log.base();
        group.safety().restored(applied, kept, id);
    }

    Timeouts timeouts() {
        return timeouts;
    }

    private void adjustTimeouts() {
        long silence = leadership == null ? machine.nanos() - heardAt : leadership.silenceOfQuorum();
        timeouts = backoff.observe(new Observation(leadership != null, leader != null, log.term(), voteRequests,
                Duration.ofNanos(silence)), machine.nanos());
        machine.after(BETWEEN_ADJUSTMENTS, this::adjustTimeouts);
    }

    private void watch() {
        if (watching) {
            return;
        }
        watching = true;
        machine.after(Duration.ofNanos(electionDue - machine.nanos()), () -> {
            watching = false;
            if (!log.isOpen() || role == Role.LEADER) {
                return;
            }
            if (electionDue - machine.nanos() <= 0) {
                leader = null;
                campaign(true);
            }
            watch();
        });
    }

    private void wait(long shortest, long longest) {
        electionDue = machine.nanos() + world.between(shortest, longest);
        watch();
    }

    private void resetElectionTimer() {
        wait(timeouts.shortest().toNanos(), timeouts.longest().toNanos());
    }

    /** Campaigns at once if the leader's port refuses connections, which indicates a crash. */
    void refused(String by) {
        if (log.isOpen() && role == Role.FOLLOWER && by.equals(leader)) {
            world.note(() -> id + "   is refused by " + by);
            leader = null;
            campaign(false);
        }
    }

    /** Handles the leader's TimeoutNow request. */
    void takeOver(String from, long term) {
        if (log.isOpen() && role == Role.FOLLOWER && term == log.term() && from.equals(leader)) {
            campaign(false);
        }
    }

    /**
     * Starts an election.
     *
     * @param preVote whether to run a pre-vote first, so that a node that cannot win does not raise the term
     */
    private void campaign(boolean preVote) {
        resetElectionTimer();
        RaftConf conf = log.conf();
        if (!conf.votes(id)) {
            return;
        }
        role = Role.CANDIDATE;
        leader = null;
        inPreVote = preVote;
        granted.clear();
        granted.add(id);
        int mine = ++round;
        if (!preVote) {
            log.raise(log.term() + 1);
            log.vote(id);
            world.count(Occurrence.TERMS);
        }
        long term = preVote ? log.term() + 1 : log.term();
        long lastTerm = log.lastTerm();
        long last = log.last();
        world.note(
                () -> id + "   " + (preVote ? "starts a pre-vote" : "campaigns") + " in term " + term + ", log ends at "
                        + lastTerm + "." + last);
        for (String other : conf.electors()) {
            if (!other.equals(id)) {
                group.send(host, other, peer -> peer.onAskedForVote(this, term, preVote, lastTerm, last, mine));
            }
        }
        count();
    }

    private void onAskedForVote(RaftPeer from, long term, boolean preVote, long lastTerm, long last,
            int itsRound) {
        if (!log.isOpen()) {
            return;
        }
        voteRequests++;
        String candidate = from.id;
        RaftConf conf = log.conf();
        boolean asGood = !rules.comparesLogs() || lastTerm > log.lastTerm()
                || (lastTerm == log.lastTerm() && last >= log.last());
        boolean known = conf.votes(candidate) && conf.votes(id);
        boolean yes;
        if (preVote) {
            yes = known && asGood && term > log.term() && !hearsLeader();
        } else {
            if (conf.votes(candidate) && term > log.term()) {
                follow(term, null);
            }
            yes = known && asGood && term == log.term() && role != Role.LEADER
                    && (log.vote() == null || candidate.equals(log.vote()));
            if (yes) {
                log.vote(candidate);
                resetElectionTimer();
            }
        }
        boolean grants = yes;
        long mine = log.term();
        world.note(() -> id + "   " + (grants ? "votes" : "does not vote") + " for " + candidate + " in term " + term);
        group.answer(host, from, () -> from.onVote(id, itsRound, grants, mine));
        if (grants && !preVote) {
            group.maybeCrash(host, 4);
        }
    }

    private boolean hearsLeader() {
        return role == Role.LEADER || (leader != null && machine.nanos() - heardAt < timeouts.shortest().toNanos());
    }

    private void onVote(String from, int itsRound, boolean yes, long term) {
        if (!log.isOpen()) {
            return;
        }
        if (term > log.term()) {
            follow(term, null);
        } else if (role == Role.CANDIDATE && itsRound == round && yes) {
            granted.add(from);
            count();
        }
    }

    private void count() {
        if (!log.conf().majority(granted::contains)) {
            return;
        }
        if (inPreVote) {
            campaign(false);
        } else {
            lead();
        }
    }

    private void lead() {
        role = Role.LEADER;
        setLeader(id);
        group.safety().leads(id, log);
        RaftLeadership mine = new RaftLeadership(this);
        leadership = mine;
        mine.begin();
    }

    /**
     * Becomes a follower.
     *
     * @param term the current term or a higher one
     * @param whom the leader of that term; null if unknown
     */
    void follow(long term, @Nullable String whom) {
        boolean higher = term > log.term();
        if (higher) {
            log.raise(term);
        }
        if (role == Role.LEADER) {
            end(whom);
        }
        role = Role.FOLLOWER;
        if (whom != null) {
            setLeader(whom);
            heardAt = machine.nanos();
            resetElectionTimer();
        } else {
            if (higher || id.equals(leader)) {
                leader = null;
            }
            if (!watching) {
                resetElectionTimer();
            }
        }
    }

    private void end(@Nullable String next) {
        RaftLeadership over = leadership;
        leadership = null;
        if (over == null) {
            return;
        }
        world.note(() -> id + "   steps down in term " + over.term());
        over.end(next);
        if (log.term() > over.term() && world.chance(0.2)) {
            // Model a race: a command accepted while this node led is timestamped only after the term has changed, and
            // rejected later.
            rules.stamp(clock, log.term(), machine);
        }
    }

    private void setLeader(String next) {
        if (!next.equals(leader)) {
            leader = next;
            world.count(Occurrence.LEADERS_FOLLOWED);
            host.leaderChanged(this, next);
        }
    }

    /** An AppendEntries request. */
    record Append(long term, long before, long termBefore, List<RaftEntry> entries, long committed,
            RaftLeadership.Sent sent) {}

    /** An InstallSnapshot request. The byte array is never modified or compared. */
    @SuppressWarnings("ArrayRecordComponent")
    record Install(long term, long index, long termThere, RaftConf conf, byte[] state,
            RaftLeadership.Sent sent) {}

    void onAppend(RaftPeer from, Append append) {
        if (!log.isOpen()) {
            return;
        }
        if (append.term < log.term() || (role == Role.LEADER && append.term == log.term())) {
            acknowledge(from, false, 0, append.sent);
            return;
        }
        follow(append.term, from.id);
        if (append.before > log.last()
                || (append.before >= log.base() && log.termAt(append.before) != append.termBefore)) {
            acknowledge(from, false, Math.min(log.last(), append.before - 1), append.sent);
            return;
        }
        for (RaftEntry entry : append.entries) {
            if (entry.index() <= log.base()) {
                continue;
            }
            RaftEntry mine = log.entry(entry.index());
            if (mine != null && mine.term() != entry.term()) {
                if (entry.index() <= committed) {
                    group.safety().replaced(id, mine, entry);
                }
                log.truncate(entry.index());
                mine = null;
            }
            if (mine == null) {
                log.append(entry);
                received.put(entry, machine.nanos());
            }
        }
        long match = append.before + append.entries.size();
        RaftLeadership.Sent sent = append.sent;
        if (rules.acknowledgesWhatIsWritten()) {
            write(match, () -> acknowledge(from, true, match, sent));
        } else {
            write(match, () -> {});
            acknowledge(from, true, match, sent);
        }
        commit(Math.min(append.committed, match));
    }

    void onInstall(RaftPeer from, Install install) {
        if (!log.isOpen()) {
            return;
        }
        if (install.term < log.term() || (role == Role.LEADER && install.term == log.term())) {
            acknowledge(from, false, 0, install.sent);
            return;
        }
        follow(install.term, from.id);
        if (install.index > committed) {
            world.note(() -> id + "   installs the snapshot at " + install.index + " from " + from.id);
            world.count(Occurrence.STATES_SENT);
            log.install(install.index, install.termThere, install.conf, install.state);
            restore(install.state);
            // The snapshot may include releases of which no candidate was notified.
            machine.later(0, listeners::wakeAll);
        }
        acknowledge(from, true, install.index, install.sent);
    }

    private void acknowledge(RaftPeer to, boolean yes, long index, RaftLeadership.Sent sent) {
        long term = log.term();
        group.answer(host, to, () -> to.onAcknowledged(term, yes, index, sent));
        if (yes && index > committed) {
            group.maybeCrash(host, 0.1);
        }
    }

    private void onAcknowledged(long term, boolean yes, long index, RaftLeadership.Sent sent) {
        if (!log.isOpen()) {
            return;
        }
        if (term > log.term()) {
            follow(term, null);
        } else if (leadership != null && term == leadership.term()) {
            leadership.acknowledged(yes, index, sent);
        }
    }

    /** Runs an action once the log is durable up to an index, unless that entry has been overwritten by then. */
    void write(long index, Runnable then) {
        long delay = index <= log.written() ? 0 : host.writeTime();
        if (delay == 0) {
            log.written(index);
            then.run();
            return;
        }
        RaftEntry last = log.entry(index);
        machine.later(delay, () -> {
            if (log.isOpen() && (index <= log.base() || log.entry(index) == last)) {
                log.written(index);
                then.run();
            }
        });
    }

    /** Advances the commit index, and applies the newly committed entries. */
    void commit(long index) {
        if (index <= committed) {
            return;
        }
        for (long i = committed + 1; i <= index; i++) {
            group.safety().committed(id, log.term(), Objects.requireNonNull(log.entry(i)));
        }
        committed = index;
        if (applying) {
            return;
        }
        applying = true;
        while (applied < committed) {
            apply(Objects.requireNonNull(log.entry(applied + 1)));
        }
        applying = false;
        if (applied - log.base() >= group.snapshotEvery()) {
            world.count(Occurrence.SNAPSHOTS);
            log.compact(applied, SnapshotCodec.encode(state));
        }
    }

    private void apply(RaftEntry entry) {
        applied = entry.index();
        Long arrival = received.remove(entry);
        CommandCodec.Logged logged = entry.command();
        Reply reply = null;
        if (logged != null) {
            Stamp stamp = logged.stamp(entry.term(), entry.index());
            GroupState.Outcome outcome = state.apply(logged.command(), stamp);
            rules.carriedOut(clock, stamp, entry.isBy(this), arrival == null ? machine.nanos() : arrival);
            reply = outcome.reply();
            group.safety().applied(id, entry, reply, state);
            outcome.freed().forEach(lease -> machine.later(0, () -> listeners.wake(lease)));
        }
        if (leadership != null) {
            leadership.applied(entry, reply);
        }
        host.applied(this);
    }

    /** Appends a command if this peer is the leader, and otherwise responds with a leader hint. */
    void propose(Command command, Consumer<Answer> answer) {
        if (leadership == null || !leadership.propose(command, answer)) {
            answer.accept(new Answer.Elsewhere(leader));
        }
    }

    CommandCodec.Logged stamped(Command command) {
        return new CommandCodec.Logged(rules.stamp(clock, log.term(), machine), machine.wall() / 1_000_000, command);
    }
}
