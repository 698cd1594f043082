package dev.highlander.workloads.controller;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * As much of the cluster's own controllers as the owner of a Deployment, StatefulSet or CronJob can notice: all pods are there and ready at
 * once, and what is deleted with its dependents, or without, goes then. There are no pods.
 */
final class PlayedControllers implements AutoCloseable {
    private static final List<String> WAITING = List.of("foregroundDeletion", "orphan");

    private final KubernetesClient client;
    private final Informers informers = new Informers();
    private final ExecutorService worker = Executors
            .newSingleThreadExecutor(Thread.ofVirtual().name("played-", 0).factory());
    private final Set<String> stuck = ConcurrentHashMap.newKeySet();

    PlayedControllers(KubernetesClient client) {
        this.client = client;
        for (Class<? extends HasMetadata> type : List.of(Deployment.class, StatefulSet.class, CronJob.class,
                Service.class)) {
            follow(type);
        }
    }

    /** Pods of objects of that name never become ready, from now on. */
    void stick(String name) {
        stuck.add(name);
    }

    private <T extends HasMetadata> void follow(Class<T> type) {
        informers.watch(client, type).handler(new ResourceEventHandler<T>() {
            @Override
            public void onAdd(T object) {
                worker.execute(() -> play(object));
            }

            @Override
            public void onUpdate(T before, T object) {
                worker.execute(() -> play(object));
            }

            @Override
            public void onDelete(T object, boolean unknown) {
                // gone
            }
        }).start();
    }

    private void play(HasMetadata object) {
        try {
            if (object.getMetadata().getDeletionTimestamp() != null) {
                if (object.getFinalizers().stream().anyMatch(WAITING::contains)) {
                    ObjectNode patch = JsonNodeFactory.instance.objectNode();
                    ObjectNode metadata = patch.putObject("metadata");
                    metadata.put("resourceVersion", object.getMetadata().getResourceVersion());
                    object.getFinalizers().stream().filter(finalizer -> !WAITING.contains(finalizer))
                            .forEach(metadata.putArray("finalizers")::add);
                    client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
                }
            } else if (object instanceof Deployment deployment) {
                ready(object, deployment.getSpec().getReplicas());
            } else if (object instanceof StatefulSet set) {
                ready(object, set.getSpec().getReplicas());
            }
        } catch (KubernetesClientException e) {
            // Gone, changed or closed meanwhile: what comes next brings it back.
            if (e.getCode() != 404 && e.getCode() != 409 && e.getCode() != 0) {
                throw e;
            }
        }
    }

    private void ready(HasMetadata object, int replicas) {
        int ready = stuck.contains(object.getMetadata().getName()) ? 0 : replicas;
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("status").put("observedGeneration", object.getMetadata().getGeneration())
                .put("replicas", replicas).put("readyReplicas", ready).put("availableReplicas", ready)
                .put("updatedReplicas", replicas);
        client.resource(object).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
    }

    @Override
    public void close() {
        informers.close();
        worker.shutdownNow();
    }
}
