package dev.highlander.sharding.internal;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;

/** Keeps an object with one worker while its key, and with it its slot, changes. Thread-safe. */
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

    /** Whether an object is a claim. Those are never worked on, as that would take another claim. */
    static boolean isClaim(HasMetadata object) {
        Map<String, String> labels = object.getMetadata().getLabels();
        return labels != null && labels.containsKey(LABEL);
    }

    /**
     * Claims an object. The caller holds a permit for its slot, until the work is done.
     *
     * @return false if it is to be asked again later: the object is in work, or has another key by now
     * @throws io.fabric8.kubernetes.client.KubernetesClientException nothing was claimed
     */
    boolean tryClaim(HasMetadata object);

    /** Gives a claim up. */
    void release(HasMetadata object);

    /** Begins to remove claims that were left behind; to be called a few times in a lease. Does not block. */
    void sweep();
}
