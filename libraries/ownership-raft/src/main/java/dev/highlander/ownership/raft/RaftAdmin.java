package dev.highlander.ownership.raft;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.raft.membership.GroupReport;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.raft.state.ReplyCodec;
import dev.highlander.ownership.raft.tls.NodeTls;
import dev.highlander.ownership.raft.tls.TlsFiles;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * A client that inspects a Raft group and changes its membership, without being a member. Each method blocks for at
 * most the timeout of each request, and can be interrupted.
 */
public final class RaftAdmin implements AutoCloseable {
    private static final int TRIES = 10;
    private static final TimeDuration BETWEEN_TRIES = TimeDuration.valueOf(200, TimeUnit.MILLISECONDS);
    /** The number of attempts at a membership change, which fails if another one happens concurrently. */
    private static final int CHANGE_TRIES = 5;

    private final String group;
    private final RaftGroupId id;
    private final List<RaftMember> known;
    private final RaftProperties properties;
    private final Parameters parameters;
    private final Duration timeout;
    private final @Nullable RaftClient statusClient;
    /**
     * The address at which each member last responded. After a move, it differs from the one in the group's
     * configuration.
     */
    private final Map<RaftPeerId, RaftPeer> reached = new ConcurrentHashMap<>();

    /**
     * Connects to a group.
     *
     * @param group the group's name
     * @param known the seed members; the others are discovered
     * @param tls the mTLS files; null for plain text
     * @param time limits the logging of rejected connections to once a minute
     * @param timeout the timeout of each request
     * @throws IOException if the certificates cannot be read
     */
    public static RaftAdmin connect(String group, List<RaftMember> known, @Nullable TlsFiles tls, TimeSource time,
            Duration timeout) throws IOException {
        return new RaftAdmin(group, known, RatisSettings.client(timeout),
                RatisSettings.parameters(tls == null ? null : new NodeTls(tls, time)), timeout);
    }

    RaftAdmin(String group, List<RaftMember> known, RaftProperties properties, Parameters parameters,
            Duration timeout) {
        this.group = group;
        this.id = RatisSettings.groupId(group);
        this.known = List.copyOf(known);
        this.properties = properties;
        this.parameters = parameters;
        this.timeout = timeout;
        this.statusClient = known.isEmpty()
                ? null
                : client(known.stream().map(RatisSettings::peer).toList(), null, RetryPolicies.noRetry());
    }

    /**
     * One member's own view of the group.
     *
     * @param status null if the member did not respond, or is not in the group
     */
    public record MemberStatus(String id, String address, @Nullable RaftStatus status, GroupReport report) {}

    /** Queries the known members, and those that they name, in parallel. The result is sorted by id. */
    public List<MemberStatus> status() throws InterruptedException {
        Map<String, RaftPeer> peers = new LinkedHashMap<>();
        known.forEach(member -> peers.put(member.id(), RatisSettings.peer(member)));
        Map<String, MemberStatus> answers = new TreeMap<>(ask(peers.values()));
        Map<String, RaftPeer> told = new LinkedHashMap<>();
        for (MemberStatus answer : answers.values()) {
            if (answer.status() != null) {
                answer.status().members().forEach(member -> told.put(member.id(),
                        RaftPeer.newBuilder().setId(member.id()).setAddress(member.address()).build()));
            }
        }
        for (RaftPeer listed : told.values()) {
            MemberStatus first = answers.get(listed.getId().toString());
            if (first != null && first.report() instanceof GroupReport.Unknown
                    && !first.address().equals(listed.getAddress())) {
                MemberStatus second = askAtOtherAddress(listed);
                answers.put(first.id(), second.status() == null ? first : second);
            }
        }
        told.keySet().removeAll(answers.keySet());
        answers.putAll(ask(told.values()));
        return List.copyOf(answers.values());
    }

