package dev.highlander.workloads.cron;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Since when a quota of Jobs has refused each cron job's next one. A quota learns of a deleted Job a moment later, so only a refusal that lasts shows
 * that it is full.
 */
record QuotaRefusals(Map<WorkloadKey, Instant> since) {
    static final Duration LAG = Duration.ofSeconds(2);

    static boolean isRefusal(KubernetesClientException e) {
        String message = ApiErrors.message(e);
        return e.getCode() == 403 && message.contains("exceeded quota") && message.contains("count/jobs.batch");
    }

    /** Notes a refusal, and returns whether the first was long enough ago. */
    boolean lasts(WorkloadKey key, Instant now) {
        return Duration.between(since.computeIfAbsent(key, _ -> now), now).abs().compareTo(LAG) >= 0;
    }

    void reset(WorkloadKey key) {
        since.remove(key);
    }
}
