package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Forwards commands from a follower to the leader. Thread-safe.
 *
 * <p>It reuses the connections that nodes keep open for votes, so a leader change costs no handshake, as it would with
 * a Ratis client. A forwarded command keeps its client id and call id. If a previous leader has already appended it,
 * the new leader responds from its retry cache instead of applying it twice.
 */
final class LeaderForwarder implements AutoCloseable {

    /** The maximum number of times that a command is forwarded. */
    private static final int HOPS = 4;

    private static final Duration BETWEEN_HOPS = Duration.ofMillis(20);
    /**
     * Runs retries. The common pool is unsuitable, because the application may keep it busy for longer than a lease's
     * TTL.
     */
    static final Executor RETRIES = LibraryThreads.bounded("raft-retry", 2);

    /** A node's gRPC channels to its peers. */
    interface Channels {

        /**
         * Returns the channel to a peer, which may still be connecting.
         *
         * @throws IOException if the peer is unknown, or its connection was lost and has not been reestablished
         */
        Channel to(RaftPeerId node) throws IOException;
    }

    private final RaftServer server;
    private final Channels channels;
    private final Duration timeout;
    private final TimeSource time;

    /**
     * The parent context of all calls. Without it, a call would be cancelled along with the RPC in whose handler it
     * started, such as a vote request that deposes the leader.
     */
    private final Context.CancellableContext calls = Context.ROOT.withCancellation();

    /**
     * Creates a forwarder for all groups of a node.
     *
     * @param timeout how long to wait for a peer's response
     */
    LeaderForwarder(RaftServer server, Channels channels, Duration timeout, TimeSource time) {
        this.server = server;
        this.channels = channels;
        this.timeout = timeout;
        this.time = time;
    }

    /**
     * Submits a request to the local server, and forwards it to the suggested leader if it is a write.
     *
     * @return the last response, which may be a rejection; fails if a node is unreachable or times out
     */
    CompletableFuture<RaftClientReply> ask(RaftClientRequest request) {
        long deadline = time.nanos() + timeout.toNanos();
        return send(request).thenCompose(reply -> {
            RaftPeerId leader = suggestedLeader(reply);
            return leader == null || request.isReadOnly()
                    ? CompletableFuture.completedFuture(reply)
                    : forward(addressed(request, leader), HOPS, deadline);
        });
    }

    /** Cancels all calls in flight. */
    @Override
    public void close() {
        calls.close();
    }

    private CompletableFuture<RaftClientReply> forward(RaftClientRequest request, int hops, long deadline) {
        if (time.nanos() - deadline >= 0) {
            // The caller has timed out, and the leader's retry cache may no longer detect a duplicate.
            return CompletableFuture
                    .failedFuture(new TimeoutException("timed out before forwarding to " + request.getServerId()));
        }
        return send(request).thenCompose(reply -> {
            boolean changing = reply.getNotLeaderException() != null || reply.getLeaderNotReadyException() != null
                    || reply.getLeaderSteppingDownException() != null;
            if (!changing || hops == 1) {
                return CompletableFuture.completedFuture(reply);
            }
            RaftPeerId next = Objects.requireNonNullElse(suggestedLeader(reply), request.getServerId());
            CompletableFuture<RaftClientRequest> due = new CompletableFuture<>();
            time.after(BETWEEN_HOPS, () -> due.complete(addressed(request, next)));
            return due.thenComposeAsync(again -> forward(again, hops - 1, deadline), RETRIES);
        });
    }

    private static @Nullable RaftPeerId suggestedLeader(RaftClientReply reply) {
        NotLeaderException elsewhere = reply.getNotLeaderException();
        RaftPeer leader = elsewhere == null ? null : elsewhere.getSuggestedLeader();
        return leader == null ? null : leader.getId();
    }

    private static RaftClientRequest addressed(RaftClientRequest request, RaftPeerId to) {
        return RaftClientRequest.newBuilder().setServerId(to).setGroupId(request.getRaftGroupId())
                .setClientId(request.getClientId()).setCallId(request.getCallId()).setType(request.getType())
                .setMessage(request.getMessage()).build();
    }

    private CompletableFuture<RaftClientReply> send(RaftClientRequest request) {
        try {
            return request.getServerId().equals(server.getId())
                    ? server.submitClientRequestAsync(request)
                    : call(channels.to(request.getServerId()), request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<RaftClientReply> call(Channel channel, RaftClientRequest request) {
        CompletableFuture<RaftClientReplyProto> reply = new CompletableFuture<>();
        calls.run(() -> {
            StreamObserver<RaftClientRequestProto> stream = RaftClientProtocolServiceGrpc.newStub(channel)
                    .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS).unordered(new ReplyObserver(reply));
            stream.onNext(ClientProtoUtils.toRaftClientRequestProto(request));
            stream.onCompleted();
        });
        return reply.thenApply(ClientProtoUtils::toRaftClientReply);
    }

    private record ReplyObserver(CompletableFuture<RaftClientReplyProto> reply)
            implements
                StreamObserver<RaftClientReplyProto> {

        @Override
        public void onNext(RaftClientReplyProto answer) {
            reply.complete(answer);
        }

        @Override
        public void onError(Throwable failure) {
            reply.completeExceptionally(GrpcUtil.unwrapIOException(failure));
        }

        @Override
        public void onCompleted() {
            if (!reply.isDone()) {
                reply.completeExceptionally(new IOException("the leader closed the call without a response"));
            }
        }
    }
}
