package dev.highlander.resources.shard;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A ShardConfig's status, as reported by the shard manager.
 *
 * @param term the manager's term, which each new manager increments before any other write
 * @param observedGeneration the generation that this status describes
 * @param shards the number of workers that own keys or can receive them
 * @param desiredShards the desired number of workers
 * @param load their mean load, from 0 to 1
 * @param moving the number of ranges being moved
 * @param lastScaleTime when the desired number last changed, as RFC 3339 in UTC; null if it never has
 * @param conditions the status conditions
 * @param deadLetterCount the dead letters of all shards
 * @param oldestWaiting the longest-waiting object of all shards; null if none waits
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record ShardConfigStatus(
        @Field(doc = "The manager's term, which grows with each takeover.", min = 0, max = Long.MAX_VALUE) long term,
        @Field(doc = "The generation that this status refers to.", min = 0, max = Long.MAX_VALUE) long observedGeneration,
        @Field(doc = "The number of ready workers.", min = 0) int shards,
        @Field(doc = "The desired number of workers.", min = 0) int desiredShards,
        @Field(doc = "The mean load of the ready workers, 0 to 1.", min = 0, max = 1) double load,
        @Field(doc = "Moves in flight.", min = 0) int moving,
        @Field(doc = "When the desired number of workers last changed.") @Nullable String lastScaleTime,
        @Field(doc = "The config's conditions.", listKey = "type") List<Condition> conditions,
        @Field(doc = "The number of objects that have used up their attempts.", min = 0) int deadLetterCount,
        @Field(doc = "The object that has been queued, in flight or between attempts for longest.") @Nullable WaitingObject oldestWaiting) {

    /** The status of a config that no manager has observed. */
    public static final ShardConfigStatus UNKNOWN = new ShardConfigStatus(0, 0, 0, 0, 0, 0, null, List.of());

    // What an API server hands back may lack anything.
    public ShardConfigStatus {
        conditions = List.copyOf(Objects.requireNonNullElse(conditions, List.of()));
    }

    /** Creates a status without dead letters or waiting objects. */
    public ShardConfigStatus(long term, long observedGeneration, int shards, int desiredShards, double load, int moving,
            @Nullable String lastScaleTime, List<Condition> conditions) {
        this(term, observedGeneration, shards, desiredShards, load, moving, lastScaleTime, conditions, 0, null);
    }
}
