package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.highlander.console.model.ControllersView;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServerStandbysTest {
    @Test
    void onlyARegisteredControllerOnAReadyServerIsAStandby() {
        Node renamed = node("renamed", "True");
        renamed.getMetadata().setAnnotations(Map.of("highlander.plexobject.io/controller", "own-id"));
        List<Node> nodes = List.of(node("ready", "True"), node("lost", "Unknown"), node("stopped", "False"),
                node("restarting", "True"), renamed);

        assertThat(ServerStandbys.list(nodes, List.of("ready", "lost", "stopped", "removed", "own-id")))
                .extracting(ControllersView.Controller::id, ControllersView.Controller::role)
                .containsExactly(tuple("ready", "standby"), tuple("lost", "unreachable"), tuple("stopped", "stopped"),
                        tuple("own-id", "standby"));
    }

    private static Node node(String name, String ready) {
        return new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus().addNewCondition()
                .withType("Ready").withStatus(ready).endCondition().endStatus().build();
    }
}
