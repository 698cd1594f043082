package dev.highlander.workloads.internal.pipeline.notify;

import java.util.List;
import java.util.Map;

/**
 * What a tenant's leaders pass on to each other. The names of these components, and of those within them, are a stored format.
 *
 * @param enabled when a leader first had receivers
 * @param marks by workload or {@link ServerProblem}
 * @param outboxes by receiver
 * @param misrouted some workloads whose annotation names an unknown receiver
 */
public record NotificationState(long enabled, Map<String, WorkloadMark> marks, Map<String, Outbox> outboxes,
        List<String> misrouted) {}
