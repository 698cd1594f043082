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
 * What the manager says of a ShardConfig.
 *
 * @param term how many managers have taken it over so far; raised by a new manager before it does anything else
 * @param observedGeneration the generation that this speaks of
 * @param shards workers that own keys or may get some
 * @param desiredShards workers that there are to be
 * @param load their mean load, 0 to 1
 * @param moving ranges that are changing hands
 * @param lastScaleTime when the number wanted last changed, as RFC 3339 in UTC; null if it never did
 * @param conditions the same with reasons, for programs
 * @param deadLetterCount of all shards
 * @param oldestWaiting of all shards; null if no object waits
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

    /** What is said of a config that no manager has seen. */
    public static final ShardConfigStatus UNKNOWN = new ShardConfigStatus(0, 0, 0, 0, 0, 0, null, List.of());

    // What an API server hands back may lack anything.
    public ShardConfigStatus {
        conditions = List.copyOf(Objects.requireNonNullElse(conditions, List.of()));
    }

    /** A status without undone work. */
    public ShardConfigStatus(long term, long observedGeneration, int shards, int desiredShards, double load, int moving,
            @Nullable String lastScaleTime, List<Condition> conditions) {
        this(term, observedGeneration, shards, desiredShards, load, moving, lastScaleTime, conditions, 0, null);
    }
}
