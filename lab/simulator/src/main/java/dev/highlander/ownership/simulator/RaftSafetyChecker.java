package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.GroupState;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.raft.state.SnapshotCodec;
import dev.highlander.ownership.simulator.Violation.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks Raft's safety properties against a global view of the committed log: election safety, leader completeness,
 * state machine safety and linearizable reads.
 */
final class RaftSafetyChecker {
    /** Whole states are compared at this interval of entries. Replies are compared for every entry. */
    private static final int COMPARED_EVERY = 8;

    private final World world;
    private final InvariantChecker checker;
    private final Map<LeaseName, StoreGeneration> generations = new HashMap<>();
    private final List<RaftEntry> entries = new ArrayList<>();
    /** The term in which each entry was committed. */
    private final List<Long> terms = new ArrayList<>();
    private final Map<Long, Reply> replies = new HashMap<>();
    private final Map<Long, byte[]> states = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();
    private RaftConf conf = RaftConf.NOBODY;
    private long told;
    private long generation;

    RaftSafetyChecker(SimulationContext context) {
        this.world = context.world();
        this.checker = context.checker();
        context.leases().forEach(lease -> generations.put(lease, new StoreGeneration()));
    }

    /** The number of committed entries. */
    long size() {
        return entries.size();
    }

    /** The latest committed configuration; empty if there is none yet. */
    RaftConf conf() {
        return conf;
    }

    /** Resets the checker after all nodes have lost their logs, since they will form a new group. */
    void forgotten() {
        for (Map.Entry<LeaseName, StoreGeneration> generation : generations.entrySet()) {
            generation.setValue(checker.rolledBack(generation.getKey(), generation.getValue(), Epoch.NONE));
        }
        entries.clear();
        terms.clear();
        replies.clear();
        states.clear();
        leaders.clear();
        conf = RaftConf.NOBODY;
        told = 0;
        generation++;
    }

    /** Whether a leader has ever been elected. */
    boolean hasBegun() {
        return !leaders.isEmpty();
    }

    /** How many times all nodes have lost their logs. */
    long generation() {
        return generation;
    }

    /** Checks election safety and leader completeness for a new leader. */
    void leads(String id, RaftLog log) {
        String other = leaders.putIfAbsent(log.term(), id);
        if (other != null) {
            checker.violated(Rule.ONE_LEADER, "term " + log.term() + ": " + other + " and " + id + " both lead");
        }
        for (long index = log.base() + 1; index <= entries.size(); index++) {
            RaftEntry agreed = entries.get((int) index - 1);
            // A leader whose votes arrive late need not have entries that were committed in a later term.
            if (terms.get((int) index - 1) < log.term() && log.entry(index) != agreed) {
                checker.violated(Rule.COMMITTED_STAYS, id + " leads in term " + log.term() + " without " + agreed
                        + ", which was committed; it has " + log.entry(index));
                return;
            }
        }
    }

    /** Records that a node, in the given term, considers an entry committed. */
    void committed(String id, long term, RaftEntry entry) {
        int index = (int) entry.index();
        if (index == entries.size() + 1) {
            entries.add(entry);
            terms.add(term);
            RaftConf next = entry.conf();
            if (next != null) {
                conf = next;
            }
        } else if (index > entries.size() || entries.get(index - 1) != entry) {
            checker.violated(Rule.COMMITTED_STAYS, id + " commits " + entry + " after "
                    + (index > entries.size() ? entries.size() + " entries" : entries.get(index - 1)));
        }
    }

    /** Reports that a node overwrote a committed entry. */
    void replaced(String id, RaftEntry before, RaftEntry after) {
        checker.violated(Rule.COMMITTED_STAYS, id + " replaces " + before + ", which was committed, by " + after);
    }

    /** Checks that applying an entry has the same result on every node. */
    void applied(String id, RaftEntry entry, Reply reply, GroupState state) {
        Reply before = replies.putIfAbsent(entry.index(), reply);
        if (before == null) {
            notifyChecker(entry, reply);
        } else if (!before.equals(reply)) {
            checker.violated(Rule.STATES_AGREE, entry + " was answered " + before + ", and on " + id + " " + reply);
        }
        if (entry.index() % COMPARED_EVERY == 0) {
            compare(entry.index(), SnapshotCodec.encode(state), id);
        }
    }

    /** Checks the state that a node restored from a snapshot. */
    void restored(long index, byte[] state, String id) {
        compare(index, SnapshotCodec.encode(SnapshotCodec.decode(state)), id);
    }

    private void compare(long index, byte[] state, String id) {
        byte[] before = states.putIfAbsent(index, state);
        if (before != null && !Arrays.equals(before, state)) {
            checker.violated(Rule.STATES_AGREE, "after " + index + " entries the state of " + id + " differs");
        }
    }

    /** The highest revision that any client has observed. A read that starts now must not return a lower one. */
    long told() {
        return told;
    }

    /** Records that a client has observed this revision. */
    void told(long index) {
        told = Math.max(told, index);
    }

    /** Checks the result of a read that started after revision {@code newest} had been observed. */
    void read(String id, long newest, @Nullable Long revision) {
        long seen = revision == null ? 0 : revision;
        if (seen < newest) {
            checker.violated(Rule.READS_ARE_NEW, id + " read revision " + seen
                    + ", although revision " + newest + " was observed before the read started");
        }
        told(seen);
    }

    private void notifyChecker(RaftEntry entry, Reply reply) {
        Command command = Objects.requireNonNull(entry.command()).command();
        if (!(command instanceof Command.Leases(List<LeaseRequest> steps))
                || !(reply instanceof Reply.Leases(List<LeaseAnswer> answers))) {
            return;
        }
        for (int i = 0; i < steps.size(); i++) {
            LeaseRequest request = steps.get(i);
            LeaseAnswer answer = answers.get(i);
            world.note(() -> "group    " + entry.term() + "." + entry.index() + " " + request + " -> " + answer);
            StoreGeneration generation = Objects.requireNonNull(generations.get(request.lease()));
            if (answer instanceof LeaseAnswer.Granted(Epoch epoch) && epoch.isAfter(generation.last())
                    && epoch.value() < entry.term()) {
                checker.violated(Rule.EPOCHS_GROW,
                        request.lease() + ": epoch " + epoch + " was granted in term " + entry.term());
            }
            checker.answered(request, answer, generation);
            if (request instanceof LeaseRequest.Advance advance && advance.atLeast().isAfter(generation.last())) {
                // Advancing the epoch revokes the current holder's lease.
                generations.put(request.lease(), checker.expiringEarly(request.lease(), generation));
            }
        }
    }
}
