package dev.highlander.ownership.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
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
    private final int replicas;
    private final long replicaMillis;

    ScriptCalls(Servers servers, LeaseScript script, RedisLeaseStoreConfig config) {
        this.servers = servers;
        this.script = script;
        replicas = config.replicas();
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
        return servers.commands(connection, group, replicas > 0).thenCompose(commands -> {
            CompletionStage<List<Object>> answered = call(commands, keys, arguments);
            return replicas == 0
                    ? answered
                    : answered.thenCompose(answers -> changed(steps, answers)
                            ? replicated(commands).thenApply(ignored -> answers)
                            : CompletableFuture.completedFuture(answers));
        });
    }

    /** Whether any request changed a lease. Reads need not wait for replicas. */
    private static boolean changed(List<LeaseRequest> steps, List<Object> answers) {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof LeaseRequest.Advance || LeaseScript.isChange(answers.get(i))) {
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
    private CompletionStage<Long> replicated(RedisClusterAsyncCommands<String, String> commands) {
        return commands.waitForReplication(replicas, replicaMillis).handle((reached, failure) -> {
            // The client gives the command as long as the server takes for it, so either may be the first to end the wait.
            if (failure instanceof RedisCommandTimeoutException || (failure == null && reached < replicas)) {
                throw new LeaseStoreException("reached " + (failure == null ? reached : "too few")
                        + " replicas within " + replicaMillis + " ms, expected " + replicas + " as configured");
            }
            if (failure != null) {
                throw new CompletionException(failure);
            }
            return reached;
        });
    }
}
