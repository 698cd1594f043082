package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.RatisFields;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
 * <p>A member has an address in the group's log, and hints from this node's configuration and from membership requests.
 * Any of them may be out of date, even the newest, so they are tried in turns until one connects. That needs no quorum.
 * A wrong address is harmless, because of {@link RequestGate}.
 */
final class PeerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_HINTS = 3;

    private final RaftServer server;
    private final Predicate<RaftPeerId> connected;
    private final TimeSource time;
    // Both maps are guarded by this.
    private final Map<RaftPeerId, SequencedSet<String>> hints = new HashMap<>();
    private final Map<RaftPeerId, Long> redialled = new HashMap<>();

    PeerAddresses(RaftServer server, Predicate<RaftPeerId> connected, TimeSource time) {
        this.server = server;
        this.connected = connected;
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

    /** Tries the next address of each member that is not connected; to be called a few times a second. */
    synchronized void retry(Collection<RaftPeer> logged) {
        for (RaftPeer peer : logged) {
            Long last = redialled.get(peer.getId());
            if (!connected.test(peer.getId()) && (last == null || time.since(last).compareTo(CONNECT_TIMEOUT) > 0)) {
                dial(next(peer));
            }
        }
    }

    private RaftPeer next(RaftPeer logged) {
        Stream<String> hinted = hints.getOrDefault(logged.getId(), new LinkedHashSet<>()).reversed().stream();
        return Stream.concat(Stream.of(logged.getAddress()), hinted).distinct()
                .map(address -> RaftPeer.newBuilder(logged).setAddress(address).build())
                .dropWhile(peer -> !isDialled(peer)).skip(1).findFirst().orElse(logged);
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
