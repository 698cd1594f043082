package dev.highlander.ownership.raft;

import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC interceptor that keeps a member from acknowledging entries that are not on its disk, and rejects requests
 * addressed to another member.
 *
 * <p>Ratis acknowledges a repeated append from memory, even if the first write has failed or is still pending
 * ({@code SegmentedRaftLog.appendImpl}, 3.3.0). It also responds to requests meant for another member, so one node
 * could count twice toward a quorum.
 */
final class RequestGate implements ServerInterceptor {
    /** The start of the error for a request that is meant for another member. Peers of other releases depend on it. */
    static final String WRONG_MEMBER = "this address belongs to member ";

    private final ByteString self;
    private final Map<ByteString, GroupStorage> groups = new HashMap<>();

    RequestGate(String self, Map<RaftGroupId, GroupStorage> storages) {
        this.self = ByteString.copyFromUtf8(self);
        storages.forEach((id, storage) -> groups.put(id.toByteString(), storage));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        GatedCall<Q, A> gated = new GatedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(gated, headers)) {
            @Override
            public void onMessage(Q request) {
                if (gated.admit(request)) {
                    super.onMessage(request);
                }
            }
        };
    }

    /** Replaces the acknowledgement of entries that are not synced with a request to send them again. */
    static AppendEntriesReplyProto limit(AppendEntriesReplyProto reply, long synced) {
        return reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS || reply.getMatchIndex() <= synced
                ? reply
                : reply.toBuilder().setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                        .setMatchIndex(RaftLog.INVALID_LOG_INDEX).setNextIndex(synced + 1).build();
    }

    private static @Nullable RaftRpcRequestProto header(Object request) {
        return switch (request) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            case GroupInfoRequestProto info -> info.getRpcRequest();
            default -> null;
        };
    }

    /** Ratis uses plain IOExceptions for protocol errors too, so only the origin tells them apart. */
    private static boolean isFromFileSystem(Throwable failure) {
        StackTraceElement[] stack = failure.getStackTrace();
        return (stack.length > 0 && stack[0].getClassName().startsWith("sun.nio."))
                || (failure.getCause() != null && isFromFileSystem(failure.getCause()));
    }

    private final class GatedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        // All fields are guarded by this.
        private @Nullable GroupStorage storage;
        private long snapshotBytes;
        private boolean closed;

        GatedCall(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized boolean admit(Object request) {
            RaftRpcRequestProto header = header(request);
            if (header == null) {
                return true;
            }
            if (!header.getReplyId().equals(self)) {
                reject(WRONG_MEMBER + self.toStringUtf8() + ", not "
                        + header.getReplyId().toStringUtf8());
            }
            if (request instanceof InstallSnapshotRequestProto snapshot) {
                snapshotBytes = snapshot.getSnapshotChunk().getTotalSize();
            }
            storage = groups.get(header.getRaftGroupId().getId());
            return mayRespond();
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        @SuppressWarnings("unchecked") // a reply is replaced by one of its own type
        public synchronized void sendMessage(A reply) {
            if (storage != null && reply instanceof InstallSnapshotReplyProto) {
                storage.installedSnapshot();
            }
            A checked = storage != null && reply instanceof AppendEntriesReplyProto append
                    ? (A) limit(append, storage.syncedIndex())
                    : reply;
            if (mayRespond()) {
                super.sendMessage(checked);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            Throwable cause = status.getCause();
            if (storage != null && snapshotBytes > 0 && cause != null && isFromFileSystem(cause)) {
                storage.failSnapshot(snapshotBytes, cause);
            }
            if (mayRespond()) {
                closed = true;
                super.close(status, trailers);
            }
        }

        private boolean mayRespond() {
            String reason = storage == null ? "" : storage.unavailable();
            if (!reason.isEmpty()) {
                reject(reason);
            }
            return !closed;
        }

        private void reject(String reason) {
            if (!closed) {
                closed = true;
                super.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
            }
        }
    }
}
