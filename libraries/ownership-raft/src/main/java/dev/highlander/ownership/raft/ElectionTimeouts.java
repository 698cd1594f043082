package dev.highlander.ownership.raft;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives Ratis the timeouts that each group's {@link ElectionBackoff} asks for. Ratis 3.3.0 has no call for that: it reads the timeout of a node's
 * first election from its properties, and later ones from a private field, which is set by reflection.
 */
final class ElectionTimeouts {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeouts.class);

    private final RaftProperties properties;
    private final Duration configured;
    // Guarded by this.
    private final Map<RaftReplica, ElectionBackoff> groups = new LinkedHashMap<>();
    private boolean unsupported;

    ElectionTimeouts(RaftProperties properties, Collection<RaftReplica> replicas, Duration configured) {
        this.properties = properties;
        this.configured = configured;
        replicas.forEach(replica -> groups.put(replica, new ElectionBackoff(configured)));
    }

    /** Looks at each group; to be called a few times a second. */
    synchronized void adjust(long now) {
        Duration longest = configured;
        for (Map.Entry<RaftReplica, ElectionBackoff> group : groups.entrySet()) {
            RaftReplica replica = group.getKey();
            RaftServer.Division division = replica.division();
            if (division == null) {
                continue;
            }
            Duration timeout = group.getValue().observe(replica.leader() != null, replica.term(),
                    replica.voteRequests(), now);
            if (!unsupported && division.properties().maxRpcTimeoutMs() != timeout.toMillis()) {
                set(replica.group(), division.properties(), timeout);
            }
            longest = timeout.compareTo(longest) > 0 ? timeout : longest;
        }
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, RatisSettings.duration(longest));
    }

    private void set(String group, DivisionProperties division, Duration timeout) {
        try {
            Field field = division.getClass().getDeclaredField("rpcTimeoutMax");
            field.setAccessible(true);
            field.set(division, RatisSettings.duration(timeout));
            LOG.info("group={} event=raft-election-timeout longest={}ms configured={}ms", group, timeout.toMillis(),
                    configured.toMillis());
        } catch (ReflectiveOperationException | InaccessibleObjectException | IllegalArgumentException e) {
            unsupported = true;
            LOG.warn("group={} event=raft-election-timeout-fixed reason=\"this Ratis or JVM does not let it back off\"",
                    group, e);
        }
    }
}
