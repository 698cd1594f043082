package dev.highlander.ownership.raft.election;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the gRPC channels to all peers connected, so that votes and a new leader's first entries never wait for a
 * connection, and reports lost connections.
 *
 * <p>It connects idle channels and resets gRPC's reconnect backoff, which grows to two minutes and would delay an
 * election after a peer has returned. Ratis connects lazily, and resets the backoff only for replication
 * ({@code GrpcLogAppender}), not for votes. Its client class is not public, hence the reflection.
 */
public final class PromptChannels {
    private static final Logger LOG = LoggerFactory.getLogger(PromptChannels.class);

    private static final VarHandle CHANNEL = channelOfClient();

    private final RaftServer server;
    private final Consumer<RaftPeerId> closed;
    /** The connected channels that have a state listener. */
    private final Set<ManagedChannel> watched = ConcurrentHashMap.newKeySet();
    /** The peers whose connection was lost and has not been reestablished. */
    private final Set<RaftPeerId> lost = ConcurrentHashMap.newKeySet();
    /**
     * Creates an instance for one node.
     *
     * @param closed called soon after a peer's connection is lost; must not block
     */
    public PromptChannels(RaftServer server, Consumer<RaftPeerId> closed) {
        this.server = server;
        this.closed = closed;
    }

    /**
     * Starts connecting to each disconnected peer, without backoff.
     *
     * @return whether all were already connected
     */
    public synchronized boolean open(Collection<RaftPeerId> peers) {
        boolean open = true;
        for (RaftPeerId peer : peers) {
            try {
                ManagedChannel channel = channel(peer);
                channel.resetConnectBackoff();
                boolean ready = channel.getState(true) == ConnectivityState.READY;
                if (ready) {
                    lost.remove(peer);
                    watch(channel, peer);
                }
                open &= ready;
            } catch (IOException e) {
                // The server is closing, or the peer has just been removed.
                LOG.debug("event=raft-channel-not-open peer={}", peer, e);
            }
        }
        return open;
    }

    /**
     * Returns the channel for forwarding commands to a leader.
     *
     * @throws IOException if the connection was lost and has not been reestablished; further attempts would only slow
     *     down the next election
     */
    public Channel to(RaftPeerId leader) throws IOException {
        ManagedChannel channel = channel(leader);
        if (lost.contains(leader) && channel.getState(false) != ConnectivityState.READY) {
            throw new IOException("the connection to leader " + leader + " is lost, and no new leader is elected yet");
        }
        return channel;
    }

    /** Returns whether the connection to a member is open. */
    public boolean isConnected(RaftPeerId peer) {
        try {
            return channel(peer).getState(false) == ConnectivityState.READY;
        } catch (IOException e) {
            // It is being closed.
            return false;
        }
    }

    private void watch(ManagedChannel channel, RaftPeerId peer) {
        if (watched.add(channel)) {
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> {
                watched.remove(channel);
                lost.add(peer);
                closed.accept(peer);
            });
        }
    }

    private ManagedChannel channel(RaftPeerId peer) throws IOException {
        Object client = ((GrpcServicesImpl) server.getServerRpc()).getProxies().getProxy(peer);
        return (ManagedChannel) CHANNEL.get(client);
    }

    private static VarHandle channelOfClient() {
        try {
            Class<?> client = Class.forName("org.apache.ratis.grpc.server.GrpcServerProtocolClient");
            return MethodHandles.privateLookupIn(client, MethodHandles.lookup()).findVarHandle(client, "channel",
                    ManagedChannel.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot access Ratis' gRPC channels; expected ratis-grpc 3.3", e);
        }
    }
}
