package dev.highlander.ownership.raft.membership;

import dev.highlander.ownership.raft.RaftMember;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether a node without a log bootstraps a group, joins one, or waits. It is a pure function of the node's id,
 * the expected members, and their reports since the node started.
 *
 * <p>Raft is safe only if no voter forgets a vote or an entry. A node with an empty log cannot tell whether it is new
 * or has lost its log, so it never participates without consulting its peers:
 * <ul>
 * <li><b>A node bootstraps a group only if it knows that none exists.</b> Since this process started, every required
 *     peer must have reported that it has no log, or that it has just bootstrapped the same group and its log is empty.
 *     If a quorum including this node had ever committed an entry, one of those peers would have it. An unreachable
 *     peer might, so the node waits for it. It also waits one election timeout, during which a vote cast before its
 *     restart may be in flight.
 * <li><b>A node that is already listed as a voter has lost its log,</b> unless the group was bootstrapped after this
 *     process started. It first asks to be removed. That change needs a quorum without this node, and afterwards
 *     nothing depends on the lost state.
 * <li><b>A node that is not a voter joins as a listener</b> (a non-voter), and the leader promotes it once it has
 *     caught up. A majority of the voters must have responded, and none may list the node as a voter, because a deposed
 *     leader may report an outdated configuration.
 * </ul>
 *
 * <p>These are the rules for new servers, and for servers that lose their disks and rejoin as new ones, in Ongaro's
 * dissertation ("Consensus: Bridging Theory and Practice", 2014, sections 4.2.1 and 11.2).
 */
public final class Admission {
    private static final String REMEDY = "see 'highlander raft recover'. With logs in the memory of pods, delete all"
            + " the pods to start an empty group; Highlander's controllers start one by themselves";

    private Admission() {}

    /** What to do next. */
    public sealed interface Step {
        /** Bootstrap the group with these members. */
        record Begin(List<RaftMember> members) implements Step {
            public Begin {
                members = List.copyOf(members);
            }
        }

        /** Ask to be removed first: this node was a voter before it lost its log. */
        record Leave() implements Step {}

        /** Start with an empty log, and ask to be added as a listener unless already listed as one. */
        record Join(boolean listed) implements Step {}

        /** Wait. The reason includes the remedy, if there is one. */
        record Wait(String reason) implements Step {}
    }

    /**
     * Decides the next step.
     *
     * @param self this node's id
     * @param founding whether this node may bootstrap a group
     * @param reports the peers' current reports, by id
     * @param without the peers that have reported having no log at any time since this process started; nothing that
     *     they commit later can depend on this node's lost state
     */
    public static Step decide(String self, Founding founding, Map<String, GroupReport> reports, Set<String> without) {
        Optional<GroupReport.Part> found = newest(reports);
        if (found.isPresent()) {
            return found.get().voters().contains(self) && founding instanceof Founding.Allowed allowed
                    && bootstrappedSinceStart(self, allowed, without)
                            ? new Step.Begin(allowed.members())
                            : join(self, found.get(), reports);
        }
        for (GroupReport report : reports.values()) {
            if (report instanceof GroupReport.Part part && !part.isFresh()) {
                return new Step.Wait("the group exists, but has no leader: " + states(reports)
                        + "; its members must come back, or, if a majority has lost its logs, " + REMEDY);
            }
        }
        return switch (founding) {
            case Founding.Denied(String reason) -> new Step.Wait(reason + "; " + states(reports));
            case Founding.Allowed allowed -> begin(self, allowed, reports);
        };
    }

    private static boolean bootstrappedSinceStart(String self, Founding.Allowed founding, Set<String> without) {
        return founding.asked().stream().allMatch(id -> id.equals(self) || without.contains(id));
    }

    private static Step begin(String self, Founding.Allowed founding, Map<String, GroupReport> reports) {
        Set<String> missing = new TreeSet<>(founding.asked());
        missing.remove(self);
        for (Map.Entry<String, GroupReport> report : reports.entrySet()) {
            if (report.getValue() instanceof GroupReport.Part part && !part.voters().equals(founding.ids())) {
                return new Step.Wait(report.getKey() + " is bootstrapping a group of " + new TreeSet<>(part.voters())
                        + ", but this node is configured for " + founding.ids()
                        + "; expected the same members in both configurations");
            }
            if (!(report.getValue() instanceof GroupReport.Unknown)) {
                missing.remove(report.getKey());
            }
        }
        if (missing.isEmpty()) {
            return new Step.Begin(founding.members());
        }
        return new Step.Wait("to bootstrap a group, every member must confirm that none exists; no response from: "
                + String.join(", ", missing) + " (" + states(reports)
                + "); if they are permanently gone, see 'highlander raft recover'");
    }

    private static Step join(String self, GroupReport.Part group, Map<String, GroupReport> reports) {
        if (group.voters().contains(self)) {
            if (group.voters().size() <= 2) {
                return new Step.Wait("this node's log is lost, and the group of " + new TreeSet<>(group.voters())
                        + " has no quorum without it; " + REMEDY);
            }
            return new Step.Leave();
        }
        long heard = group.voters().stream().filter(voter -> reports.get(voter) instanceof GroupReport.Part).count();
        if (heard * 2 <= group.voters().size()) {
            return new Step.Wait("only " + heard + " of the voters " + new TreeSet<>(group.voters())
                    + " responded, expected a majority");
        }
        boolean counted = group.voters().stream().map(reports::get)
                .anyMatch(report -> report instanceof GroupReport.Part part && part.voters().contains(self));
        if (counted) {
            return new Step.Wait("some voters still list this node as a voter");
        }
        return new Step.Join(group.listeners().contains(self));
    }

    /** The most recent report, by term and then index, among the peers that know a leader. */
    private static Optional<GroupReport.Part> newest(Map<String, GroupReport> reports) {
        return reports.values().stream().filter(GroupReport.Part.class::isInstance).map(GroupReport.Part.class::cast)
                .filter(part -> part.leader() != null && !part.voters().isEmpty())
                .max(Comparator.comparingLong(GroupReport.Part::term)
                        .thenComparingLong(GroupReport.Part::last));
    }

    private static String states(Map<String, GroupReport> reports) {
        TreeSet<String> states = new TreeSet<>();
        reports.forEach((id, report) -> states.add(id + switch (report) {
            case GroupReport.Unknown(String reason) -> " does not answer, " + reason;
            case GroupReport.None ignored -> " has no log";
            case GroupReport.Part part -> part.isFresh() ? " is bootstrapping" : " is in term " + part.term();
        }));
        return states.isEmpty() ? "no other member is known" : String.join("; ", states);
    }
}
