package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Inline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The spec of a persistent set, whose replicas have stable names and their own volumes.
 *
 * @param serviceName the name of the headless Service; the workload's name by default
 */
public record PersistentSpec(@Inline PodTemplate template,
        @Field(doc = "The number of pods.", presence = Field.Presence.REQUIRED_IN_CUSTOM_RESOURCE, byDefault = "1", min = 0, max = 10_000) int replicas,
        @Field(doc = "The HTTP path of the startup, readiness and liveness probes.", format = Format.URL_PATH) Optional<String> healthCheckPath,
        @Field(doc = "Port of the health check; the first port by default.", min = 1, max = 65535) Optional<Integer> healthCheckPort,
        @Field(doc = "How long a pod may take to become ready. With healthCheckPath, its container is restarted after that.", byDefault = "5m", format = Format.DURATION) Duration readinessTimeout,
        @Field(doc = "Name of the headless Service; the workload's own by default.", format = Format.SERVICE_NAME) Optional<String> serviceName,
        @Field(doc = "Volumes of each replica.", max = 50, listKey = "name") List<PersistentVolume> persistentVolumes)
        implements
            WorkloadSpec {}
