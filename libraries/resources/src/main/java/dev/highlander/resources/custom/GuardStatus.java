package dev.highlander.resources.custom;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;
import java.util.List;

/** The status of a guarded workload: which pod holds its lease, and the details of its last failover. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record GuardStatus(
        @Field(doc = "The pod that holds the lease; for a persistent set, a comma-separated list.") String holder,
        @Field(doc = "The fencing token that the holder sees as HIGHLANDER_EPOCH; of a persistent set the highest.", min = 0, max = Long.MAX_VALUE) long epoch,
        @Field(doc = "The number of standby pods.", min = 0) int standbys,
        @Field(doc = "When the lease's holder last changed.") String lastFailoverTime,
        @Field(doc = "Why: released, switchover, drill, expired, vanished, renewal-failed (the gate stopped the program because the lease could not be renewed) or crashed (the container was killed).") String lastFailoverCause,
        @Field(doc = "From the old holder's release or last renewal to the new holder's grant, by the two nodes' clocks.", min = 0, max = Long.MAX_VALUE) long lastFailoverGapMillis,
        @Field(doc = "The pods that have the guard of version 0.2.0 or 0.3.0, which the controller does not replace.") @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> outdatedPods,
        @Field(doc = "How to give those pods the current guard.") @JsonInclude(JsonInclude.Include.NON_EMPTY) String remedy,
        @Field(doc = "Whether the program would outlast an outage of the API server: Protected, Unprotected or Off. OnWitnesses while it does; AwaitingWitnesses while a failover waits for one.") @JsonInclude(JsonInclude.Include.NON_EMPTY) String protection,
        @Field(doc = "Why it is not protected, and what to do.") @JsonInclude(JsonInclude.Include.NON_EMPTY) String protectionMessage,
        @Field(doc = "The standbys and controllers that vouch for the holder during an outage.") @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> witnesses,
        @Field(doc = "The containers that run only under the lease.") @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> guardedContainers,
        @Field(doc = "The containers that are declared to run without the lease.") @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> passiveContainers,
        @Field(doc = "The other containers that run without the lease, such as those that a webhook adds.") @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> unguardedContainers,
        @Field(doc = "What the guard does not provide for this workload, and what to do.") @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings,
        @Field(doc = "From the old holder's release or last renewal until the new holder was ready, such as `6 min 21 s`. Absent until then, and if no controller saw it.") @JsonInclude(JsonInclude.Include.NON_EMPTY) String lastFailoverOutage,
        @Field(doc = "The last failover's outage in milliseconds.", min = 0, max = Long.MAX_VALUE) @JsonInclude(JsonInclude.Include.NON_DEFAULT) long lastFailoverOutageMillis) {
    /** The status of a workload without a guard. */
    public static final GuardStatus NONE = new GuardStatus("", 0, 0, "", "", 0);

    /** Replaces nulls with empty values, because stored objects may omit fields. */
    public GuardStatus {
        holder = requireNonNullElse(holder, "");
        lastFailoverTime = requireNonNullElse(lastFailoverTime, "");
        lastFailoverCause = requireNonNullElse(lastFailoverCause, "");
        outdatedPods = List.copyOf(requireNonNullElse(outdatedPods, List.of()));
        remedy = requireNonNullElse(remedy, "");
        protection = requireNonNullElse(protection, "");
        protectionMessage = requireNonNullElse(protectionMessage, "");
        witnesses = List.copyOf(requireNonNullElse(witnesses, List.of()));
        guardedContainers = List.copyOf(requireNonNullElse(guardedContainers, List.of()));
        passiveContainers = List.copyOf(requireNonNullElse(passiveContainers, List.of()));
        unguardedContainers = List.copyOf(requireNonNullElse(unguardedContainers, List.of()));
        warnings = List.copyOf(requireNonNullElse(warnings, List.of()));
        lastFailoverOutage = requireNonNullElse(lastFailoverOutage, "");
    }

    /** Creates an instance without the outage. */
    public GuardStatus(String holder, long epoch, int standbys, String lastFailoverTime, String lastFailoverCause,
            long lastFailoverGapMillis, List<String> outdatedPods, String remedy, String protection,
            String protectionMessage, List<String> witnesses, List<String> guardedContainers,
            List<String> passiveContainers, List<String> unguardedContainers, List<String> warnings) {
        this(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis, outdatedPods, remedy,
                protection, protectionMessage, witnesses, guardedContainers, passiveContainers, unguardedContainers,
                warnings, "", 0);
    }

    /** Creates an instance without containers and warnings. */
    public GuardStatus(String holder, long epoch, int standbys, String lastFailoverTime, String lastFailoverCause,
            long lastFailoverGapMillis, List<String> outdatedPods, String remedy, String protection,
            String protectionMessage, List<String> witnesses) {
        this(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis, outdatedPods, remedy,
                protection, protectionMessage, witnesses, List.of(), List.of(), List.of(), List.of());
    }

    /** Creates an instance without the protection. */
    public GuardStatus(String holder, long epoch, int standbys, String lastFailoverTime, String lastFailoverCause,
            long lastFailoverGapMillis, List<String> outdatedPods, String remedy) {
        this(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis, outdatedPods, remedy,
                "", "", List.of());
    }

    /** Creates an instance without outdated pods. */
    public GuardStatus(String holder, long epoch, int standbys, String lastFailoverTime, String lastFailoverCause,
            long lastFailoverGapMillis) {
        this(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis, List.of(), "");
    }

    /** Returns a copy with that protection. */
    public GuardStatus withProtection(String state, String message, List<String> names) {
        return new GuardStatus(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis,
                outdatedPods, remedy, state, message, names, guardedContainers, passiveContainers, unguardedContainers,
                warnings, lastFailoverOutage, lastFailoverOutageMillis);
    }

    /** Returns a copy with these containers and warnings. */
    public GuardStatus withContainers(List<String> guarded, List<String> passive, List<String> unguarded,
            List<String> messages) {
        return new GuardStatus(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis,
                outdatedPods, remedy, protection, protectionMessage, witnesses, guarded, passive, unguarded, messages,
                lastFailoverOutage, lastFailoverOutageMillis);
    }

    /** Returns a copy with that outage of the last failover. */
    public GuardStatus withOutage(String text, long millis) {
        return new GuardStatus(holder, epoch, standbys, lastFailoverTime, lastFailoverCause, lastFailoverGapMillis,
                outdatedPods, remedy, protection, protectionMessage, witnesses, guardedContainers, passiveContainers,
                unguardedContainers, warnings, text, millis);
    }
}