    /**
     * Adds a non-voting member. It must be running, with an empty log or one of this group. An existing member keeps
     * its role, and gets the given address.
     *
     * @throws RaftException if it is not running, or the group has no quorum
     */
    public void add(RaftMember member) throws InterruptedException {
        RaftPeer peer = RatisSettings.peer(member);
        change("add " + member,
                current -> current.all().contains(peer) ? moved(current, peer) : current.with(peer, false));
    }

    /** Changes the address of an existing member. */
    void move(RaftMember member) throws InterruptedException {
        change("move " + member, current -> moved(current, RatisSettings.peer(member)));
    }

    /**
     * Commits a member's new address. Ratis ignores a configuration in which only an address differs, so this also
     * raises all priorities. The returned membership resets them.
     */
    private Membership moved(Membership current, RaftPeer peer) throws IOException {
        if (current.peer(peer.getId().toString()).getAddress().equals(peer.getAddress())) {
            return current;
        }
        MemberStatus there = askAtOtherAddress(peer);
        if (there.status() == null) {
            throw new IOException("at the new address, " + told(there));
        }
        Membership next = current.with(peer, current.voters().contains(peer));
        configure(current, new Membership(next.leader(),
                next.voters().stream().map(voter -> RaftPeer.newBuilder(voter).setPriority(1).build()).toList(),
                next.listeners()), retries());
        return next;
    }

    /**
     * Makes a non-voting member a voter.
     *
     * @throws RaftException if it is no member, the leader does not replicate to it, or the group has no quorum
     */
    public void promote(String member) throws InterruptedException {
        String what = "promote " + member;
        withRetries(what, () -> {
            // A join that times out stops replication to all non-voters. This empty change succeeds only once no join is in progress.
            Membership before = membership();
            configure(before, before, retries());
            RaftStatus leading = leaderStatus();
            if (unreplicated(leading).contains(member)) {
                throw new IOException("the leader does not replicate to it; try again after the next election");
            }
            Membership current = Membership.of(leading);
            configure(current, current.with(current.peer(member), true), RetryPolicies.noRetry());
        });
    }

    /**
     * Removes a member.
     *
     * @throws RaftException if it is no member or the only voter, or the group has no quorum
     */
    public void remove(String member) throws InterruptedException {
        // Look the member up only once: an attempt that failed during a leader change may still have removed it.
        RaftPeer peer = membership().peer(member);
        change("remove " + member, current -> current.without(peer));
    }

    /**
     * Transfers the Raft leadership.
     *
     * @param to the new leader's id
     * @throws RaftException if it is no voter, or does not take over in time
     */
    public void transfer(String to) throws InterruptedException {
        Membership current = membership();
        current.peer(to);
        try (RaftClient client = client(current.all(), current.leader(), retries())) {
            check(client.admin().transferLeadership(RaftPeerId.valueOf(to), timeout.toMillis()));
        } catch (IOException e) {
            throw failure("transfer to " + to, e);
        }
    }

    /**
     * Makes a member take a snapshot and compact its log.
     *
     * @return the snapshot's log index
     * @throws RaftException if it is not running, or the snapshot fails
     */
    public long snapshot(String member) throws InterruptedException {
        Membership current = membership();
        RaftPeer peer = current.peer(member);
        try (RaftClient client = client(current.all(), current.leader(), RetryPolicies.noRetry())) {
            check(client.getSnapshotManagementApi(peer.getId()).create(1, timeout.toMillis()));
            // The response does not include the snapshot's index.
            return GroupInfo.of(client.getGroupManagementApi(peer.getId()).info(id)).snapshot();
        } catch (StatusRuntimeException e) {
            throw failure("snapshot of " + member, GrpcUtil.unwrapException(e));
        } catch (IOException e) {
            throw failure("snapshot of " + member, e);
        }
    }

