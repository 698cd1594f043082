package dev.highlander.sharding.internal;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;

/**
 * Per-object locks that keep two workers from processing an object while its key, and so its slot, changes.
 * Thread-safe.
 */
public interface Claims {
    /** Label of the ConfigMaps that are claims; its value is the config's name. */
    String LABEL = "shard.io/claim";

    /** For keys that cannot change: the slot's permit is enough. */
    Claims NONE = new Claims() {
        @Override
        public boolean tryClaim(HasMetadata object) {
            return true;
        }

        @Override
        public void release(HasMetadata object) {}

        @Override
        public void sweep() {}
    };

    /** Whether an object is itself a claim. Claims are never processed, because that would create another claim. */
    static boolean isClaim(HasMetadata object) {
        Map<String, String> labels = object.getMetadata().getLabels();
        return labels != null && labels.containsKey(LABEL);
    }

    /**
     * Claims an object. The caller must hold a permit for its slot until the work is done.
     *
     * @return false to try again later, because the object is being processed or its key has changed
     * @throws io.fabric8.kubernetes.client.KubernetesClientException if a request fails; nothing is claimed then
     */
    boolean tryClaim(HasMetadata object);

    /** Releases a claim. */
    void release(HasMetadata object);

    /** Starts deleting stale claims in the background. Call it a few times per lease. */
    void sweep();
}
