package dev.highlander.workloads.base.reasons;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadStatus;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How a workload stands, for people.
 *
 * @param origin who wants it: a place in a file or a custom resource
 * @param details what its kind has to say beside that, by the names of the Go controller's status API, in their order
 */
public record WorkloadReport(WorkloadKey key, String origin, WorkloadStatus status, Map<String, Object> details) {
    /** Copies the details. */
    public WorkloadReport {
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }
}
