package dev.highlander.app.controller.console;

import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.workloads.base.runs.Backlogs;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a cron job's backlog to the console's model. */
final class BacklogViews {
    private BacklogViews() {}

    static Optional<WorkloadDetail.Backlog> of(Backlog backlog, boolean suspended) {
        if (backlog.equals(Backlog.EMPTY)) {
            return Optional.empty();
        }
        Backlog.Counts counts = backlog.counts();
        int waiting = Backlogs.waiting(backlog);
        int running = backlog.started().size();
        int total = waiting + running + counts.succeeded() + counts.failed() + counts.cancelled() + counts.missed();
        String summary = counts.succeeded() + " of " + total + (total == 1 ? " time" : " times") + " succeeded"
                + Stream.of(Map.entry("failed", counts.failed()), Map.entry("missed", counts.missed()),
                        Map.entry("cancelled", counts.cancelled()), Map.entry("running", running),
                        Map.entry(suspended ? "held until it is resumed" : "waiting", waiting))
                        .filter(part -> part.getValue() > 0).map(part -> ", " + part.getValue() + " " + part.getKey())
                        .collect(Collectors.joining());
        return Optional.of(new WorkloadDetail.Backlog(summary, total, waiting, running, counts.succeeded(),
                counts.failed(), counts.cancelled(), counts.missed(),
                Backlogs.next(backlog).map(owed -> Instant.parse(owed.first())),
                backlog.failures().stream()
                        .map(failure -> new WorkloadDetail.FailedTime(Instant.parse(failure.time()), failure.job(),
                                failure.error()))
                        .sorted(Comparator.comparing(WorkloadDetail.FailedTime::scheduledAt)).toList()));
    }
}
