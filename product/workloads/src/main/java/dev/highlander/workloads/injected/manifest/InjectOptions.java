package dev.highlander.workloads.injected.manifest;

import dev.highlander.resources.ResourceAmounts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the user has asked for. An object's {@link Annotations} take precedence.
 *
 * @param outageTolerance the default for the lease if absent
 * @param only the names of the objects to guard; see {@link Selection} if empty
 * @param standbys the replicas beyond the first if absent
 * @param entrypoint see {@link Entrypoints}
 * @param architecture of the nodes, for a pod whose node selector names none
 * @param tenant whose controllers follow the objects
 * @param keepReplicas whether {@code spec.replicas} includes the standbys, instead of a second object
 * @param antiAffinity whether guarded and unguarded pods exclude each other
 * @param prePull whether to keep the images pulled on other nodes
 */
public record InjectOptions(Agent agent, Duration leaseDuration, Optional<Duration> outageTolerance, Set<String> only,
        Optional<String> container, Optional<Integer> standbys, List<String> entrypoint, Optional<String> architecture,
        Optional<String> tenant, boolean keepReplicas, boolean antiAffinity, boolean prePull) {
    /**
     * The containers that are added.
     *
     * @param architectures those that the image has; any if empty
     * @param policyInstalled whether the cluster has the admission policy that confines agents
     */
    public record Agent(String image, ResourceAmounts resources, List<String> architectures, boolean policyInstalled) {}
}
