package dev.highlander.ownership.redis;

import dev.highlander.ownership.time.TimeSource;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says how many replicas a write must reach, so that a primary which is cut off from them stops granting. Thread-safe.
 *
 * <ol>
 * <li>A configured number applies as it is. Otherwise it is half of the {@link SeenReplicas}.
 * <li>A primary that is cut off forgets its replicas, so a key on that primary keeps their count. A primary that has
 *     never had a replica gets no key.
 * <li>{@code INFO} and the key are read on each new connection, and then at most once a second. Both are sent along
 *     with a call, so they cost it no round trip.
 * </ol>
 */
final class Replicas {
    private static final Logger log = LoggerFactory.getLogger(Replicas.class);
    private static final Duration VALID_FOR = Duration.ofSeconds(1);
    /** Stores a count, unless another process has stored a higher one for the same server. */
    private static final String RAISE = """
            local count, server = string.match(redis.call('GET', KEYS[1]) or '', '^(%d+) (.+)')
            if server ~= ARGV[2] or tonumber(count) < tonumber(ARGV[1]) then
              redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. ARGV[2])
            end
            return 0""";

    /** The replicas to wait for, and the reason and remedy for an error message. */
    record Requirement(int replicas, String reason) {}

    private record Look(long connections, long at, CompletableFuture<Requirement> requirement) {}

    private final Servers servers;
    private final RedisLeaseStoreConfig config;
    private final TimeSource time;
    private final AtomicLong connections = new AtomicLong();
    private final AtomicBoolean refusalLogged = new AtomicBoolean();
    /** By {@link Servers#node}. */
    private final Map<String, Look> looks = new ConcurrentHashMap<>();
    /** By {@link Servers#node}. */
    private final Map<String, SeenReplicas> remembered = new ConcurrentHashMap<>();

    Replicas(Servers servers, RedisLeaseStoreConfig config, TimeSource time) {
        this.servers = servers;
        this.config = config;
        this.time = time;
    }

    /** To be called for each new socket, before anything is sent on it. */
    void connecting() {
        connections.incrementAndGet();
    }

    /** Counts the replicas of an idle store, whose primary may have forgotten them by its next call. */
    void countAll(StatefulConnection<String, String> connection) {
        for (int group : servers.oneGroupOfEachNode()) {
            var ignored = required(connection, group).whenComplete((requirement, failure) -> {
                if (failure != null) {
                    log.debug("store=redis '{}' event=replicas-not-counted reason='{}'", config.address(),
                            Causes.text(failure));
                }
            });
        }
    }

    /** False if the last look found that the group's server needs no replica. */
    boolean mayBeRequired(int group) {
        if (config.hasReplicas()) {
            return config.replicas() > 0;
        }
        SeenReplicas seen = remembered.get(servers.node(group));
        return seen == null || seen.count() > 0;
    }

    CompletionStage<Requirement> required(StatefulConnection<String, String> connection, int group) {
        if (config.hasReplicas()) {
            return CompletableFuture.completedFuture(new Requirement(config.replicas(), "as configured"));
        }
        String node = servers.node(group);
        long count = connections.get();
        Look last = looks.get(node);
        if (last == null || last.connections() != count || last.requirement().isCompletedExceptionally()
                || time.since(last.at()).compareTo(VALID_FOR) >= 0) {
            last = new Look(count, time.nanos(), look(connection, group, node).toCompletableFuture());
            looks.put(node, last);
        }
        return last.requirement();
    }

    private CompletionStage<Requirement> look(StatefulConnection<String, String> connection, int group, String node) {
        String key = servers.keyOnNode(config.keyPrefix() + "highlander-replicas", group);
        SeenReplicas before = remembered.getOrDefault(node, SeenReplicas.NONE);
        CompletionStage<Map<String, String>> info = info(connection, group);
        return read(connection, key, before).thenCompose(stored -> info.thenCompose(fields -> {
            if ("slave".equals(fields.get("role"))) {
                throw new RedisCommandExecutionException("READONLY the server is a replica");
            }
            SeenReplicas seen = SeenReplicas.of(stored, before, fields);
            boolean isStored = seen.equals(stored) || (seen.count() == 0 && stored.count() == 0);
            return isStored ? CompletableFuture.completedFuture(seen) : write(connection, key, seen);
        })).thenApply(seen -> {
            remembered.put(node, seen);
            return new Requirement(seen.required(), "of the " + seen.count() + " that this primary has had;"
                    + " it is cut off, or its replicas are down. If they are gone for good, delete the key '" + key
                    + "'. With `replicas: 0` no write waits, and a failover can give two owners");
        });
    }

    /** {@link Promotions} warns if the user may not ask. */
    private CompletionStage<Map<String, String>> info(StatefulConnection<String, String> connection, int group) {
        return servers.commands(connection, group, true).thenCompose(commands -> commands.info())
                .exceptionally(failure -> {
                    Causes.requireRefusal(failure);
                    return "";
                }).thenApply(ServerAdvice::read);
    }

    /** For a user who may not use the key, this process's memory stands in. */
    private CompletionStage<SeenReplicas> read(StatefulConnection<String, String> connection, String key,
            SeenReplicas before) {
        return servers.commands(connection, servers.group(key), false).thenCompose(commands -> commands.get(key))
                .thenApply(value -> SeenReplicas.parse(Objects.requireNonNullElse(value, "")))
                .exceptionally(failure -> {
                    Causes.requireRefusal(failure);
                    return before;
                });
    }

    private CompletionStage<SeenReplicas> write(StatefulConnection<String, String> connection, String key,
            SeenReplicas seen) {
        return servers.commands(connection, servers.group(key), false)
                .thenCompose(commands -> commands.<Long>eval(RAISE, ScriptOutputType.INTEGER, new String[]{key},
                        Integer.toString(seen.count()), seen.server()))
                .thenApply(ignored -> seen).exceptionally(failure -> {
                    Causes.requireRefusal(failure);
                    if (!refusalLogged.getAndSet(true)) {
                        log.warn("store=redis '{}' key={} event=not-permitted reason='{}'"
                                + " effect='a new process does not know the replicas of a primary that is cut off'",
                                config.address(), key, Causes.text(failure));
                    }
                    return seen;
                });
    }
}
