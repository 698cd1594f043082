package dev.highlander.resources.custom;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Objects;

/**
 * A status condition of a workload, as used by {@code kubectl wait --for=condition=…}.
 *
 * @param type one of the constants of this class
 * @param status whether the condition holds
 * @param reason a machine-readable reason, in one word
 * @param message a human-readable explanation; may be empty
 * @param lastTransitionTime when {@code status} last changed, as RFC 3339 in UTC
 * @param observedGeneration the resource generation that it describes; 0 if not applicable
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Condition(
        @Field(doc = "The type of the condition.", presence = Field.Presence.REQUIRED, format = Format.FILLED) String type,
        @Field(doc = "The status of the condition.", presence = Field.Presence.REQUIRED) Status status,
        @Field(doc = "The reason, as one CamelCase word.", presence = Field.Presence.REQUIRED) String reason,
        @Field(doc = "A human-readable explanation.", presence = Field.Presence.REQUIRED) String message,
        @Field(doc = "When the status last changed.", presence = Field.Presence.REQUIRED) String lastTransitionTime,
        @Field(doc = "The generation that the condition refers to.", min = 0, max = Long.MAX_VALUE) long observedGeneration) {

    /** The spec is valid, and this controller manages the workload. */
    public static final String ACCEPTED = "Accepted";
    /** The workload is running. */
    public static final String ACTIVE = "Active";
    /** The workload matches its spec and is ready. */
    public static final String HEALTHY = "Healthy";
    /** Its spec is rolled out. With the next two, this is the convention of kstatus, which Helm and Flux follow. */
    public static final String READY = "Ready";
    /** It is not ready, and the controller is working on that. */
    public static final String RECONCILING = "Reconciling";
    /** It is not ready, and is unlikely to become so without a change. */
    public static final String STALLED = "Stalled";
    /**
     * A standby waits on another node than the holder. Only a workload with a holder and a standby has this condition.
     */
    public static final String NODE_REDUNDANT = "NodeRedundant";
    /** Present while an operator has asked that nothing be moved or replaced. */
    public static final String PAUSED = "Paused";
    /** Present while a guarded pod on a silent node is left there on purpose. */
    public static final String FAILOVER_BLOCKED = "FailoverBlocked";
    /**
     * Present while a guarded workload changes its holder. The reason is the phase, and the message says what that
     * waits for.
     */
    public static final String FAILING_OVER = "FailingOver";

    // What an API server hands back may lack what its schema did not demand.
    public Condition {
        type = Objects.requireNonNullElse(type, "");
        status = Objects.requireNonNullElse(status, Status.Unknown);
        reason = Objects.requireNonNullElse(reason, "");
        message = Objects.requireNonNullElse(message, "");
        lastTransitionTime = Objects.requireNonNullElse(lastTransitionTime, "");
    }

    /** Returns a condition that keeps its transition time if the previous conditions have it with the same status. */
    public static Condition of(String type, boolean holds, String reason, String message, long generation,
            List<Condition> previous, String now) {
        Status status = Status.of(holds);
        String since = previous.stream().filter(old -> old.type.equals(type) && old.status == status).findFirst()
                .map(Condition::lastTransitionTime).orElse(now);
        return new Condition(type, status, reason, message, since, generation);
    }

    /** The status of a condition. */
    public enum Status {
        /** The condition holds. */
        True,
        /** The condition does not hold. */
        False,
        /** The controller cannot tell. */
        Unknown;

        /** Returns the status of a known fact. */
        public static Status of(boolean fact) {
            return fact ? True : False;
        }
    }
}
