package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.membership.Absences;
import dev.highlander.ownership.raft.membership.MembershipRules;
import dev.highlander.ownership.raft.state.CommandCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes and removes members while this node is the leader, as {@link MembershipRules} decides. Runs on the thread of
 * the {@link GroupLifecycle}.
 */
final class MembershipManager {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipManager.class);
    /** A listener that lags by at most this many entries has caught up. */
    private static final long CAUGHT_UP = 64;
    /**
     * A member is responsive if it has responded within this many election timeouts, each of which spans several
     * heartbeats.
     */
    private static final int HEARD_WITHIN_ELECTIONS = 4;

    private final String group;
    private final RaftReplica replica;
    private final RaftConfig config;
    private final Function<List<RaftMember>, RaftAdmin> connect;
    private final MembershipRules rules;
    private final Absences absences = new Absences();
    private String lastUnpromoted = "";
    private List<String> unreplicated = List.of();

    MembershipManager(RaftReplica replica, RaftConfig config, Function<List<RaftMember>, RaftAdmin> connect) {
        this.group = replica.group();
        this.replica = replica;
        this.config = config;
        this.connect = connect;
        this.rules = new MembershipRules(config.removalGrace(),
                config.electionMax().multipliedBy(HEARD_WITHIN_ELECTIONS), CAUGHT_UP);
    }

    /** Makes the next change that is due, if any. */
    void manage() throws InterruptedException {
        RaftStatus status = replica.status();
        stepDownIfReplicationStopped(status);
        if (!unreplicated.isEmpty()) {
            return;
        }
        List<String> ids = status.members().stream().map(RaftStatus.Peer::id).toList();
        long now = System.nanoTime();
        List<RaftMember> discovered = List.of();
        if (config.discovery().watched()) {
            discovered = discovered();
            Set<String> names = discovered.stream().map(RaftMember::id).collect(Collectors.toSet());
            List<String> voters = status.members().stream().filter(RaftStatus.Peer::votes).map(RaftStatus.Peer::id)
                    .toList();
            absences.answered(MembershipRules.believable(names, config.id(), voters) ? names : null, ids, now);
        }
        List<MembershipRules.Member> members = status.members().stream()
                .map(peer -> new MembershipRules.Member(peer.id(), peer.votes(),
                        peer.silentMillis() < 0 ? Duration.ofDays(1) : Duration.ofMillis(peer.silentMillis()),
                        peer.match() < 0 ? null : Math.max(0, status.committed() - peer.match()),
                        absences.of(peer.id(), now)))
                .toList();
        MembershipRules.Change change = rules.next(members).orElse(null);
        if (change == null) {
            return;
        }
        if (change instanceof MembershipRules.Change.Promote(String member)
                && replica.versions().getOrDefault(member, CommandCodec.OLDEST) < replica.version()) {
            waitToPromote(member);
            return;
        }
        LOG.info("group={} event=raft-changes-members change={}", group, change);
        List<RaftMember> seeds = status.members().stream()
                .map(peer -> RaftMember.parse(peer.id() + "=" + peer.address()))
                .toList();
        try (RaftAdmin admin = connect.apply(seeds)) {
            switch (change) {
                case MembershipRules.Change.Promote(String member) -> admin.promote(member);
                case MembershipRules.Change.Remove(String member) -> admin.remove(member);
            }
        }
    }

    /**
     * Starts a new term if replication to a non-voter has stopped. When a join times out, Ratis stops replicating to
     * the other non-voters too, until the next term. The condition must be seen twice, because Ratis also restarts an
     * appender after an error.
     */
    private void stepDownIfReplicationStopped(RaftStatus status) {
        List<String> before = unreplicated;
        unreplicated = RaftAdmin.unreplicated(status);
        if (unreplicated.stream().anyMatch(before::contains)) {
            LOG.warn("group={} event=raft-not-replicated members={} next=\"starts a new term\"", group, unreplicated);
            replica.endTerm().whenComplete((ignored, failure) -> {
                if (failure != null) {
                    LOG.warn("group={} event=raft-step-down-failed reason=\"{}\"", group, RaftAdmin.reason(failure));
                }
            });
        }
    }

    /** Logs once that a member has caught up, but has not announced support for the group's format version. */
    private void waitToPromote(String member) {
        if (!lastUnpromoted.equals(member)) {
            lastUnpromoted = member;
            LOG.info("group={} event=raft-not-promoted member={} reads={} expected={}", group, member,
                    replica.versions().get(member), replica.version());
        }
    }

    private List<RaftMember> discovered() {
        try {
            return config.discovery().members();
        } catch (IOException e) {
            LOG.debug("group={} event=raft-discovery-failed", group, e);
            return List.of();
        }
    }
}
