package dev.highlander.workloads.internal.pipeline.notify;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Map;

/**
 * What a tenant's leaders pass on to each other. The names of these components, and of those within them, are a stored format.
 *
 * @param enabled when a leader first had receivers
 * @param marks by workload or {@link ServerProblem}
 * @param outboxes by receiver
 * @param misrouted some workloads whose annotation names an unknown receiver
 * @param unmatched by receiver, an entry of its {@code workloads} that matches no workload
 */
public record NotificationState(long enabled, Map<String, WorkloadMark> marks, Map<String, Outbox> outboxes,
        List<String> misrouted, @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, String> unmatched) {}
