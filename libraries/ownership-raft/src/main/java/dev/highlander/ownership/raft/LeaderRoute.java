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
 * Brings a command that a node has refused to the one that leads. It goes by the connection that nodes keep open for votes, so a change of leaders
 * costs no handshake; a client of Ratis would make its own. And it keeps its client's id and its number: if a former leader had put it into the log
 * before it stepped down, the next one answers it from there instead of carrying it out twice. Thread-safe.
 */
final class LeaderRoute implements AutoCloseable {

    /** Nodes that a command is sent to after the first, at most. */
    private static final int HOPS = 4;

    private static final Duration BETWEEN_HOPS = Duration.ofMillis(20);
    /** Not the common pool, which the application may keep busy for longer than a lease. */
    static final Executor RETRIES = LibraryThreads.bounded("raft-retry", 2);

    /** The connections of a node. */
    interface Channels {

        /**
         * The connection to another node, open or about to be.
         *
         * @throws IOException if there is none: it has ended and could not be opened again, or the node is not known
         */
        Channel to(RaftPeerId node) throws IOException;
    }

    private final RaftServer server;
    private final Channels channels;
    private final Duration timeout;
    private final TimeSource time;

    /** Of all calls. Else one would end with the call in whose handler it happens to begin, such as the vote that ends a leadership. */
    private final Context.CancellableContext calls = Context.ROOT.withCancellation();

    /**
     * For all groups of a node.
     *
     * @param timeout how long another node's answer is waited for
     */
    LeaderRoute(RaftServer server, Channels channels, Duration timeout, TimeSource time) {
        this.server = server;
        this.channels = channels;
        this.timeout = timeout;
        this.time = time;
    }

    /**
     * Asks this node, and with a command whom it names as the leader.
     *
     * @return the last answer, which may be a refusal; fails if a node can't be reached or does not answer in time
     */
    CompletableFuture<RaftClientReply> ask(RaftClientRequest request) {
        long deadline = time.nanos() + timeout.toNanos();
        return send(request).thenCompose(reply -> {
            RaftPeerId leader = named(reply);
            return leader == null || request.isReadOnly()
                    ? CompletableFuture.completedFuture(reply)
                    : follow(addressed(request, leader), HOPS, deadline);
        });
    }

    /** Fails all that is under way. */
    @Override
    public void close() {
        calls.close();
    }

    private CompletableFuture<RaftClientReply> follow(RaftClientRequest request, int hops, long deadline) {
        if (time.nanos() - deadline >= 0) {
            // Nobody waits for it any more, and the leader may have forgotten that it was carried out.
            return CompletableFuture.failedFuture(new TimeoutException("not sent on to " + request.getServerId()));
        }
        return send(request).thenCompose(reply -> {
            boolean changing = reply.getNotLeaderException() != null || reply.getLeaderNotReadyException() != null
                    || reply.getLeaderSteppingDownException() != null;
            if (!changing || hops == 1) {
                return CompletableFuture.completedFuture(reply);
            }
            RaftPeerId next = Objects.requireNonNullElse(named(reply), request.getServerId());
            CompletableFuture<RaftClientRequest> due = new CompletableFuture<>();
            time.after(BETWEEN_HOPS, () -> due.complete(addressed(request, next)));
            return due.thenComposeAsync(again -> follow(again, hops - 1, deadline), RETRIES);
        });
    }

    private static @Nullable RaftPeerId named(RaftClientReply reply) {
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
                    .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS).unordered(new OneAnswer(reply));
            stream.onNext(ClientProtoUtils.toRaftClientRequestProto(request));
            stream.onCompleted();
        });
        return reply.thenApply(ClientProtoUtils::toRaftClientReply);
    }

    private record OneAnswer(CompletableFuture<RaftClientReplyProto> reply)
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
                reply.completeExceptionally(new IOException("the leader ended the call without an answer"));
            }
        }
    }
}
