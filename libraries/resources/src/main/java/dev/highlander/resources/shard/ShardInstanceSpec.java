package dev.highlander.resources.shard;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A shard's assignment. A worker creates it empty, and after that only the manager writes it.
 *
 * @param shardId the shard's name, which is also the object's name
 * @param config the ShardConfig to which it belongs
 * @param epoch increases with every change, and exceeds the epochs of all previous owners of its ranges
 * @param holder the token of the process that may act for the shard; empty if none may
 * @param hashRange the first of its ranges; null if it owns nothing
 * @param hashRanges its ranges, sorted, with adjacent ones merged
 * @param leaving the ranges that its worker must release
 * @param arriving the ranges that its worker is about to receive
 * @param recovering owned or leaving positions whose earlier worker died; the mark moves with them until a worker
 *     reports them recovered
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record ShardInstanceSpec(
        @Field(doc = "The shard's name.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String shardId,
        @Field(doc = "The ShardConfig to which it belongs.", format = Format.SUBDOMAIN) String config,
        @Field(doc = "The fencing token, which increases with every change of the shard's assignment.", min = 0, max = Long.MAX_VALUE) long epoch,
        @Field(doc = "The process that may act for the shard.") String holder,
        @Field(doc = "The first of the shard's hash ranges.") @Nullable HashRange hashRange,
        @Field(doc = "The hash ranges that the shard owns.", max = ShardInstanceSpec.MOST_RANGES) List<HashRange> hashRanges,
        @Field(doc = "Ranges that its worker must release.", max = ShardConfigSpec.MOST_SHARDS) List<Leaving> leaving,
        @Field(doc = "Ranges that are moving to this shard.", max = ShardConfigSpec.MOST_SHARDS) List<Arriving> arriving,
        @Field(doc = "Ranges whose earlier worker died. Their tasks are recorded, to find an object that kills workers.", max = ShardInstanceSpec.MOST_RANGES) List<HashRange> recovering) {

    /** The maximum number of ranges, enough for a shard that owns every second slot. */
    public static final int MOST_RANGES = 8192;

    // What an API server hands back may lack anything.
    public ShardInstanceSpec {
        shardId = Objects.requireNonNullElse(shardId, "");
        config = Objects.requireNonNullElse(config, "");
        holder = Objects.requireNonNullElse(holder, "");
        hashRanges = List.copyOf(Objects.requireNonNullElse(hashRanges, List.of()));
        leaving = List.copyOf(Objects.requireNonNullElse(leaving, List.of()));
        arriving = List.copyOf(Objects.requireNonNullElse(arriving, List.of()));
        recovering = List.copyOf(Objects.requireNonNullElse(recovering, List.of()));
    }

    /** Creates a spec without recovering ranges. */
    public ShardInstanceSpec(String shardId, String config, long epoch, String holder, @Nullable HashRange hashRange,
            List<HashRange> hashRanges, List<Leaving> leaving, List<Arriving> arriving) {
        this(shardId, config, epoch, holder, hashRange, hashRanges, leaving, arriving, List.of());
    }

    /** Returns the empty spec of a shard that has just joined. */
    public static ShardInstanceSpec joining(String shardId, String config) {
        return new ShardInstanceSpec(shardId, config, 0, "", null, List.of(), List.of(), List.of());
    }

    /** Returns a copy with another epoch. */
    public ShardInstanceSpec withEpoch(long other) {
        return new ShardInstanceSpec(shardId, config, other, holder, hashRange, hashRanges, leaving, arriving,
                recovering);
    }

    /**
     * Ranges that are moving to another shard.
     *
     * @param to the shard that will own them
     * @param epoch this shard's first epoch without them
     * @param since when the move began, as RFC 3339 in UTC; for display only
     * @param hashRanges the ranges
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Leaving(
            @Field(doc = "The shard that will own them.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String to,
            @Field(doc = "The shard's first epoch without these ranges.", presence = Field.Presence.REQUIRED, min = 0, max = Long.MAX_VALUE) long epoch,
            @Field(doc = "When the move began.") String since,
            @Field(doc = "The hash ranges that are moving.", presence = Field.Presence.REQUIRED, max = ShardInstanceSpec.MOST_RANGES) List<HashRange> hashRanges) {

        public Leaving {
            since = Objects.requireNonNullElse(since, "");
            hashRanges = List.copyOf(Objects.requireNonNullElse(hashRanges, List.of()));
        }
    }

    /**
     * Ranges that are moving to this shard.
     *
     * @param from the shard that still owns them
     * @param epoch this shard's epoch in which the move was announced
     * @param hashRanges the ranges
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Arriving(
            @Field(doc = "The shard that still owns them.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String from,
            @Field(doc = "The shard's epoch in which the move was announced.", presence = Field.Presence.REQUIRED, min = 0, max = Long.MAX_VALUE) long epoch,
            @Field(doc = "The hash ranges that are moving.", presence = Field.Presence.REQUIRED, max = ShardInstanceSpec.MOST_RANGES) List<HashRange> hashRanges) {

        public Arriving {
            hashRanges = List.copyOf(Objects.requireNonNullElse(hashRanges, List.of()));
        }
    }
}
