package dev.highlander.controlplane.controllers.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.discovery.Discovery;
import dev.highlander.controlplane.controllers.discovery.MetadataClient;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PagedDeletionTest {
    private static final int PAGE = 3;

    private final TestCluster cluster = TestCluster.start();
    /** The priority of each DELETE. */
    private final List<String> deletes = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void objectsBehindPagesOfFinalizersAreDeletedEvenIfTokensExpire(boolean compacting) {
        for (int i = 0; i < 10; i++) {
            cluster.client().resource(new ConfigMapBuilder().withNewMetadata().withName("map-" + i)
                    .withFinalizers(i < 4 ? List.of("x.io/hold") : List.of()).endMetadata().build()).create();
        }

        assertThat(delete("ConfigMap", compacting)).containsExactly("map-0", "map-1", "map-2", "map-3");
        assertThat(deletes).hasSize(4).containsOnly("u=7");
    }

    @Test
    void podsInTheirGracePeriodAreNotDeletedAgain() {
        cluster.client().resource(new PodBuilder().withNewMetadata().withName("pod").endMetadata().withNewSpec()
                .withNodeName("node").addNewContainer().withName("main").withImage("i:1").endContainer().endSpec()
                .build()).create();

        assertThat(delete("Pod", false)).containsExactly("pod");
        assertThat(delete("Pod", false)).containsExactly("pod");
        assertThat(deletes).hasSize(1);
    }

    /** Returns the names of what remains. */
    private List<String> delete(String kind, boolean compacting) {
        ApiResource resource = new Discovery(cluster.client()).ask().find("v1", kind).orElseThrow();
        List<String> remaining = new ArrayList<>();
        try (KubernetesClient client = LocalClients.create(exchange -> {
            if (exchange.method().equals("DELETE")) {
                deletes.add(String.valueOf(exchange.header("Priority")));
            } else if (compacting) {
                cluster.compact();
            }
            cluster.handler().handle(exchange);
        }, new TrustedUser("controller", List.of("system:masters")));
                MetadataClient metadata = new MetadataClient(client)) {
            new PagedDeletion(metadata, resource, "default", PAGE).run(object -> remaining.add(object.getName()));
        }
        return remaining;
    }
}
