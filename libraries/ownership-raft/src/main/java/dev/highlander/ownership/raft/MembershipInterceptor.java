package dev.highlander.ownership.raft;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;

/**
 * A gRPC interceptor that reads membership information from incoming requests before Ratis handles them, because Ratis
 * does not expose it. It also rejects a change that would undo another member's move.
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
            private boolean rejected;

            @Override
            public void onMessage(Q request) {
                if (request instanceof SetConfigurationRequestProto change && undoesMove(change)) {
                    rejected = true;
                    StatusRuntimeException conflict = GrpcUtil.wrapException(
                            new SetConfigurationException("a member's address has changed meanwhile; try again"));
                    call.close(conflict.getStatus(), conflict.getTrailers());
                    return;
                }
                observe(request);
                super.onMessage(request);
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    super.onHalfClose();
                }
            }
        };
    }

    /**
     * Whether a change repeats an address that has been replaced since its sender read the membership. Ratis compares
     * only ids, so it would log the old address again, and the leader would drop its connection to the new one.
     */
    private boolean undoesMove(SetConfigurationRequestProto change) {
        RaftServer.Division division = group(change.getRpcRequest()).map(group -> group.replica().division())
                .orElse(null);
        if (division == null || !division.getInfo().isLeader()) {
            return false;
        }
        Map<RaftPeerId, String> read = new HashMap<>();
        for (RaftPeer peer : peers(change.getCurrentPeersList(), change.getCurrentListenersList())) {
            read.put(peer.getId(), peer.getAddress());
        }
        for (RaftPeer peer : peers(change.getPeersList(), change.getListenersList())) {
            RaftPeer logged = division.getRaftConf().getPeer(peer.getId(), RaftPeerRole.FOLLOWER,
                    RaftPeerRole.LISTENER);
            boolean unchanged = peer.getAddress().equals(read.get(peer.getId()));
            if (unchanged && logged != null && !logged.getAddress().equals(peer.getAddress())) {
                return true;
            }
        }
        return false;
    }

    private static List<RaftPeer> peers(List<RaftPeerProto> voters, List<RaftPeerProto> listeners) {
        return Stream.concat(voters.stream(), listeners.stream()).map(ProtoUtils::toRaftPeer).toList();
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
        peers(change.getPeersList(), change.getListenersList()).stream()
                .filter(peer -> logged.stream()
                        .noneMatch(
                                old -> old.getId().equals(peer.getId()) && old.getAddress().equals(peer.getAddress())))
                .forEach(group.addresses()::hint);
    }

    private Optional<Group> group(RaftRpcRequestProto header) {
        return Optional.ofNullable(groups.get(header.getRaftGroupId().getId()));
    }
}
