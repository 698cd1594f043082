package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A store over its quota rejects new data but serves all other requests. */
class StorageQuotaTest {
    private static final TrustedUser ADMIN = new TrustedUser("admin", List.of("system:masters"));
    private static final TrustedUser CONTROLLER = new TrustedUser("controller", List.of(GroupAuthorizer.COMPONENTS));
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";

    private final ServerInMemory server = new ServerInMemory(options -> options.withStorageQuota(1 << 20));

    @AfterEach
    void close() {
        server.close();
    }

    private static String map(String name, int bytes) {
        return "{'metadata':{'name':'" + name + "'},'data':{'a':'" + "x".repeat(bytes) + "'}}";
    }

    /** Creates small objects until one is rejected; returns how many. */
    private int fill() throws IOException {
        server.ask(ADMIN, "POST", MAPS, map("large", 800_000), 201);
        for (int count = 0;; count++) {
            RecordedExchange exchange = server.ask("POST", MAPS, "application/json", "application/json",
                    map("small-" + count, 100).replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            if (exchange.status() != 201) {
                assertThat(exchange.status()).isEqualTo(507);
                assertThat(exchange.answer()).contains("storage quota exceeded", "of 1048576 bytes", "delete objects");
                return count;
            }
        }
    }

    @Test
    void writesThatAddDataAreRejectedUntilSomethingIsDeleted() throws IOException {
        assertThat(fill()).isBetween(10, 300);

        server.ask(ADMIN, "PATCH", MAPS + "/small-0", map("small-0", 10_000), 507);
        server.ask(ADMIN, "POST", MAPS, map("small-0", 100), 409);
        server.ask(ADMIN, "GET", MAPS, "", 200);
        server.ask(ADMIN, "DELETE", MAPS + "/large", "", 200);
        server.ask(ADMIN, "POST", MAPS, map("next", 100_000), 201);
    }

    @Test
    void theControlPlaneHasAReserveAndLeasesAndDeletionsNeedNone() throws IOException {
        server.ask(ADMIN, "POST", LEASES, "{'metadata':{'name':'leader'},'spec':{}}", 201);
        server.ask(ADMIN, "POST", MAPS, "{'metadata':{'name':'held','finalizers':['example.com/a']}}", 201);
        fill();

        server.ask(CONTROLLER, "POST", MAPS, map("reserve", 260_000), 201);
        server.ask(CONTROLLER, "POST", MAPS, map("beyond", 10_000), 507);

        server.ask(ADMIN, "PATCH", LEASES + "/leader", "{'spec':{'holderIdentity':'" + "x".repeat(3500) + "'}}", 200);
        server.ask(ADMIN, "DELETE", MAPS + "/held", "", 200);
        server.ask(ADMIN, "PATCH", MAPS + "/held", "{'metadata':{'finalizers':null}}", 200);
        server.ask(ADMIN, "GET", MAPS + "/held", "", 404);
    }
}
