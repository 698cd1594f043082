package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Inline;
import java.time.Duration;
import java.util.Optional;

/**
 * The spec of a service: one or more replicas behind a Service.
 *
 * @param healthCheckPort the first port by default
 * @param readinessTimeout how long it may take to become ready before it counts as unhealthy
 */
public record ServiceSpec(@Inline PodTemplate template,
        @Field(doc = "The number of pods.", presence = Field.Presence.REQUIRED_IN_CUSTOM_RESOURCE, byDefault = "1", min = 0, max = 10_000) int replicas,
        @Field(doc = "The HTTP path of the startup, readiness and liveness probes.", format = Format.URL_PATH) Optional<String> healthCheckPath,
        @Field(doc = "Port of the health check; the first port by default.", min = 1, max = 65535) Optional<Integer> healthCheckPort,
        @Field(doc = "How long a pod may take to become ready. With healthCheckPath, its container is restarted after that.", byDefault = "5m", format = Format.DURATION) Duration readinessTimeout,
        @Field(doc = "How updated pods replace old ones; by default Recreate with one replica, else RollingUpdate.") Optional<UpdateStrategy> updateStrategy,
        // The API server would add a default to every service, and a controller of 0.10.0 rejects the field.
        @Field(doc = "What happens when the node of a single replica is unreachable: wait for the node (the default), or replace the pod, which runs it twice if the node was only partitioned.") Optional<NodeLossPolicy> nodeLossPolicy)
        implements
            WorkloadSpec {

    /** Returns the configured policy for a lost node, or its default. */
    public NodeLossPolicy effectiveNodeLossPolicy() {
        return nodeLossPolicy.orElse(NodeLossPolicy.WAIT);
    }

    /** Returns the configured update strategy. The default never runs two pods of a single-replica service at once. */
    public UpdateStrategy strategy() {
        return updateStrategy.orElse(replicas <= 1 ? UpdateStrategy.Recreate : UpdateStrategy.RollingUpdate);
    }
}
