package dev.highlander.ownership.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.redis.Replicas.Requirement;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.NestedMultiOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Sends lease requests to Redis as one call of the Lua script. In a cluster, their keys must be in the same hash slot.
 */
final class ScriptCalls {
    private final Servers servers;
    private final LeaseScript script;
    private final Replicas replicas;
    /** A lost release only delays the next holder, so it waits only for a configured number of replicas. */
    private final boolean releasesWait;
    private final long replicaMillis;

    ScriptCalls(Servers servers, LeaseScript script, Replicas replicas, RedisLeaseStoreConfig config) {
        this.servers = servers;
        this.script = script;
        this.replicas = replicas;
        releasesWait = config.hasReplicas();
        replicaMillis = Math.max(1, config.commandTimeout().toMillis() / 2);
    }

    /**
     * Calls the script.
     *
     * @param connection the connection to Redis
     * @param group the group that all keys belong to; see {@link Servers#group}
     * @param steps the requests, in order
     * @return the raw answers, one for each step
     */
    CompletionStage<List<Object>> call(StatefulConnection<String, String> connection, int group,
            List<LeaseRequest> steps) {
        String[] keys = script.keys(steps);
        String[] arguments = script.arguments(steps);
        boolean alone = replicas.mayBeRequired(group);
        CompletionStage<Requirement> requirement = replicas.required(connection, group);
        return servers.commands(connection, group, alone)
                .thenCompose(commands -> call(commands, keys, arguments).thenCompose(answers -> {
                    if (!needsReplicas(steps, answers)) {
                        return CompletableFuture.completedFuture(answers);
                    }
                    return requirement.thenCompose(required -> {
                        if (required.replicas() == 0) {
                            return CompletableFuture.completedFuture(answers);
                        }
                        CompletionStage<RedisClusterAsyncCommands<String, String>> node = alone
                                ? CompletableFuture.completedFuture(commands)
                                : servers.commands(connection, group, true);
                        return node.thenCompose(there -> replicated(there, required)).thenApply(ignored -> answers);
                    });
                }));
    }

    private boolean needsReplicas(List<LeaseRequest> steps, List<Object> answers) {
        for (int i = 0; i < steps.size(); i++) {
            LeaseRequest step = steps.get(i);
            boolean changed = step instanceof LeaseRequest.Advance || LeaseScript.isChange(answers.get(i));
            if (changed && (releasesWait || !(step instanceof LeaseRequest.Release))) {
                return true;
            }
        }
        return false;
    }

    private CompletionStage<List<Object>> call(RedisClusterAsyncCommands<String, String> commands, String[] keys,
            String[] arguments) {
        CompletionStage<List<Object>> byName = send(commands, CommandType.EVALSHA, script.digest(), keys, arguments);
        return byName.handle((answers, failure) -> {
            if (failure == null) {
                return CompletableFuture.completedFuture(answers);
            }
            if (Causes.of(failure) instanceof RedisNoScriptException) {
                // The server has restarted, another one has taken its place, or somebody has emptied its cache.
                return send(commands, CommandType.EVAL, script.text(), keys, arguments);
            }
            return CompletableFuture.<List<Object>>failedFuture(failure);
        }).thenCompose(answers -> answers);
    }

    /** The arguments go as bytes, since Lettuce takes a temporary buffer for each value in UTF-8. A cluster routes by the first key. */
    private static CompletionStage<List<Object>> send(RedisClusterAsyncCommands<String, String> commands,
            CommandType type, String script, String[] keys, String[] arguments) {
        CommandArgs<String, String> command = new CommandArgs<>(StringCodec.UTF8).add(script.getBytes(UTF_8))
                .add(keys.length).addKey(keys[0]);
        for (int i = 1; i < keys.length; i++) {
            command.add(keys[i].getBytes(UTF_8));
        }
        for (String argument : arguments) {
            command.add(argument.getBytes(UTF_8));
        }
        return commands.dispatch(type, new NestedMultiOutput<>(StringCodec.UTF8), command);
    }

    /** Waits until enough replicas have all that this connection has written. */
    private CompletionStage<Long> replicated(RedisClusterAsyncCommands<String, String> commands, Requirement required) {
        return commands.waitForReplication(required.replicas(), replicaMillis).handle((reached, failure) -> {
            // The client gives the command as long as the server takes for it, so either may be the first to end the wait.
            if (failure instanceof RedisCommandTimeoutException || (failure == null && reached < required.replicas())) {
                throw new LeaseStoreException("reached " + (failure == null ? reached : "too few")
                        + " replicas within " + replicaMillis + " ms, expected " + required.replicas() + " "
                        + required.reason());
            }
            if (failure != null && Causes.isRefusal(failure)) {
                throw new LeaseStoreException("the primary has replicas, but refuses WAIT; grant the user +wait."
                        + " With `replicas: 0` no write waits, and a failover can give two owners", failure);
            }
            if (failure != null) {
                throw new CompletionException(failure);
            }
            return reached;
        });
    }
}
