package dev.highlander.ownership.raft.election;

import dev.highlander.ownership.time.TimeSource;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC interceptor that reports incoming heartbeats, vote requests and TimeoutNow requests to each group's
 * {@link LeadershipSigns}, because Ratis does not expose the cause of an election.
 */
public final class SignsFromOthers implements ServerInterceptor {
    private final Map<RaftGroupId, LeadershipSigns> signs;
    private final TimeSource time;

    /**
     * Creates an interceptor for one node.
     *
     * @param signs each group's tracker, by group id
     * @param time the clock for timestamps
     */
    public SignsFromOthers(Map<RaftGroupId, LeadershipSigns> signs, TimeSource time) {
        this.signs = signs;
        this.time = time;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                see(message);
                super.onMessage(message);
            }
        };
    }

    private void see(Object message) {
        switch (message) {
            case AppendEntriesRequestProto sent -> {
                RaftRpcRequestProto from = sent.getServerRequest();
                LeadershipSigns of = of(from);
                if (of != null) {
                    of.heard(id(from), sent.getLeaderTerm(), time.nanos());
                }
            }
            case RequestVoteRequestProto sent -> {
                RaftRpcRequestProto from = sent.getServerRequest();
                LeadershipSigns of = of(from);
                if (of != null) {
                    of.voteAsked(id(from), sent.getCandidateTerm(), sent.getPreVote());
                }
            }
            case StartLeaderElectionRequestProto sent -> {
                LeadershipSigns of = of(sent.getServerRequest());
                if (of != null) {
                    of.askedToLead();
                }
            }
            default -> {
                // Other requests are unrelated to elections.
            }
        }
    }

    private @Nullable LeadershipSigns of(RaftRpcRequestProto from) {
        return signs.get(RaftGroupId.valueOf(from.getRaftGroupId().getId()));
    }

    private static String id(RaftRpcRequestProto from) {
        return from.getRequestorId().toStringUtf8();
    }
}
