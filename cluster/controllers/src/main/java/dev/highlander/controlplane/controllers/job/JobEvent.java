package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.reconcile.Events;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.util.ArrayList;
import java.util.List;

/** An event for a change of a Job's status, with Kubernetes' reason and message. */
record JobEvent(Events.Type type, String reason, String message) {
    /** Returns the events for a status transition. */
    static List<JobEvent> between(JobStatus before, JobStatus after, JobSettings settings) {
        List<JobEvent> news = new ArrayList<>();
        for (JobCondition condition : requireNonNullElse(after.getConditions(), List.<JobCondition>of())) {
            if (requireNonNullElse(before.getConditions(), List.<JobCondition>of()).contains(condition)) {
                continue;
            }
            boolean holds = "True".equals(condition.getStatus());
            switch (condition.getType()) {
                case "Suspended" -> news.add(new JobEvent(Events.Type.NORMAL, holds ? "Suspended" : "Resumed",
                        condition.getMessage()));
                case "Complete" -> {
                    if (settings.completions() != null && Counts.of(after.getSucceeded()) > settings.completions()) {
                        news.add(new JobEvent(Events.Type.WARNING, "TooManySucceededPods",
                                "Too many succeeded pods running after completion count reached"));
                    }
                    news.add(new JobEvent(Events.Type.NORMAL, "Completed", "Job completed"));
                }
                case "Failed" ->
                    news.add(new JobEvent(Events.Type.WARNING, condition.getReason(), condition.getMessage()));
                default -> {
                    // Interim conditions get no event, because the terminal one follows shortly.
                }
            }
        }
        return news;
    }

    /** Those that a host program's run gets. Its history has the routine steps, and each failed attempt has a warning. */
    static List<JobEvent> forHostRun(List<JobEvent> events) {
        List<JobEvent> kept = new ArrayList<>();
        for (JobEvent event : events) {
            if (event.reason.equals("DeadlineExceeded")) {
                kept.add(new JobEvent(event.type, event.reason, "it did not end within activeDeadlineSeconds"));
            } else if (event.type == Events.Type.WARNING && !event.reason.equals("BackoffLimitExceeded")) {
                kept.add(event);
            }
        }
        return kept;
    }
}
