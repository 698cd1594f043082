package dev.highlander.app.controller;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.console.model.ControllersView;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.guard.placement.NodeView;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the controllers on the servers of {@code up}. They have no pods, so their Nodes tell whether they are alive. Each
 * controller writes its id on its Node, because the two names may differ. Thread-safe.
 */
final class ServerStandbys implements AutoCloseable {
    private static final String CONTROLLER = "highlander.plexobject.io/controller";

    private final KubernetesClient client;
    private final String id;
    private final String server;
    private final Informers informers = new Informers();
    private final Informer<Node> nodes;

    ServerStandbys(KubernetesClient client, String id, String server) {
        this.client = client;
        this.id = id;
        this.server = server;
        this.nodes = informers.watch(client, Node.class).start();
    }

    /** Writes this controller's id on its Node, unless that has it. Call it every few seconds. */
    void announce() {
        Node own = nodes.get(server);
        if (own != null && !controllerOf(own).equals(id)) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/metadata/annotations").put(CONTROLLER, id);
            client.nodes().withName(server).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        }
    }

    /** See {@link #list(List, List)}. */
    List<ControllersView.Controller> list(List<String> registered) {
        return list(nodes.list(), registered);
    }

    /**
     * The controllers of these servers, including the leader, which is listed as a standby.
     *
     * @param registered the ids of the controllers that have started and not shut down cleanly
     */
    static List<ControllersView.Controller> list(List<Node> nodes, List<String> registered) {
        List<ControllersView.Controller> controllers = new ArrayList<>();
        for (Node node : nodes) {
            String name = controllerOf(node);
            String ready = NodeView.of(node).readiness().map(NodeCondition::getStatus).orElse("Unknown");
            if (!registered.contains(name)) {
                continue;
            }
            controllers.add(switch (ready) {
                case "True" -> new ControllersView.Controller(name, "standby", false, "");
                case "False" -> new ControllersView.Controller(name, "stopped", false, "");
                default -> new ControllersView.Controller(name, "unreachable", false, "its server does not respond");
            });
        }
        return controllers;
    }

    private static String controllerOf(Node node) {
        String announced = new MarkedObject(node).annotation(CONTROLLER);
        return announced.isEmpty() ? node.getMetadata().getName() : announced;
    }

    @Override
    public void close() {
        informers.close();
    }
}
