package dev.highlander.app.controller;

import dev.highlander.app.connect.ControllerPods;
import dev.highlander.console.model.ControllersView.Controller;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.function.Supplier;

/** Lists a tenant's controllers in this cluster. Standbys write no heartbeat, so only their pods tell whether they are alive. Thread-safe. */
final class PeerControllers implements AutoCloseable {
    private final String self;
    private final Supplier<List<String>> registered;
    private final Informers informers = new Informers();
    private final Informer<Pod> pods;

    /**
     * Starts watching the controllers' pods.
     *
     * @param registered the ids of the controllers that have started and not shut down cleanly
     */
    PeerControllers(KubernetesClient client, String tenant, String self, Supplier<List<String>> registered) {
        this.self = self;
        this.registered = registered;
        this.pods = informers.watch(client, Pod.class).withLabel(ControllerPods.TENANT_LABEL, tenant).start();
    }

    /** Their pods; none if this controller runs outside the cluster. */
    List<Pod> pods() {
        List<Pod> all = pods.list();
        return all.stream().anyMatch(pod -> pod.getMetadata().getName().equals(self)) ? all : List.of();
    }

    /** All controllers, including this one and the leader, each listed as a standby. */
    List<Controller> list() {
        List<Pod> all = pods();
        if (all.isEmpty()) {
            return registered.get().stream().distinct().map(id -> new Controller(id, "standby", false,
                    "registered at its start; not checked since, so it may have crashed")).toList();
        }
        return all.stream().map(PodFacts::new).filter(pod -> !pod.ended())
                .map(pod -> new Controller(pod.pod().getMetadata().getName(), "standby", false,
                        pod.ending() ? "its pod is terminating" : pod.ready() ? "" : "its pod is not ready"))
                .toList();
    }

    @Override
    public void close() {
        informers.close();
    }
}
