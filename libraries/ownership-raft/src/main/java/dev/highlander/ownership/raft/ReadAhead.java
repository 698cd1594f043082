package dev.highlander.ownership.raft;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Asks for a leader's messages many at a time. gRPC asks for the next one after each, and wakes the connection's thread for that: once more for each
 * heartbeat in an idle follower. What waits to be handled is bounded by the leader, which has eight messages with entries under way at most.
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

        /** Asked of the connection, and not yet by the handler. Guarded by this. */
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
