package dev.highlander.resources.custom;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.resources.schema.Field;

/** Who holds the lease of a guarded workload, and how it last changed hands. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record GuardStatus(
        @Field(doc = "The pod that holds the lease; for a persistent set, a comma-separated list.") String holder,
        @Field(doc = "The fencing token that the holder sees as HIGHLANDER_EPOCH; of a persistent set the highest.", min = 0, max = Long.MAX_VALUE) long epoch,
        @Field(doc = "The number of standby pods.", min = 0) int standbys,
        @Field(doc = "When the lease last changed hands.") String lastFailoverTime,
        @Field(doc = "Why: released, switchover, expired or vanished.") String lastFailoverCause,
        @Field(doc = "From the old holder's release or last renewal to the new holder's grant, by the two nodes' clocks.", min = 0, max = Long.MAX_VALUE) long lastFailoverGapMillis) {
    /** Of a workload without a guard. */
    public static final GuardStatus NONE = new GuardStatus("", 0, 0, "", "", 0);

    /** Stored objects may lack fields. */
    public GuardStatus {
        holder = requireNonNullElse(holder, "");
        lastFailoverTime = requireNonNullElse(lastFailoverTime, "");
        lastFailoverCause = requireNonNullElse(lastFailoverCause, "");
    }
}
