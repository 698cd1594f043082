package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.membership.GroupReport;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a Raft group can never elect a leader again. That is the case if every member responds, none is the
 * leader, and fewer than a majority still have their logs. The state must last for one TTL, so that all of the group's
 * leases have expired. It does no I/O, and is not thread-safe.
 */
final class QuorumLoss {
    private final Duration ttl;
    private @Nullable Long since;

    QuorumLoss(Duration ttl) {
        this.ttl = ttl;
    }

    /**
     * Returns whether the loss is certain.
     *
     * @param reports those of all discovered members, this one included
     * @param now monotonic nanoseconds
     */
    boolean observe(Map<String, GroupReport> reports, long now) {
        if (!isLost(reports)) {
            reset();
            return false;
        }
        if (since == null) {
            since = now;
        }
        return now - since >= ttl.toNanos();
    }

    void reset() {
        since = null;
    }

    /** Survivors may lag, and so disagree about the voters. No list of theirs may have a quorum, or a member that was not asked. */
    private static boolean isLost(Map<String, GroupReport> reports) {
        for (Map.Entry<String, GroupReport> report : reports.entrySet()) {
            if (report.getValue() instanceof GroupReport.Unknown) {
                return false;
            }
            if (report.getValue() instanceof GroupReport.Part part) {
                long withLogs = part.voters().stream().filter(id -> reports.get(id) instanceof GroupReport.Part)
                        .count();
                if (report.getKey().equals(part.leader()) || !reports.keySet().containsAll(part.voters())
                        || withLogs * 2 > part.voters().size()) {
                    return false;
                }
            }
        }
        return reports.containsValue(new GroupReport.None());
    }
}
