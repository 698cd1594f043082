package dev.highlander.workloads.pipeline.status;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When a workload of the config file last changed, as an annotation of its record. Its status is stored nowhere, so a new
 * leader would otherwise take its own start for that time. A worker that runs needs none, because its pod has the time.
 */
public final class SavedTransition {
    /** Whether it is active, whether it is healthy, and since when, such as {@code true false 2027-01-08T02:00:05Z}. */
    public static final String ANNOTATION = "highlander.plexobject.io/last-transition";
    private static final Pattern FORMAT = Pattern.compile("(true|false) (true|false) (\\S+)");
    private static final Set<Phase> LASTING = Set.of(Phase.Scheduled, Phase.Suspended, Phase.Completed, Phase.Failed);

    private SavedTransition() {}

    /** The annotation for a status; empty if it needs none. */
    public static String format(WorkloadKind kind, WorkloadStatus status) {
        boolean isRunningJob = kind == WorkloadKind.CRON_JOB && status.phase() == Phase.Running;
        return isRunningJob || LASTING.contains(status.phase())
                ? status.active() + " " + status.healthy() + " " + status.lastTransitionTime()
                : "";
    }

    /** A status with nothing but what the record has saved. */
    static WorkloadStatus read(WorkloadRecord record) {
        Matcher saved = FORMAT.matcher(new MarkedObject(record).annotation(ANNOTATION));
        if (!saved.matches() || Timestamps.parse(saved.group(3)).isEmpty()) {
            return WorkloadStatus.UNKNOWN;
        }
        return new WorkloadStatus(Boolean.parseBoolean(saved.group(1)), Boolean.parseBoolean(saved.group(2)),
                WorkloadStatus.UNKNOWN.phase(), 0, List.of(), "", saved.group(3), "", 0, 0, 0, 0, "", 0, "");
    }
}
