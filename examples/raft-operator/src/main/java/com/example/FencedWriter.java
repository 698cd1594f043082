package com.example;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.StaleEpochException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;

/**
 * Writes objects so that a deposed leader cannot overwrite its successor's work.
 *
 * <p>Each object records the epoch of its last writer. A leader reads the object, stops if that epoch is above its own, and writes
 * with the resourceVersion that it read. If it pauses in between and a successor writes first, the API server answers 409 Conflict.
 */
record FencedWriter(KubernetesClient client, Ownership ownership) {
    private static final String EPOCH = "example.com/epoch";
    private static final Duration MINIMUM_LEASE_LEFT = Duration.ofMillis(100);

    /** Creates or updates an object that Kubernetes deletes together with its owner. */
    <T extends HasMetadata> T apply(WebApp owner, T desired) {
        desired.addOwnerReference(owner).setController(true);
        desired.getMetadata().getAnnotations().put(EPOCH, ownership.epoch().toString());
        T current = client.resource(desired).get();
        if (current == null) {
            ownership.require(MINIMUM_LEASE_LEFT);
            return client.resource(desired).create(); // conflicts if a successor has created it
        }
        if (!current.hasOwnerReferenceFor(owner)) {
            throw new KubernetesClientException("a " + current.getKind() + " of that name belongs to something else; rename the WebApp");
        }
        checkEpoch(Long.parseLong(current.getMetadata().getAnnotations().getOrDefault(EPOCH, "0")));
        desired.getMetadata().setResourceVersion(current.getMetadata().getResourceVersion());
        return client.resource(desired).fieldManager(WebAppOperator.NAME).forceConflicts().serverSideApply();
    }

    void updateStatus(WebApp app, int readyReplicas) {
        checkEpoch(app.getStatus() == null ? 0 : app.getStatus().epoch());
        WebApp.Status status = new WebApp.Status(app.getMetadata().getGeneration(), readyReplicas, ownership.holder().name(),
                ownership.epoch().value());
        if (!status.equals(app.getStatus())) {
            app.setStatus(status);
            client.resource(app).updateStatus();
        }
    }

    private void checkEpoch(long lastWriter) {
        if (lastWriter > ownership.epoch().value()) {
            throw new StaleEpochException(ownership.lease(), ownership.epoch(), new Epoch(lastWriter));
        }
        ownership.require(MINIMUM_LEASE_LEFT);
    }
}
