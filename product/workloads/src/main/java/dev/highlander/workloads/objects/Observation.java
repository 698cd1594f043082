package dev.highlander.workloads.objects;

import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the cluster shows of a workload that its own controllers carry out.
 *
 * @param main its Deployment, StatefulSet or CronJob, if it is there and ours
 * @param pods its pods
 * @param suspended whether it is stopped for now
 * @param unready for how long it has been wanted as it is, and not been ready
 * @param patience how long that may take
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public record Observation(Optional<HasMetadata> main, List<Pod> pods, boolean suspended, Duration unready,
        Duration patience) {
    /** Copies the list. */
    public Observation {
        pods = List.copyOf(pods);
    }

    /** Whether any of its pods runs. */
    public boolean running() {
        return pods.stream().anyMatch(pod -> new PodFacts(pod).running());
    }

    /** Whether it has had its time to become ready, and is not. */
    public boolean stalled() {
        return unready.compareTo(patience) >= 0;
    }
}
