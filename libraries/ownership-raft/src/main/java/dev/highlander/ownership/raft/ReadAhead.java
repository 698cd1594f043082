package dev.highlander.ownership.raft;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * A gRPC interceptor that requests AppendEntries messages from the transport in batches. By default gRPC requests them
 * one at a time, which costs an idle follower an extra wake-up of the connection's thread for each heartbeat. The
 * backlog is bounded, because the leader has at most eight requests with entries in flight.
 */
final class ReadAhead implements ServerInterceptor {

    private static final int MESSAGES = 32;

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        boolean appends = call.getMethodDescriptor().getFullMethodName()
                .equals(RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName());
        return next.startCall(appends ? new InBatches<>(call) : call, headers);
    }

    private static final class InBatches<Q, A> extends SimpleForwardingServerCall<Q, A> {

        /** Messages requested from the transport but not yet by the handler. Guarded by this. */
        private int ahead;

        InBatches(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public synchronized void request(int messages) {
            ahead -= messages;
            if (ahead < 0) {
                super.request(MESSAGES - ahead);
                ahead = MESSAGES;
            }
        }
    }
}
