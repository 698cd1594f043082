package dev.highlander.sharding.worker;

import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link CrashJournal} in one ConfigMap for each holder of a shard. Not thread-safe. */
final class ConfigMapJournalStore implements CrashJournal.Store {
    private static final Logger log = LoggerFactory.getLogger(ConfigMapJournalStore.class);

    private final KubernetesClient client;
    private final StateTransfer transfer;
    private final String shard;
    private final Tenure tenure;
    /** The response to the last write; null if that failed or was a deletion. */
    private @Nullable ConfigMap current;
    private boolean warned;

    ConfigMapJournalStore(KubernetesClient client, StateTransfer transfer, String shard, Tenure tenure) {
        this.client = client;
        this.transfer = transfer;
        this.shard = shard;
        this.tenure = tenure;
    }

    @Override
    public void write(SlotSet slots, Failures.Stored state) {
        if (tenure.isOver()) {
            return; // The journal belongs to the slots' next owners now.
        }
        // Epoch 0, so that the state of an orderly handover is adopted after it.
        ConfigMap wanted = transfer.configMap(shard + "-journal-" + tenure.token(), slots, 0, state.encode());
        ConfigMap last = current;
        current = null;
        try {
            if (slots.isEmpty()) {
                client.resource(wanted).delete();
            } else {
                current = replace(last, wanted);
            }
        } catch (KubernetesClientException e) {
            // The work matters more than its journal, so missing rights or a full quota do not stop it.
            if (StateTransfer.isTransient(e)) {
                throw e;
            }
            if (!warned) {
                warned = true;
                log.warn(
                        "shard={} may not write its crash journal, so it cannot detect an object that kills workers: {}",
                        shard, e.getMessage());
            }
        }
    }

    private ConfigMap replace(@Nullable ConfigMap last, ConfigMap wanted) {
        try {
            return last == null
                    ? client.resource(wanted).create()
                    : client.resource(new ConfigMapBuilder(wanted).editMetadata()
                            .withResourceVersion(last.getMetadata().getResourceVersion()).endMetadata().build())
                            .update();
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT && e.getCode() != ShardStore.GONE) {
                throw e;
            }
            // Workers have no right to get the current version.
            client.resource(wanted).delete();
            return client.resource(wanted).create();
        }
    }
}
