package dev.highlander.ownership.raft;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.ProtoUtils;

/**
 * A gRPC interceptor that reads membership information from incoming requests before Ratis handles them, because Ratis
 * does not expose it.
 */
final class MembershipInterceptor implements ServerInterceptor {
    private final Map<ByteString, Group> groups = new ConcurrentHashMap<>();

    private record Group(RaftReplica replica, PeerAddresses addresses) {}

    /** To be called before the server listens. */
    void register(RaftReplica replica, PeerAddresses addresses) {
        groups.put(RatisSettings.groupId(replica.group()).toByteString(), new Group(replica, addresses));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q request) {
                observe(request);
                super.onMessage(request);
            }
        };
    }

    private void observe(Object request) {
        switch (request) {
            case AppendEntriesRequestProto append -> group(append.getServerRequest())
                    .ifPresent(
                            group -> group.replica().machine().membership().heardLeader(append.getCommitInfosList()));
            case GroupInfoRequestProto info -> group(info.getRpcRequest()).map(group -> group.replica().division())
                    .ifPresent(JointMembership::dropOldListeners);
            case SetConfigurationRequestProto change ->
                group(change.getRpcRequest()).ifPresent(group -> hint(group, change));
            default -> {
                // Other requests carry no membership information.
            }
        }
    }

    /** A member that joins or moves must be reached before the log has its address. */
    private static void hint(Group group, SetConfigurationRequestProto change) {
        List<RaftPeer> logged = group.replica().others();
        Stream.concat(change.getPeersList().stream(), change.getListenersList().stream()).map(ProtoUtils::toRaftPeer)
                .filter(peer -> logged.stream()
                        .noneMatch(
                                old -> old.getId().equals(peer.getId()) && old.getAddress().equals(peer.getAddress())))
                .forEach(group.addresses()::hint);
    }

    private Optional<Group> group(RaftRpcRequestProto header) {
        return Optional.ofNullable(groups.get(header.getRaftGroupId().getId()));
    }
}
