package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the API behind {@code kubectl get componentstatuses}. */
class ComponentStatusesTest {
    private static final TrustedUser ADMIN = new TrustedUser("admin", List.of("system:masters"));
    private static final String PATH = "/api/v1/componentstatuses";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";

    private final ServerInMemory server = new ServerInMemory();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void theStoreAndThePartsOfThisProcessAreHealthy() throws IOException {
        server.health().addPart("kube-scheduler");
        ObjectNode list = server.ask(ADMIN, "GET", PATH, "", 200);
        assertThat(list.path("items").findValuesAsText("name")).containsExactly("controller-manager", "etcd-0",
                "scheduler");
        assertThat(list.path("items").findValuesAsText("status")).containsExactly("False", "True", "True");
        assertThat(list.at("/items/0/conditions/0/message").asText()).contains("kube-controller-manager");
    }

    @Test
    void aPartElsewhereIsAsHealthyAsItsLease() throws IOException {
        Instant now = Instant.now();
        lease("kube-scheduler", now);
        lease("kube-controller-manager", now.minusSeconds(60));
        assertThat(healthy("scheduler")).isEqualTo("True");
        assertThat(healthy("controller-manager")).isEqualTo("False");
        server.ask(ADMIN, "GET", PATH + "/other", "", 404);
        server.ask(ADMIN, "DELETE", PATH + "/scheduler", "", 405);
    }

    private void lease(String name, Instant renewed) throws IOException {
        server.ask(ADMIN, "POST", LEASES, "{'metadata':{'name':'" + name + "'},'spec':{'holderIdentity':'a',"
                + "'leaseDurationSeconds':15,'renewTime':'"
                + DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT)
                        .format(renewed.atOffset(ZoneOffset.UTC))
                + "'}}", 201);
    }

    private String healthy(String name) throws IOException {
        return server.ask(ADMIN, "GET", PATH + "/" + name, "", 200).at("/conditions/0/status").asText();
    }
}
