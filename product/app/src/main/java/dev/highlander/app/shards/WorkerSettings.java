package dev.highlander.app.shards;

import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.sharding.worker.ShardWorker;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects changed settings for a worker that no manager restarts. */
final class WorkerSettings {
    private static final Logger log = LoggerFactory.getLogger(WorkerSettings.class);

    private WorkerSettings() {}

    /** The place to restart with. Empty if nothing that workers read has changed, if a rollout brings the change, or if the config is invalid or unreadable. */
    static Optional<ShardWorker.Place> changed(KubernetesClient client, ShardWorker.Place place) {
        if (place.wanted().workers().map(Workers::managed).orElse(true) && !place.identity().podUid().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(client.resource(place.config()).get())
                    .flatMap(config -> config.read(new Problems())
                            .filter(spec -> !readAtStart(spec).equals(readAtStart(place.wanted())))
                            .map(spec -> new ShardWorker.Place(place.identity(), config, spec, place.patience())));
        } catch (KubernetesClientException e) {
            log.warn("config={} cannot be checked for changes: {}", place.identity().config(), e.getMessage());
            return Optional.empty();
        }
    }

    private static List<Object> readAtStart(ShardConfigSpec spec) {
        Migration migration = spec.migration().orElse(Migration.DEFAULT);
        return List.of(spec.healthCheckInterval(), spec.sharded(), spec.processor(), migration.timeout(),
                migration.statePreserving());
    }
}