    /**
     * Saves the group's leases and map, with every write acknowledged before this call, for
     * {@link RaftRecovery#restore}.
     *
     * @param file is replaced atomically, and readable only by its owner
     * @return the last log index that it includes
     * @throws RaftException if the group has no quorum
     * @throws IOException if the file cannot be written
     */
    public long backup(Path file) throws IOException, InterruptedException {
        Membership current = membership();
        RaftClientReply reply;
        try (RaftClient client = client(current.all(), current.leader(), retries())) {
            reply = client.io().sendReadOnly(BackupFile.REQUEST);
            check(reply);
        } catch (IOException e) {
            throw failure("backup", e);
        }
        return BackupFile.write(file, group,
                current.all().stream().map(peer -> RaftMember.parse(peer.getId() + "=" + peer.getAddress())).toList(),
                reply.getMessage().getContent().toByteArray()).last().getIndex();
    }

    /**
     * Returns the group's leases, for inspection and repair without joining. It delivers no notifications, and works
     * until this is closed.
     */
    public LeaseStore leases() {
        return new AdminLeaseStore(this);
    }

    /**
     * Proposes a command through the leader.
     *
     * @throws RaftException if there is no leader or no response; the command may still be applied
     */
    Reply propose(Command command) throws InterruptedException {
        Membership current = membership();
        try (RaftClient client = client(current.all(), current.leader(), retries())) {
            RaftClientReply reply = client.io()
                    .send(Message.valueOf(ByteString.copyFrom(CommandCodec.encode(command))));
            check(reply);
            return ReplyCodec.decode(reply.getMessage().getContent().toByteArray());
        } catch (IOException e) {
            throw failure("a command", e);
        }
    }

    @Override
    public void close() {
        if (statusClient != null) {
            close(statusClient);
        }
    }

