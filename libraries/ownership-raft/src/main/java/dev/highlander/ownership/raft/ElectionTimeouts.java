package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.ElectionBackoff;
import dev.highlander.ownership.raft.internal.ElectionBackoff.Observation;
import dev.highlander.ownership.raft.internal.ElectionBackoff.Timeouts;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the election timeouts from each group's {@link ElectionBackoff} to Ratis, the Raft library. Ratis 3.3.0 has
 * no call for that: it reads the timeout of a node's first election from its properties, and later ones from private
 * fields, which are set by reflection.
 */
final class ElectionTimeouts {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeouts.class);

    private final RaftProperties properties;
    private final Timeouts configured;
    // Guarded by this.
    private final Map<RaftReplica, ElectionBackoff> groups = new LinkedHashMap<>();
    private boolean unsupported;

    ElectionTimeouts(RaftProperties properties, Collection<RaftReplica> replicas, Timeouts configured) {
        this.properties = properties;
        this.configured = configured;
        replicas.forEach(replica -> groups.put(replica, new ElectionBackoff(configured)));
    }

    /** Updates each group's timeouts. Call it a few times a second. */
    synchronized void adjust(long now) {
        Timeouts first = configured;
        for (Map.Entry<RaftReplica, ElectionBackoff> group : groups.entrySet()) {
            RaftReplica replica = group.getKey();
            RaftServer.Division division = replica.division();
            if (division == null) {
                continue;
            }
            Timeouts timeouts = group.getValue().observe(observe(replica, division), now);
            if (!unsupported) {
                set(replica.group(), division.properties(), timeouts);
            }
            first = timeouts.longest().compareTo(first.longest()) > 0 ? timeouts : first;
        }
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, RatisSettings.duration(first.longest()));
    }

    private static Observation observe(RaftReplica replica, RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        return new Observation(info.isLeader(), replica.leader() != null, replica.term(), replica.voteRequests(),
                silence(info));
    }

    /** Computes {@link Observation#silence}. */
    static Duration silence(DivisionInfo info) {
        // Ratis cannot describe a group that it has added but not yet started.
        if (info.getCurrentRole() == null) {
            return Duration.ZERO;
        }
        RoleInfoProto role = info.getRoleInfoProto();
        return Duration.ofMillis(role.hasLeaderInfo()
                ? silenceOfQuorum(role.getLeaderInfo().getFollowerInfoList())
                : role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs());
    }

    /** The leader and half of its followers, rounded up, are a quorum. */
    private static long silenceOfQuorum(List<ServerRpcProto> followers) {
        return followers.stream().mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs).sorted()
                .limit((followers.size() + 1) / 2).max().orElse(0);
    }

    private void set(String group, DivisionProperties division, Timeouts timeouts) {
        long before = division.maxRpcTimeoutMs();
        if (before == timeouts.longest().toMillis() && division.minRpcTimeoutMs() == timeouts.shortest().toMillis()) {
            return;
        }
        try {
            // Ratis reads both fields without a lock, and its election timer dies if it sees a maximum below the
            // minimum.
            set(division, "rpcTimeoutMin", configured.shortest());
            set(division, "rpcTimeoutMax", timeouts.longest());
            set(division, "rpcTimeoutMin", timeouts.shortest());
            if (before != timeouts.longest().toMillis()) {
                LOG.info("group={} event=raft-election-timeout longest={}ms configured={}ms", group,
                        timeouts.longest().toMillis(), configured.longest().toMillis());
            }
        } catch (ReflectiveOperationException | InaccessibleObjectException | IllegalArgumentException e) {
            unsupported = true;
            LOG.warn(
                    "group={} event=raft-election-timeout-fixed reason=\"this Ratis version or JVM does not allow changing the timeout\"",
                    group, e);
        }
    }

    private static void set(DivisionProperties division, String name, Duration timeout)
            throws ReflectiveOperationException {
        Field field = division.getClass().getDeclaredField(name);
        field.setAccessible(true);
        field.set(division, RatisSettings.duration(timeout));
    }
}
