package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.raft.election.PromptChannels;
import dev.highlander.ownership.raft.internal.RatisFields;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where this node dials each member. Ratis keeps the first address that it learns, for the life of the process.
 *
 * <p>A member has an address in the group's log, and hints from this node's configuration and from membership requests.
 * Any of them may be out of date, even the newest, so they are tried in turns until that member responds. That needs no
 * quorum. A wrong address is harmless, because of {@link RequestGate}.
 */
final class PeerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_HINTS = 3;

    private final RaftServer server;
    private final PromptChannels channels;
    private final RaftGroupId group;
    private final TimeSource time;
    /** The members at whose dialled address another one has responded. */
    private final Set<RaftPeerId> misdialled = ConcurrentHashMap.newKeySet();
    // Both maps are guarded by this.
    private final Map<RaftPeerId, SequencedSet<String>> hints = new HashMap<>();
    private final Map<RaftPeerId, Long> lastTried = new HashMap<>();

    /** {@code group} is any group of this node, for the request that checks who listens at an address. */
    PeerAddresses(RaftServer server, PromptChannels channels, RaftGroupId group, TimeSource time) {
        this.server = server;
        this.channels = channels;
        this.group = group;
        this.time = time;
    }

    /** Tries an address at once, if it is new. */
    synchronized void hint(RaftPeer peer) {
        SequencedSet<String> known = hints.computeIfAbsent(peer.getId(), id -> new LinkedHashSet<>());
        if (known.isEmpty() || !known.getLast().equals(peer.getAddress())) {
            known.addLast(peer.getAddress());
            dial(peer);
        }
        if (known.size() > MAX_HINTS) {
            known.removeFirst();
        }
    }

    /** Tries the next address of each member that is not connected, or whose address another has taken; to be called a few times a second. */
    synchronized void retry(Collection<RaftPeer> logged) {
        for (RaftPeer peer : logged) {
            Long last = lastTried.get(peer.getId());
            if (last != null && time.since(last).compareTo(CONNECT_TIMEOUT) <= 0) {
                continue;
            }
            if (misdialled.remove(peer.getId()) || !channels.isConnected(peer.getId())) {
                dial(next(peer));
            } else if (!candidates(peer).allMatch(this::isDialled)) {
                checkIdentity(peer.getId());
            }
        }
    }

    /** An open connection shows only that some member listens. Does not wait for the response. */
    private void checkIdentity(RaftPeerId member) {
        lastTried.put(member, time.nanos());
        GroupInfoRequestProto request = ClientProtoUtils.toGroupInfoRequestProto(
                new GroupInfoRequest(ClientId.randomId(), member, group, CallId.getAndIncrement()));
        LibraryThreads.named("raft-address-check").start(() -> {
            try {
                var ignored = AdminProtocolServiceGrpc.newBlockingStub(channels.to(member))
                        .withDeadlineAfter(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).groupInfo(request);
            } catch (IOException | StatusRuntimeException e) {
                LOG.debug("event=raft-address-check-failed member={}", member, e);
                if (String.valueOf(e.getMessage()).contains(RequestGate.WRONG_MEMBER)) {
                    misdialled.add(member);
                }
            }
        });
    }

    private RaftPeer next(RaftPeer logged) {
        return candidates(logged).dropWhile(peer -> !isDialled(peer)).skip(1).findFirst().orElse(logged);
    }

    private Stream<RaftPeer> candidates(RaftPeer logged) {
        Stream<String> hinted = hints.getOrDefault(logged.getId(), new LinkedHashSet<>()).reversed().stream();
        return Stream.concat(Stream.of(logged.getAddress()), hinted).distinct()
                .map(address -> RaftPeer.newBuilder(logged).setAddress(address).build());
    }

    private boolean isDialled(RaftPeer peer) {
        Object connection = connections().get(peer.getId());
        return connection != null
                && ((RaftPeer) RatisFields.get(connection, "peer")).getAddress().equals(peer.getAddress());
    }

    private void dial(RaftPeer peer) {
        if (isDialled(peer)) {
            return;
        }
        lastTried.put(peer.getId(), time.nanos());
        misdialled.remove(peer.getId());
        Object connection = connections().get(peer.getId());
        if (connection == null) {
            proxies().addRaftPeers(List.of(peer));
            return;
        }
        LOG.debug("event=raft-redials member={} address={}", peer.getId(), peer.getAddress());
        RatisFields.set(connection, "peer", peer);
        proxies().resetProxy(peer.getId());
    }

    private Map<?, ?> connections() {
        return (Map<?, ?>) RatisFields.get(proxies(), "peers");
    }

    private PeerProxyMap<?> proxies() {
        return ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    }
}
