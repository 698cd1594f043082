package dev.highlander.ownership.raft.election;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has exited, without waiting for the election timeout. An exit is
 * detected when the connection closes and the leader's port refuses a new one.
 *
 * <p>A follower that detects this asks the other voters for their last log entries. The voter with the most up-to-date
 * log campaigns at once, without a pre-vote, as if it had received {@code TimeoutNow} (Ongaro's thesis, 3.10). The
 * lowest id wins a tie, and the other tied voters campaign after a short delay if it has not.
 *
 * <p>Safety does not depend on this, since Raft lets a node campaign at any time. If a firewall refuses connections to
 * a live leader, the cost is one unnecessary election. A partitioned or paused leader does not refuse connections, so
 * the normal election timeout applies.
 */
public final class PromptElections {
    private static final Logger LOG = LoggerFactory.getLogger(PromptElections.class);
    /** The number of probes. An exiting process may close its connections before its listening socket. */
    private static final int PROBES = 5;
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(5);

    private final RaftServer server;
    private final Collection<RaftGroupId> groups;
    private final TimeSource time;
    private final Duration step;
    private final Duration longest;
    private volatile boolean closed;

    /**
     * Creates an instance for one node.
     *
     * @param step how long a voter that loses a tie waits for the winner to campaign
     * @param longest the timeout of probes and queries, after which the normal election timeout has fired anyway
     */
    public PromptElections(RaftServer server, Collection<RaftGroupId> groups, TimeSource time, Duration step,
            Duration longest) {
        this.server = server;
        this.groups = List.copyOf(groups);
        this.time = time;
        this.step = step;
        this.longest = longest;
    }

    /** What a voter does after the leader has exited. */
    public enum Decision {
        /** Campaign now: this node is the best candidate. */
        STAND,
        /** Campaign after a delay: a voter with an equal log has precedence, but may not have noticed the exit. */
        STAND_LATER,
        /** Wait for the election timeout: another voter has a more up-to-date log, or no quorum responded. */
        WAIT
    }

    /**
     * Decides whether this node campaigns.
     *
     * @param self this node
     * @param own its last log entry
     * @param others the last log entries of the other voters that responded
     * @param voters the number of voters, including the failed leader
     */
    public static Decision decide(RaftPeerId self, TermIndex own, Map<RaftPeerId, TermIndex> others, int voters) {
        if (2 * (others.size() + 1) <= voters) {
            return Decision.WAIT;
        }
        boolean first = true;
        for (Map.Entry<RaftPeerId, TermIndex> other : others.entrySet()) {
            int more = other.getValue().compareTo(own);
            if (more > 0) {
                return Decision.WAIT;
            }
            first &= more < 0 || self.toString().compareTo(other.getKey().toString()) < 0;
        }
        return first ? Decision.STAND : Decision.STAND_LATER;
    }

    /** Handles the loss of the connection to a peer. Does not block. */
    public void disconnected(RaftPeerId peer) {
        begin(() -> probe(peer, 1));
    }

    /** Stops starting new probes and elections. */
    public void close() {
        closed = true;
    }

    private void begin(Runnable task) {
        if (closed) {
            return;
        }
        LibraryThreads.named("raft-prompt-election").start(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                if (!closed) {
                    // The normal election timeout still applies.
                    LOG.warn("event=raft-prompt-election-failed node={}", server.getId(), e);
                }
            }
        });
    }

    private void probe(RaftPeerId peer, int attempt) {
        List<RaftServer.Division> led = ledBy(peer);
        if (led.isEmpty()) {
            return;
        }
        if (refuses(led.getFirst(), peer)) {
            led.forEach(division -> begin(() -> replaceLeader(division, peer)));
        } else if (attempt < PROBES) {
            time.after(PROBE_INTERVAL, () -> begin(() -> probe(peer, attempt + 1)));
        }
    }

    private List<RaftServer.Division> ledBy(RaftPeerId leader) {
        List<RaftServer.Division> led = new ArrayList<>();
        for (RaftGroupId group : groups) {
            try {
                RaftServer.Division division = server.getDivision(group);
                if (follows(division, leader)) {
                    led.add(division);
                }
            } catch (IOException e) {
                // This node is not, or no longer, in the group.
                LOG.trace("raft group {} is not open on this node", group, e);
            }
        }
        return led;
    }

    /**
     * Whether this node follows the leader and has an entry of its term. Without one, Ratis would reject the election
     * request as stale.
     */
    private static boolean follows(RaftServer.Division division, RaftPeerId leader) {
        DivisionInfo info = division.getInfo();
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return info.isFollower() && leader.equals(info.getLeaderId()) && last != null
                && last.getTerm() == info.getCurrentTerm();
    }

    private boolean refuses(RaftServer.Division division, RaftPeerId peer) {
        RaftPeer known = division.getRaftConf().getPeer(peer, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        if (known == null) {
            return false;
        }
        RaftMember member = RaftMember.parse(known.getId() + "=" + known.getAddress());
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.host(), member.port()), Math.toIntExact(longest.toMillis()));
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            // Without a response, the leader may still be alive.
            return false;
        }
    }

    private void replaceLeader(RaftServer.Division division, RaftPeerId leader) {
        long term = division.getInfo().getCurrentTerm();
        TermIndex own = division.getRaftLog().getLastEntryTermIndex();
        if (own == null) {
            return;
        }
        List<RaftPeerId> others = division.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER).stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(leader) && !id.equals(server.getId())).toList();
        Map<RaftPeerId, RequestVoteReplyProto> answers = requestPreVotes(division.getMemberId(), others, term, own);
        if (anotherCampaigns(answers, term)) {
            return;
        }
        Map<RaftPeerId, TermIndex> ends = new HashMap<>();
        answers.forEach((other, answer) -> ends.put(other, TermIndex.valueOf(answer.getLastEntry())));
        switch (decide(server.getId(), own, ends, others.size() + 2)) {
            case STAND -> campaign(division, leader, term);
            case STAND_LATER -> time.after(step, () -> begin(() -> {
                // Check again, since the preferred voter's vote request may still be in flight. Two candidates would
                // split the vote.
                if (!anotherCampaigns(requestPreVotes(division.getMemberId(), others, term, own), term)) {
                    campaign(division, leader, term);
                }
            }));
            case WAIT ->
                LOG.debug(
                        "raft group {}: not campaigning, since a peer's log is ahead of {} or no quorum responded: {}",
                        division, own, ends);
        }
    }

    /** Whether another voter is already campaigning, as its higher term shows. */
    private static boolean anotherCampaigns(Map<RaftPeerId, RequestVoteReplyProto> answers, long term) {
        return answers.values().stream().anyMatch(answer -> answer.getTerm() > term);
    }

    /**
     * Sends pre-vote requests. They change no state, and each response carries the voter's term and last log entry,
     * whether granted or not.
     */
    private Map<RaftPeerId, RequestVoteReplyProto> requestPreVotes(RaftGroupMemberId self, List<RaftPeerId> others,
            long term,
            TermIndex own) {
        Executor asking = question -> LibraryThreads.named("raft-prompt-question").start(question);
        Map<RaftPeerId, CompletableFuture<Optional<RequestVoteReplyProto>>> asked = new HashMap<>();
        for (RaftPeerId other : others) {
            RequestVoteRequestProto question = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(
                            ClientProtoUtils.toRaftRpcRequestProtoBuilder(self.getPeerId().toByteString(), other,
                                    self.getGroupId()).setCallId(CallId.getAndIncrement()))
                    .setCandidateTerm(term + 1).setCandidateLastEntry(own.toProto()).setPreVote(true).build();
            asked.put(other, CompletableFuture.supplyAsync(() -> answer(question), asking)
                    .completeOnTimeout(Optional.empty(), longest.toMillis(), TimeUnit.MILLISECONDS));
        }
        Map<RaftPeerId, RequestVoteReplyProto> answers = new HashMap<>();
        asked.forEach((other, answer) -> answer.join().ifPresent(found -> answers.put(other, found)));
        return answers;
    }

    private Optional<RequestVoteReplyProto> answer(RequestVoteRequestProto question) {
        try {
            return Optional.of(server.getServerRpc().requestVote(question));
        } catch (IOException | StatusRuntimeException e) {
            // This voter is unreachable too.
            return Optional.empty();
        }
    }

    private void campaign(RaftServer.Division division, RaftPeerId leader, long term) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null || !follows(division, leader) || division.getInfo().getCurrentTerm() != term) {
            return;
        }
        LOG.info("event=raft-stands group={} node={} term={} reason=\"the leader's process has ended\" leader={}",
                division.getMemberId().getGroupId().getUuid(), server.getId(), term + 1, leader);
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(leader.toByteString(), server.getId(),
                        division.getMemberId().getGroupId()).setCallId(CallId.getAndIncrement()))
                .setLeaderLastEntry(last.toProto()).build();
        try {
            server.startLeaderElection(request);
        } catch (IOException e) {
            LOG.info("event=raft-stands-not node={} reason=\"{}\"", server.getId(), e.getMessage());
        }
    }
}
