package dev.highlander.resources.shard;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A shard's status, as reported by its worker.
 *
 * @param phase its lifecycle phase
 * @param epoch the worker has released all ranges that specs up to this epoch removed
 * @param holder the reporting process; null if it has exited
 * @param candidate another process that is ready to take the shard over; null if there is none
 * @param heartbeat a counter of reports; if it is unchanged for {@code leaseMillis}, the worker has stopped acting
 * @param leaseMillis how long after a report the worker may act, in milliseconds
 * @param lastHeartbeat the report's time by the worker's clock, as RFC 3339 in UTC; for display only
 * @param load the fraction of its capacity in use, from 0 to 1
 * @param capacity the number of keys that it can process concurrently
 * @param queueDepth the number of queued keys
 * @param keys the number of keys in the shard
 * @param assignedResources a sample of them, as {@code kind/namespace/name}
 * @param processed the keys processed since the process started
 * @param failed the failed attempts since then
 * @param deadLetters the latest objects that have exhausted their attempts
 * @param conditions the status conditions
 * @param deadLetterCount the total number of dead letters, of which {@code deadLetters} is a sample
 * @param oldestWaiting the longest-waiting object; null if none waits
 * @param readError why the worker cannot read its objects; empty if it can
 * @param release null unless tasks in flight hold {@code epoch} back
 * @param recovered the part of the spec's {@code recovering} that the manager may remove
 * @param retries the responses to the retry requests among the shard's annotations
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record ShardInstanceStatus(
        @Field(doc = "The shard's phase.") ShardPhase phase,
        @Field(doc = "The epoch up to which the worker has released the ranges taken from it.", min = 0, max = Long.MAX_VALUE) long epoch,
        @Field(doc = "The process that acts for the shard.") @Nullable WorkerProcess holder,
        @Field(doc = "Another process that waits to take over.") @Nullable WorkerProcess candidate,
        @Field(doc = "A counter of the worker's heartbeats.", min = 0, max = Long.MAX_VALUE) long heartbeat,
        @Field(doc = "How long after a report the worker may act, in milliseconds.", min = 0, max = Long.MAX_VALUE) long leaseMillis,
        @Field(doc = "The time of the worker's last heartbeat.") @Nullable String lastHeartbeat,
        @Field(doc = "The fraction of the worker's capacity in use, 0 to 1.", min = 0, max = 1) double load,
        @Field(doc = "How many keys it can process concurrently.", min = 0) int capacity,
        @Field(doc = "The number of keys in the shard's work queue.", min = 0) int queueDepth,
        @Field(doc = "The number of keys that the shard owns.", min = 0) int keys,
        @Field(doc = "A sample of its keys.", max = ShardInstanceStatus.SAMPLE) List<String> assignedResources,
        @Field(doc = "Keys processed since the process started.", min = 0, max = Long.MAX_VALUE) long processed,
        @Field(doc = "Failed attempts since the process started.", min = 0, max = Long.MAX_VALUE) long failed,
        @Field(doc = "The latest dead letters: objects that have used up their attempts.", max = ShardInstanceStatus.SAMPLE) List<DeadLetter> deadLetters,
        @Field(doc = "The shard's conditions.", listKey = "type") List<Condition> conditions,
        @Field(doc = "The number of all its dead letters.", min = 0) int deadLetterCount,
        @Field(doc = "The object that has been queued, in flight or between attempts for longest.") @Nullable WaitingObject oldestWaiting,
        @Field(doc = "Why the worker cannot read its objects. Its keys then move to other workers.") String readError,
        @Field(doc = "Set while tasks in flight delay a part of a move.") @Nullable PartialRelease release,
        @Field(doc = "The ranges of spec.recovering whose objects have been processed again.", max = ShardInstanceSpec.MOST_RANGES) List<HashRange> recovered,
        @Field(doc = "The worker's responses to `highlander shards retry`.") List<RetryResult> retries) {

    /** The maximum size of the sample of keys. */
    public static final int SAMPLE = 20;

    /** The status of a shard whose worker has not reported yet. */
    public static final ShardInstanceStatus SILENT = new ShardInstanceStatus(ShardPhase.Pending, 0, null, null, 0, 0,
            null, 0, 0, 0, 0, List.of(), 0, 0, List.of(), List.of());

    // What an API server hands back may lack anything.
    public ShardInstanceStatus {
        phase = Objects.requireNonNullElse(phase, ShardPhase.Pending);
        assignedResources = List.copyOf(Objects.requireNonNullElse(assignedResources, List.of()));
        deadLetters = List.copyOf(Objects.requireNonNullElse(deadLetters, List.of()));
        conditions = List.copyOf(Objects.requireNonNullElse(conditions, List.of()));
        // Workers before 0.6.0 report only the sample.
        deadLetterCount = Math.max(deadLetterCount, deadLetters.size());
        readError = Objects.requireNonNullElse(readError, "");
        recovered = List.copyOf(Objects.requireNonNullElse(recovered, List.of()));
        retries = List.copyOf(Objects.requireNonNullElse(retries, List.of()));
    }

    /** Creates a status with the fields of 0.5.0. */
    public ShardInstanceStatus(ShardPhase phase, long epoch, @Nullable WorkerProcess holder,
            @Nullable WorkerProcess candidate, long heartbeat, long leaseMillis, @Nullable String lastHeartbeat,
            double load, int capacity, int queueDepth, int keys, List<String> assignedResources, long processed,
            long failed, List<DeadLetter> deadLetters, List<Condition> conditions) {
        this(phase, epoch, holder, candidate, heartbeat, leaseMillis, lastHeartbeat, load, capacity, queueDepth, keys,
                assignedResources, processed, failed, deadLetters, conditions, 0, null, "", null, List.of(), List.of());
    }

    /** An object whose current version is neither processed nor a dead letter. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record WaitingObject(
            @Field(doc = "The object, as kind/namespace/name.", presence = Field.Presence.REQUIRED) String key,
            @Field(doc = "When its worker queued it.", presence = Field.Presence.REQUIRED) String since) {

        /** Orders by {@link #queuedAt}; an unknown time comes last. */
        public static final Comparator<WaitingObject> OLDEST_FIRST = Comparator
                .comparing(waiting -> waiting.queuedAt().orElse(Instant.MAX));

        /** {@code since} as an instant; empty if it is not RFC 3339. */
        public Optional<Instant> queuedAt() {
            try {
                return Optional.of(Instant.parse(since));
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        }
    }

    /**
     * A partial release: of the ranges that specs up to {@code epoch} removed, the worker still uses only {@code busy}.
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record PartialRelease(
            @Field(doc = "The epoch up to which the worker has released all ranges but the busy ones.", presence = Field.Presence.REQUIRED, min = 0, max = Long.MAX_VALUE) long epoch,
            @Field(doc = "Leaving ranges with a task in flight.", presence = Field.Presence.REQUIRED, max = ShardInstanceSpec.MOST_RANGES) List<HashRange> busy) {

        public PartialRelease {
            busy = List.copyOf(busy);
        }
    }

    /** The response to an annotation with the prefix {@link ShardNames#RETRY}. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record RetryResult(
            @Field(doc = "The name of the request's annotation.", presence = Field.Presence.REQUIRED) String request,
            @Field(doc = "How many dead letters were queued again.", min = 0) int queued) {}

    /**
     * A worker process that holds a shard, or is a candidate for it.
     *
     * @param token a unique id, generated at its start
     * @param pod its pod's name; empty outside a pod
     * @param podUid its pod's UID; empty outside a pod
     * @param zone its zone; empty if unknown
     * @param state its lifecycle state
     */
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record WorkerProcess(
            @Field(doc = "A unique token, generated when the process starts.", presence = Field.Presence.REQUIRED, format = Format.FILLED) String token,
            @Field(doc = "The name of the process's pod.") String pod,
            @Field(doc = "Its pod's uid.") String podUid,
            @Field(doc = "The zone where it runs.") String zone,
            @Field(doc = "Whether the worker is staying or leaving.") State state) {

        public WorkerProcess {
            token = Objects.requireNonNullElse(token, "");
            pod = Objects.requireNonNullElse(pod, "");
            podUid = Objects.requireNonNullElse(podUid, "");
            zone = Objects.requireNonNullElse(zone, "");
            state = Objects.requireNonNullElse(state, State.Acting);
        }

        /**
         * Returns whether both processes belong to the same pod. If so, only one can be alive, since a container never
         * runs twice at once.
         */
        public boolean isOfSamePod(WorkerProcess other) {
            return !podUid.isEmpty() && podUid.equals(other.podUid);
        }

        /** A worker process's lifecycle state. */
        public enum State {
            /** Running normally. */
            Acting,
            /** Exits once its keys have moved. */
            Stopping,
            /** Has stopped. This is its final report. */
            Ended
        }
    }

    /**
     * An object that has used up its attempts.
     *
     * @param key as {@code kind/namespace/name}
     * @param attempts how often it was tried
     * @param reason what happened last
     * @param since when it was given up, as RFC 3339 in UTC
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record DeadLetter(
            @Field(doc = "The object, as kind/namespace/name.", presence = Field.Presence.REQUIRED) String key,
            @Field(doc = "The number of attempts.", min = 0) int attempts,
            @Field(doc = "The last error.") String reason,
            @Field(doc = "When the retries ended.") String since) {

        public DeadLetter {
            key = Objects.requireNonNullElse(key, "");
            reason = Objects.requireNonNullElse(reason, "");
            since = Objects.requireNonNullElse(since, "");
        }
    }
}