    private Map<String, MemberStatus> ask(Collection<RaftPeer> peers) throws InterruptedException {
        Map<String, MemberStatus> answers = new TreeMap<>();
        List<Thread> threads = new ArrayList<>();
        for (RaftPeer peer : peers) {
            threads.add(Thread.ofVirtual().name("raft-ask-" + peer.getId()).start(() -> {
                MemberStatus answer = ask(Objects.requireNonNull(statusClient, "no seed members"), peer);
                synchronized (answers) {
                    answers.put(answer.id(), answer);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        synchronized (answers) {
            return new TreeMap<>(answers);
        }
    }

    /** Queries a member with a new client, because a Ratis client keeps the first address that it learns. */
    private MemberStatus askAtOtherAddress(RaftPeer peer) {
        RaftClient client = clientAt(List.of(peer), null, RetryPolicies.noRetry());
        try {
            return ask(client, peer);
        } finally {
            close(client);
        }
    }

    private MemberStatus ask(RaftClient client, RaftPeer peer) {
        String name = peer.getId().toString();
        try {
            client.getClientRpc().addRaftPeers(List.of(peer));
            GroupInfo info = GroupInfo.of(client.getGroupManagementApi(peer.getId()).info(id));
            reached.put(peer.getId(), peer);
            return new MemberStatus(name, peer.getAddress(), info.status(group, name), info.report(name));
        } catch (StatusRuntimeException e) {
            // This is the only request for which Ratis does not wrap gRPC's exception.
            return failed(peer, GrpcUtil.unwrapException(e));
        } catch (IOException e) {
            return failed(peer, e);
        }
    }

    private static MemberStatus failed(RaftPeer peer, IOException failure) {
        GroupReport report = failure instanceof GroupMismatchException
                ? new GroupReport.None()
                : new GroupReport.Unknown(reason(failure));
        return new MemberStatus(peer.getId().toString(), peer.getAddress(), null, report);
    }

    /** Returns the message of the root cause, such as "Connection refused". */
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String text = cause.getMessage();
        return text == null || text.isBlank() ? cause.getClass().getSimpleName() : text;
    }

    private interface Change {
        Membership of(Membership current) throws IOException;
    }

    private interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    /** Returns the non-voters to which a leader sends nothing. */
    static List<String> unreplicated(RaftStatus status) {
        return status.members().stream()
                .filter(peer -> status.role() == RaftStatus.Role.LEADER && !peer.votes() && peer.silentMillis() < 0)
                .map(RaftStatus.Peer::id).toList();
    }

    /** Changes the membership by compare-and-set, and retries on a conflict. */
    private void change(String what, Change change) throws InterruptedException {
        withRetries(what, () -> {
            Membership current = membership();
            Membership next = change.of(current);
            if (next.voters().isEmpty()) {
                throw new RaftException("raft group " + group + ": " + what + ": no voter would be left");
            }
            configure(current, next, retries());
        });
    }

    private void withRetries(String what, Attempt attempt) throws InterruptedException {
        IOException last = new IOException("not done");
        for (int i = 0; i < CHANGE_TRIES; i++) {
            try {
                attempt.run();
                return;
            } catch (IOException e) {
                last = e;
            }
            TimeUnit.MILLISECONDS.sleep(BETWEEN_TRIES.toLong(TimeUnit.MILLISECONDS));
        }
        throw failure(what, last);
    }

    void configure(Membership current, Membership next, RetryPolicy retries) throws IOException {
        try (RaftClient client = client(Stream.concat(current.all().stream(), next.all().stream()).distinct().toList(),
                current.leader(), retries)) {
            check(client.admin().setConfiguration(SetConfigurationRequest.Arguments.newBuilder()
                    .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                    .setServersInCurrentConf(current.voters()).setListenersInCurrentConf(current.listeners())
                    .setServersInNewConf(next.voters()).setListenersInNewConf(next.listeners()).build()));
        }
    }

    private Membership membership() throws InterruptedException {
        return Membership.of(leaderStatus());
    }

    /** Returns the leader's status. Retries for a while, since an election may be in progress. */
    private RaftStatus leaderStatus() throws InterruptedException {
        for (int i = 1;; i++) {
            List<MemberStatus> answers = status();
            Optional<RaftStatus> leading = answers.stream().map(MemberStatus::status).flatMap(Stream::ofNullable)
                    .filter(status -> status.role() == RaftStatus.Role.LEADER)
                    .max(Comparator.comparingLong(RaftStatus::term));
            if (leading.isPresent()) {
                return leading.get();
            }
            if (i == TRIES) {
                throw new RaftException("raft group " + group + ": no leader; "
                        + String.join("; ", answers.stream().map(RaftAdmin::told).toList()));
            }
            TimeUnit.MILLISECONDS.sleep(BETWEEN_TRIES.toLong(TimeUnit.MILLISECONDS));
        }
    }

    private static String told(MemberStatus answer) {
        return answer.id() + switch (answer.report()) {
            case GroupReport.Unknown(String reason) -> " does not answer: " + reason;
            case GroupReport.None ignored -> " has no log of this group";
            case GroupReport.Part part -> " follows " + (part.leader() == null ? "nobody" : part.leader());
        };
    }

    private static void check(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw reply.getException() == null ? new IOException("refused") : reply.getException();
        }
    }

    private RaftException failure(String what, Throwable cause) {
        return new RaftException("raft group " + group + ": " + what + ": " + reason(cause), cause);
    }

    private static RetryPolicy retries() {
        return RetryPolicies.retryUpToMaximumCountWithFixedSleep(TRIES, BETWEEN_TRIES);
    }

    private RaftClient client(Collection<RaftPeer> peers, @Nullable RaftPeerId leader, RetryPolicy retries) {
        return clientAt(peers.stream().map(peer -> reached.getOrDefault(peer.getId(), peer)).toList(), leader, retries);
    }

    private RaftClient clientAt(List<RaftPeer> peers, @Nullable RaftPeerId leader, RetryPolicy retries) {
        RaftClient.Builder builder = RaftClient.newBuilder().setProperties(properties).setParameters(parameters)
                .setRaftGroup(RaftGroup.valueOf(id, peers)).setRetryPolicy(retries);
        return leader == null ? builder.build() : builder.setLeaderId(leader).build();
    }

    private static void close(RaftClient client) {
        try {
            client.close();
        } catch (IOException e) {
            // The client is no longer used, so a failure to close it is harmless.
        }
    }
}
