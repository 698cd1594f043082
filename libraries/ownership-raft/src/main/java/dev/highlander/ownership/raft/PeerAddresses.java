package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.RatisFields;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where this node dials each member. Ratis keeps the first address that it learns, for the life of the process.
 *
 * <p>A member has up to two: the one in the group's log, and a hint from this node's configuration or a membership request. Either may be out of date,
 * so they are tried in turns until one connects. That needs no quorum. A wrong address is harmless, because of {@link RequestGate}.
 */
final class PeerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final RaftServer server;
    private final Predicate<RaftPeerId> connected;
    private final TimeSource time;
    // Both maps are guarded by this.
    private final Map<RaftPeerId, RaftPeer> hints = new HashMap<>();
    private final Map<RaftPeerId, Long> redialled = new HashMap<>();

    PeerAddresses(RaftServer server, Predicate<RaftPeerId> connected, TimeSource time) {
        this.server = server;
        this.connected = connected;
        this.time = time;
    }

    /** Tries an address at once, if it is new. */
    synchronized void hint(RaftPeer peer) {
        RaftPeer before = hints.put(peer.getId(), peer);
        if (before == null || !before.getAddress().equals(peer.getAddress())) {
            dial(peer);
        }
    }

    /** Tries the other address of each member that is not connected; to be called a few times a second. */
    synchronized void retry(Collection<RaftPeer> logged) {
        for (RaftPeer peer : logged) {
            Long last = redialled.get(peer.getId());
            if (!connected.test(peer.getId()) && (last == null || time.since(last).compareTo(CONNECT_TIMEOUT) > 0)) {
                dial(isDialled(peer) ? hints.getOrDefault(peer.getId(), peer) : peer);
            }
        }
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
        redialled.put(peer.getId(), time.nanos());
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
