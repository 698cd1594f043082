package dev.highlander.resources.custom;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.highlander.resources.schema.Field;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A workload's status, as reported by the controller.
 *
 * @param active whether it is running
 * @param healthy whether it matches its spec and is ready
 * @param phase its lifecycle phase
 * @param observedGeneration the resource generation that this status describes
 * @param conditions its status conditions
 * @param lastError the latest error message; empty if there is none
 * @param lastTransitionTime when {@code active} or {@code healthy} last changed, as RFC 3339 in UTC; empty before the
 *     first change
 * @param podName the pod of a process; empty for other kinds
 * @param restarts the number of container restarts and pod replacements
 * @param failuresInRow the number of consecutive failed pods
 * @param replicas the number of pods of a service or persistent set
 * @param readyReplicas how many of them are ready
 * @param selector their label selector, for the scale subresource
 * @param activeJobs the number of a cron job's active runs
 * @param lastScheduleTime when a cron job last started a run, as RFC 3339; empty if it never has
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonIgnoreProperties(ignoreUnknown = true)
public record WorkloadStatus(
        @Field(doc = "Whether the workload is running.") boolean active,
        @Field(doc = "Whether the workload is in its desired state and ready.") boolean healthy,
        @Field(doc = "The workload's phase.") Phase phase,
        @Field(doc = "The generation that this status refers to.", min = 0, max = Long.MAX_VALUE) long observedGeneration,
        @Field(doc = "The workload's conditions.", listKey = "type") List<Condition> conditions,
        @Field(doc = "The last error.") String lastError,
        @Field(doc = "When active or healthy last changed.") String lastTransitionTime,
        @Field(doc = "The pod of a process.") String podName,
        @Field(doc = "The number of restarts.", min = 0) int restarts,
        @Field(doc = "The number of consecutive pod failures.", min = 0) int failuresInRow,
        @Field(doc = "The number of pods of a service or persistent set.", min = 0) int replicas,
        @Field(doc = "The number of ready pods.", min = 0) int readyReplicas,
        @Field(doc = "The label selector of those pods.") String selector,
        @Field(doc = "The number of a cron job's active runs.", min = 0) int activeJobs,
        @Field(doc = "When a cron job's last run started.") String lastScheduleTime,
        @Field(doc = "For a guarded workload: the state of its lease.") GuardStatus guard,
        @Field(doc = "The result of a cron job's last run that has ended.") String lastResult,
        @Field(doc = "When a cron job's next run starts; absent while it is suspended.") String nextScheduleTime) {

    /** The status of a workload that has not been observed. */
    public static final WorkloadStatus UNKNOWN = new WorkloadStatus(false, false, Phase.Pending, 0, List.of(), "", "",
            "", 0, 0, 0, 0, "", 0, "");

    // What an API server hands back may lack anything.
    public WorkloadStatus {
        phase = Objects.requireNonNullElse(phase, Phase.Pending);
        conditions = List.copyOf(Objects.requireNonNullElse(conditions, List.of()));
        lastError = Objects.requireNonNullElse(lastError, "");
        lastTransitionTime = Objects.requireNonNullElse(lastTransitionTime, "");
        podName = Objects.requireNonNullElse(podName, "");
        selector = Objects.requireNonNullElse(selector, "");
        lastScheduleTime = Objects.requireNonNullElse(lastScheduleTime, "");
        guard = Objects.requireNonNullElse(guard, GuardStatus.NONE);
        lastResult = Objects.requireNonNullElse(lastResult, "");
        nextScheduleTime = Objects.requireNonNullElse(nextScheduleTime, "");
    }

    /** Creates the status of a workload without a guard. */
    public WorkloadStatus(boolean active, boolean healthy, Phase phase, long observedGeneration,
            List<Condition> conditions, String lastError, String lastTransitionTime, String podName, int restarts,
            int failuresInRow, int replicas, int readyReplicas, String selector, int activeJobs,
            String lastScheduleTime) {
        this(active, healthy, phase, observedGeneration, conditions, lastError, lastTransitionTime, podName, restarts,
                failuresInRow, replicas, readyReplicas, selector, activeJobs, lastScheduleTime, GuardStatus.NONE, "",
                "");
    }

    /** Returns a copy with the guard's status. */
    public WorkloadStatus with(GuardStatus other) {
        return new WorkloadStatus(active, healthy, phase, observedGeneration, conditions, lastError, lastTransitionTime,
                podName, restarts, failuresInRow, replicas, readyReplicas, selector, activeJobs, lastScheduleTime,
                other, lastResult, nextScheduleTime);
    }

    /** Returns a copy with a cron job's last result and the time of its next run, each empty if there is none. */
    public WorkloadStatus withRuns(String result, String nextTime) {
        return new WorkloadStatus(active, healthy, phase, observedGeneration, conditions, lastError, lastTransitionTime,
                podName, restarts, failuresInRow, replicas, readyReplicas, selector, activeJobs, lastScheduleTime,
                guard, result, nextTime);
    }

    /** Returns a copy with a condition, in place of any of its type. */
    public WorkloadStatus withCondition(Condition condition) {
        return new WorkloadStatus(active, healthy, phase, observedGeneration,
                Stream.concat(conditions.stream().filter(other -> !other.type().equals(condition.type())),
                        Stream.of(condition)).toList(),
                lastError, lastTransitionTime, podName, restarts, failuresInRow, replicas, readyReplicas, selector,
                activeJobs, lastScheduleTime, guard, lastResult, nextScheduleTime);
    }

    /** Returns the condition of a type, if there is one. */
    public Optional<Condition> condition(String type) {
        return conditions.stream().filter(condition -> condition.type().equals(type)).findFirst();
    }
}
