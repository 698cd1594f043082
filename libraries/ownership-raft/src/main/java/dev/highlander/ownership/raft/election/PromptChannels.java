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
 * Keeps this node connected with all others, so that neither votes nor a new leader's first entries wait for a connection: opens those that
 * were never used, and ends gRPC's pauses between two tries, which grow to two minutes. While a node is away nobody minds; but votes that wait
 * for it after it has come back hold up an election. And tells when an open connection ends. Ratis opens connections with the first message, and ends pauses for the leader's log only
 * ({@code GrpcLogAppender}), not for votes; its class for it is not public, hence the reflection.
 */
public final class PromptChannels {
    private static final Logger LOG = LoggerFactory.getLogger(PromptChannels.class);

    private static final VarHandle CHANNEL = channelOfClient();

    private final RaftServer server;
    private final Consumer<RaftPeerId> closed;
    /** The open connections whose end will be told. */
    private final Set<ManagedChannel> watched = ConcurrentHashMap.newKeySet();
    /** Whose open connection has ended, and no new one is open. */
    private final Set<RaftPeerId> lost = ConcurrentHashMap.newKeySet();
    /**
     * For one node.
     *
     * @param closed told of each open connection that has ended, soon after; on a thread that must not be held up
     */
    public PromptChannels(RaftServer server, Consumer<RaftPeerId> closed) {
        this.server = server;
        this.closed = closed;
    }

    /**
     * Opens connections that are not open, at once; leaves all others alone.
     *
     * @return whether all were open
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
                // Closing, or a peer that has just left.
                LOG.debug("event=raft-channel-not-open peer={}", peer, e);
            }
        }
        return open;
    }

    /**
     * The connection to a leader, for commands.
     *
     * @throws IOException if it was open, has ended, and has not been opened again: tries would only hold up the election of another
     */
    public Channel to(RaftPeerId leader) throws IOException {
        ManagedChannel channel = channel(leader);
        if (lost.contains(leader) && channel.getState(false) != ConnectivityState.READY) {
            throw new IOException("its leader " + leader + " is gone, and no other elected yet");
        }
        return channel;
    }

    /** Whether the connection to a member is open. */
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
            throw new LinkageError("Ratis keeps its connections elsewhere; expected ratis-grpc 3.3", e);
        }
    }
}
