package dev.highlander.ownership.raft.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the leader's next membership change, without I/O. It changes one member at a time, so that consecutive
 * quorums overlap.
 *
 * <p>A listener (non-voter) is promoted once it is responsive and has caught up. A member is removed only if all of
 * these hold:
 * <ul>
 * <li>It has not responded to the leader for the whole grace period.
 * <li>Discovery has omitted it for the whole grace period, while listing the leader and a majority of the voters.
 * <li>A majority of the remaining voters is responsive.
 * </ul>
 *
 * <p>A failed, empty or partial discovery result therefore never removes a live member, and no change leaves the group
 * without a quorum.
 */
public final class MembershipRules {
    private final Duration grace;
    private final Duration heardWithin;
    private final long gap;

    /**
     * Creates the rules.
     *
     * @param grace how long a member must be missing before it is removed
     * @param heardWithin how recently a member must have responded to count as responsive
     * @param gap how many entries a listener may lag and still be promoted
     */
    public MembershipRules(Duration grace, Duration heardWithin, long gap) {
        this.grace = grace;
        this.heardWithin = heardWithin;
        this.gap = gap;
    }

    /** A change to one member. */
    public sealed interface Change {
        /** Returns the member's id. */
        String id();

        /** Promotes a listener to a voter. */
        record Promote(String id) implements Change {}

        /** Removes a member. */
        record Remove(String id) implements Change {}
    }

    /**
     * The leader's view of a member.
     *
     * @param id its id
     * @param votes whether it is a voter
     * @param silent the time since its last response; zero for the leader itself
     * @param behind how many committed entries it lacks; null if not yet known
     * @param unlisted how long plausible discovery results have omitted it; null if it is listed, or the member list is
     *     static
     */
    public record Member(String id, boolean votes, Duration silent, @Nullable Long behind,
            @Nullable Duration unlisted) {}

    /** Returns the next change; empty if none is needed or safe yet. */
    public Optional<Change> next(Collection<Member> members) {
        for (Member member : members) {
            if (gone(member) && hasQuorumWithout(member, members)) {
                return Optional.of(new Change.Remove(member.id()));
            }
        }
        for (Member member : members) {
            if (!member.votes() && member.unlisted() == null && isResponsive(member) && member.behind() != null
                    && member.behind() <= gap) {
                return Optional.of(new Change.Promote(member.id()));
            }
        }
        return Optional.empty();
    }

    /** Returns whether a discovery result is plausible: it lists the leader and a majority of the voters. */
    public static boolean believable(Set<String> named, String leader, Collection<String> voters) {
        long known = voters.stream().filter(named::contains).count();
        return named.contains(leader) && known * 2 > voters.size();
    }

    private boolean gone(Member member) {
        return member.unlisted() != null && member.unlisted().compareTo(grace) >= 0
                && member.silent().compareTo(grace) >= 0;
    }

    private boolean isResponsive(Member member) {
        return member.silent().compareTo(heardWithin) <= 0;
    }

    private boolean hasQuorumWithout(Member gone, Collection<Member> members) {
        List<Member> left = new ArrayList<>();
        for (Member member : members) {
            if (member.votes() && !member.id().equals(gone.id())) {
                left.add(member);
            }
        }
        long present = left.stream().filter(this::isResponsive).count();
        // Committing the change also needs a majority of the current voters.
        int now = left.size() + (gone.votes() ? 1 : 0);
        return present * 2 > left.size() && present * 2 > now;
    }
}
