package dev.highlander.workloads.report.notify;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a tenant's leaders pass on to each other. The names of these components, and of those within them, are a stored format.
 *
 * @param enabledAt when a leader first had receivers, in epoch seconds. Problems that had ended by then are not reported
 * @param marks what has been reported of each workload and {@link ServerProblem}, so that the next leader does not repeat it
 * @param outboxes by receiver
 * @param misrouted some workloads whose annotation names an unknown receiver
 * @param unmatched by receiver, an entry of its {@code workloads} that matches no workload
 * @param ambiguous by receiver, the description of an entry that matches several namespaces
 */
public record NotificationState(@JsonProperty("enabled") long enabledAt, Map<String, WorkloadMark> marks,
        Map<String, Outbox> outboxes,
        List<String> misrouted, @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> unmatched,
        @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> ambiguous) {
    public static final String AMBIGUITY_REMEDY = "write NAMESPACE/NAME in the receiver's `workloads`";

    /** Adds what only an earlier state knows, and the notices that still wait there. */
    NotificationState including(NotificationState earlier) {
        Map<String, WorkloadMark> allMarks = new TreeMap<>(earlier.marks);
        allMarks.putAll(marks);
        Map<String, Outbox> allOutboxes = new TreeMap<>(earlier.outboxes);
        outboxes.forEach((receiver, outbox) -> allOutboxes.merge(receiver, outbox, Outbox::followedBy));
        return new NotificationState(enabledAt, allMarks, allOutboxes, misrouted, unmatched, ambiguous);
    }
}
