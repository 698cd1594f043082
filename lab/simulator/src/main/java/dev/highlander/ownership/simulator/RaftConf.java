package dev.highlander.ownership.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A Raft membership configuration, as sorted lists of ids.
 *
 * @param voters the voters
 * @param old the previous voters during joint consensus, when a quorum needs a majority of both lists; otherwise empty
 * @param listeners the non-voters
 */
record RaftConf(List<String> voters, List<String> old, List<String> listeners) {
    /** The configuration of a node that knows no members yet. */
    static final RaftConf NOBODY = new RaftConf(List.of(), List.of(), List.of());

    RaftConf {
        voters = List.copyOf(new TreeSet<>(voters));
        old = List.copyOf(new TreeSet<>(old));
        listeners = List.copyOf(new TreeSet<>(listeners));
    }

    static RaftConf of(List<String> voters) {
        return new RaftConf(voters, List.of(), List.of());
    }

    boolean isStable() {
        return old.isEmpty();
    }

    boolean votes(String id) {
        return voters.contains(id) || old.contains(id);
    }

    boolean majority(Predicate<String> agrees) {
        return most(voters, agrees) && (old.isEmpty() || most(old, agrees));
    }

    /** All members to which the log is replicated. */
    List<String> everybody() {
        TreeSet<String> all = new TreeSet<>(voters);
        all.addAll(old);
        all.addAll(listeners);
        return List.copyOf(all);
    }

    /** The old and the new voters. */
    List<String> electors() {
        TreeSet<String> all = new TreeSet<>(voters);
        all.addAll(old);
        return List.copyOf(all);
    }

    RaftConf with(String id, boolean vote) {
        RaftConf rest = without(id);
        List<String> more = new ArrayList<>(vote ? rest.voters : rest.listeners);
        more.add(id);
        return vote ? new RaftConf(more, List.of(), rest.listeners) : new RaftConf(rest.voters, List.of(), more);
    }

    RaftConf without(String id) {
        return new RaftConf(voters.stream().filter(other -> !other.equals(id)).toList(), List.of(),
                listeners.stream().filter(other -> !other.equals(id)).toList());
    }

    /** The joint configuration for the change to {@code next}. */
    RaftConf joint(RaftConf next) {
        return new RaftConf(next.voters, voters, next.listeners);
    }

    /** The final configuration that follows this joint one. */
    RaftConf settled() {
        return new RaftConf(voters, List.of(), listeners);
    }

    private static boolean most(List<String> ids, Predicate<String> agrees) {
        return ids.stream().filter(agrees).count() * 2 > ids.size();
    }
}
