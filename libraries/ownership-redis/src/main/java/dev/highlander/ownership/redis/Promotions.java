package dev.highlander.ownership.redis;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.time.TimeSource;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a Redis server has been promoted or restarted, and then delays grants with a {@link FailoverWait}.
 * Thread-safe.
 *
 * <ol>
 * <li>After each new connection, the server's {@code INFO} is read before the next acquisition. A promoted replica has
 *     a second replication id there.
 * <li>The first process that notices a promotion writes a key with the server's new id. The key's age tells the other
 *     processes how long ago that was.
 * <li>For any other server, the wait counts from its start, because it may be empty or have loaded an old snapshot.
 *     Even an append-only file lacks the last second's grants after a power cut, unless {@code appendfsync} is changed.
 * <li>If the client reconnected during a call and reached another server, the call fails.
 * </ol>
 */
final class Promotions {
    private static final Logger log = LoggerFactory.getLogger(Promotions.class);
    /** The key's age is read from its TTL, which needs no permission beyond those of the script. */
    private static final long MARK_MILLIS = Duration.ofDays(3650).toMillis();

    /** A server's replication id or run id, and a reading of the time source that is not before its promotion or start. */
    private record Server(String id, FailoverWait.Cause cause, long since) {}

    private record Examination(long connections, CompletableFuture<Server> server) {}

    private final Servers servers;
    private final String where;
    private final String markPrefix;
    private final TimeSource time;
    private final boolean restartWait;
    /** Stands for every server that needs no wait. */
    private final Server settled;
    private final AtomicLong connections = new AtomicLong();
    private final AtomicBoolean refusalLogged = new AtomicBoolean();
    /** By {@link Servers#node}. */
    private final Map<String, Examination> examinations = new ConcurrentHashMap<>();
    /** By {@link Server#id}. */
    private final Map<String, Server> known = new ConcurrentHashMap<>();

    Promotions(Servers servers, RedisLeaseStoreConfig config, TimeSource time) {
        this.servers = servers;
        this.where = "redis '" + config.address() + "'";
        this.markPrefix = config.keyPrefix() + "highlander-failover:";
        this.time = time;
        this.restartWait = config.restartWait();
        this.settled = new Server("", FailoverWait.Cause.FAILOVER, time.nanos() - FailoverWait.LONGEST.toNanos());
    }

    /** To be called for each new socket, before anything is sent on it. */
    void connecting() {
        connections.incrementAndGet();
    }

    /** Checks for a failover. An idle store calls it too, so that the wait is over before its next lock. */
    void examineAll(StatefulConnection<String, String> connection) {
        for (int group : servers.oneGroupOfEachNode()) {
            var ignored = server(connection, group).whenComplete((server, failure) -> {
                if (failure != null) {
                    log.debug("store={} event=not-examined reason='{}'", where, Causes.text(failure));
                }
            });
        }
    }

    /** Makes a call that acquires leases of one group, with the wait that applies to their server. */
    <T> CompletionStage<T> call(StatefulConnection<String, String> connection, int group,
            Function<FailoverWait, CompletionStage<T>> call) {
        return server(connection, group)
                .thenCompose(before -> call.apply(new FailoverWait(before.cause(), time.since(before.since())))
                        .thenCompose(result -> server(connection, group).thenApply(after -> {
                            if (!after.equals(before)) {
                                throw new LeaseStoreException(
                                        "another server has become the primary meanwhile, or it has restarted");
                            }
                            return result;
                        })));
    }

    private CompletableFuture<Server> server(StatefulConnection<String, String> connection, int group) {
        String node = servers.node(group);
        long count = connections.get();
        Examination last = examinations.get(node);
        if (last == null || last.connections() != count || last.server().isCompletedExceptionally()) {
            last = new Examination(count, examine(connection, group).toCompletableFuture());
            examinations.put(node, last);
        }
        return last.server();
    }

    private CompletionStage<Server> examine(StatefulConnection<String, String> connection, int group) {
        return servers.commands(connection, group, true).thenCompose(commands -> commands.info())
                .exceptionally(failure -> {
                    Causes.requireRefusal(failure);
                    if (!refusalLogged.getAndSet(true)) {
                        log.warn("store={} event=not-permitted command=INFO reason='{}'"
                                + " effect='a restart or a failover is not waited out, and no replica is counted'",
                                where,
                                Causes.text(failure));
                    }
                    return "";
                }).thenApply(ServerAdvice::read).thenCompose(info -> {
                    if ("slave".equals(info.get("role"))) {
                        throw new RedisCommandExecutionException("READONLY the server is a replica");
                    }
                    return info.getOrDefault("master_replid2", "0").matches("0+")
                            ? CompletableFuture.completedFuture(started(info))
                            : promoted(connection, info.getOrDefault("master_replid", "unknown"));
                });
    }

    private CompletionStage<Server> promoted(StatefulConnection<String, String> connection, String id) {
        Server server = known.get(id);
        return server != null
                ? CompletableFuture.completedFuture(server)
                : age(connection, id)
                        .thenApply(age -> known.computeIfAbsent(id, key -> noticed(id, age)));
    }

    private Server started(Map<String, String> info) {
        String id = info.get("run_id");
        if (!restartWait || id == null) {
            return settled;
        }
        return known.computeIfAbsent(id, key -> {
            Duration uptime = uptime(info);
            FailoverWait.logRestart(log, where, uptime);
            return uptime.compareTo(FailoverWait.LONGEST) < 0
                    ? new Server(id, FailoverWait.Cause.RESTART, time.nanos() - uptime.toNanos())
                    : settled;
        });
    }

    /**
     * A lower bound of a server's uptime, up to the longest wait. Redis subtracts whole seconds, so the start may have been at the very end
     * of its second. A proxy that reports no uptime is not waited for.
     */
    static Duration uptime(Map<String, String> info) {
        String seconds = info.get("uptime_in_seconds");
        if (seconds == null) {
            return FailoverWait.LONGEST;
        }
        long millisOfSecond = Long.parseLong(info.getOrDefault("server_time_usec", "0")) / 1000 % 1000;
        return Duration.ofMillis(
                Math.clamp((Long.parseLong(seconds) - 1) * 1000 + millisOfSecond, 0, FailoverWait.LONGEST.toMillis()));
    }

    /** The age of a key, which is created if it is missing. */
    private CompletionStage<Duration> age(StatefulConnection<String, String> connection, String id) {
        String key = markPrefix + id;
        return servers.commands(connection, servers.group(key), false)
                .thenCompose(
                        commands -> commands.set(key, "mark", SetArgs.Builder.nx().px(MARK_MILLIS))
                                .thenCompose(ignored -> commands.pttl(key)))
                .thenApply(
                        left -> Duration.ofMillis(Math.max(0, left < 0 ? 0 : MARK_MILLIS - left - 1)))
                .exceptionally(failure -> {
                    Causes.requireRefusal(failure);
                    log.warn("store={} key={} event=not-permitted reason='{}'", where, key, Causes.text(failure));
                    return Duration.ZERO;
                });
    }

    private Server noticed(String id, Duration elapsed) {
        if (elapsed.compareTo(FailoverWait.LONGEST) < 0) {
            log.warn("store={} event=failover elapsed={} effect='no lease is granted until one TTL has elapsed'", where,
                    elapsed);
        }
        return new Server(id, FailoverWait.Cause.FAILOVER, time.nanos() - elapsed.toNanos());
    }
}
