package dev.highlander.controlplane.node.volume;

import dev.highlander.controlplane.node.env.ConfigurationMissing;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccountTokenProjection;

/** Issues service account tokens for pods. */
@FunctionalInterface
public interface Tokens {
    /**
     * Returns a cached or new token that is not about to expire.
     *
     * @throws ConfigurationMissing if the API server does not issue one
     */
    String token(Pod pod, ServiceAccountTokenProjection projection) throws ConfigurationMissing;
}
