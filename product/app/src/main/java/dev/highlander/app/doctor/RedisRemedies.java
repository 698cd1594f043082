package dev.highlander.app.doctor;

import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import java.util.regex.Pattern;

/** Suggests remedies for Redis errors. */
final class RedisRemedies {
    private static final String ACL = "ACL SETUSER <user> ";

    private RedisRemedies() {}

    static String of(RedisLeaseStoreConfig settings, String error) {
        if (says(error, "refuses WAIT")) {
            return ACL + "+wait";
        }
        if (says(error, "NOPERM|ACL|can't run this command|can't publish|can't access")) {
            // Only what is missing: Redis rejects a pattern for a user that has all keys or all channels.
            return says(error, "access (a|one of the|at least one of the) keys?|access the \\S+ key")
                    ? ACL + "~highlander-* ~{highlander-*"
                    : says(error, "channels?") ? channel(settings) : commands(settings);
        }
        if (says(error, "WRONGPASS|NOAUTH|AUTH")) {
            return "check redis.username and redis.password, and redis.sentinelPassword if sentinels ask for one";
        }
        if (says(error, "PKIX|SSL\\w*|certificate\\w*")) {
            return "set redis.caFile to the CA of the server's certificate, which must name the host;"
                    + " set redis.certFile and redis.keyFile if the server asks for a client certificate";
        }
        if (says(error, "READONLY|MASTERDOWN")) {
            return "this is a replica; name the primary, or its sentinels with redis-sentinel://";
        }
        if (says(error, "MOVED")) {
            return "this is a node of a cluster; name it with redis-cluster://";
        }
        if (says(error, "NOREPLICAS|replicas")) {
            return "bring the replicas back, or lower redis.replicas or the server's min-replicas-to-write";
        }
        if (says(error, "LOADING|OOM|MISCONF|CLUSTERDOWN|BUSY")) {
            return "the server rejects writes; see its log";
        }
        return "check redis.addr or redis.uri, and that the server is up and reachable from here";
    }

    static String channel(RedisLeaseStoreConfig settings) {
        return ACL + "&" + settings.channel() + " +publish +subscribe";
    }

    private static String commands(RedisLeaseStoreConfig settings) {
        return ACL
                + "+evalsha +eval +time +get +set +del +pttl +hmget +hset +hget +hdel +hincrby +publish +subscribe +ping +info +wait"
                + (settings.channel().endsWith("@0") ? "" : " +select")
                + (settings.uri().contains("-cluster://") ? " +cluster" : "");
    }

    private static boolean says(String error, String words) {
        return Pattern.compile("\\b(" + words + ")\\b").matcher(error).find();
    }
}
