package dev.highlander.workloads.pipeline.provision;

import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ids of the keys whose ServiceAccount tokens the API server accepts, from its OpenID key set. Thread-safe. */
final class SigningKeys {
    private static final Logger log = LoggerFactory.getLogger(SigningKeys.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(20);

    private final KubernetesApi api;
    private final TimeSource time;
    // Guarded by this.
    private List<String> ids = List.of();
    private long dueAt;

    SigningKeys(KubernetesApi api, TimeSource time) {
        this.api = api;
        this.time = time;
        this.dueAt = time.nanos();
    }

    /** Sorted; empty if the API server does not tell. */
    synchronized List<String> ids() {
        if (time.nanos() - dueAt >= 0) {
            try {
                ids = Json.flatten(api.send("GET", "/openid/v1/jwks", "").succeeded()).entrySet().stream()
                        .filter(entry -> entry.getKey().matches("/keys/[0-9]+/kid")).map(Map.Entry::getValue).sorted()
                        .toList();
            } catch (IOException e) {
                log.debug("cannot read the cluster's signing keys error=\"{}\"", e.getMessage());
            }
            dueAt = time.nanos() + MAX_AGE.toNanos();
        }
        return ids;
    }
}
