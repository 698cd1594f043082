package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and updates a Job's conditions, which are kept in order of appearance. */
public final class JobConditions {
    private JobConditions() {}

    /** Returns the terminal condition, {@code Complete} or {@code Failed}, or null if the Job is unfinished. */
    public static @Nullable JobCondition conclusion(Job job) {
        List<JobCondition> conditions = job.getStatus() == null ? List.of() : job.getStatus().getConditions();
        for (JobCondition condition : requireNonNullElse(conditions, List.<JobCondition>of())) {
            if ("True".equals(condition.getStatus())
                    && ("Complete".equals(condition.getType()) || "Failed".equals(condition.getType()))) {
                return condition;
            }
        }
        return null;
    }

    /** The condition of that type, or null. */
    static @Nullable JobCondition find(@Nullable List<JobCondition> conditions, String type) {
        for (JobCondition condition : requireNonNullElse(conditions, List.<JobCondition>of())) {
            if (type.equals(condition.getType())) {
                return condition;
            }
        }
        return null;
    }

    /** Whether the Suspended condition is true. */
    static boolean suspended(@Nullable List<JobCondition> conditions) {
        JobCondition found = find(conditions, "Suspended");
        return found != null && "True".equals(found.getStatus());
    }

    /** Returns the conditions with one added or replaced; unchanged if it is already set. */
    static List<JobCondition> with(List<JobCondition> conditions, String type, boolean holds, String reason,
            String message, Instant now) {
        JobCondition before = find(conditions, type);
        String status = holds ? "True" : "False";
        if (before != null && status.equals(before.getStatus()) && reason.equals(before.getReason())
                && message.equals(before.getMessage())) {
            return conditions;
        }
        JobCondition condition = new JobConditionBuilder().withType(type).withStatus(status).withReason(reason)
                .withMessage(message).withLastProbeTime(time(now)).withLastTransitionTime(time(now)).build();
        List<JobCondition> all = new ArrayList<>(conditions);
        if (before == null) {
            all.add(condition);
        } else {
            all.set(all.indexOf(before), condition);
        }
        return all;
    }

    /** Formats a status timestamp, in whole seconds. */
    static String time(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
