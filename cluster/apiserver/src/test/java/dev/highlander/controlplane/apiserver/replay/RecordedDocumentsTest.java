package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange.Peer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Legacy discovery, aggregated discovery and tables match those of a real server. */
class RecordedDocumentsTest {
    private static final Peer ADMIN = new Peer("test", null, new TrustedUser("admin", List.of("system:masters")));
    private static final String KINDS = "/dev/highlander/controlplane/apiserver/kinds/";
    private static final String AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    /** The hashes of the kinds that the recorded server stores in a beta version: CRDs, VolumeAttributesClass and the device kinds. We store the served version. */
    private static final List<String> KEPT_OTHERWISE = List.of("jfWCUB31mvA=", "Bl3MtjZ/n/s=", "weQRMT6DeYM=",
            "EJAWH5WrAYg=", "24m0okHrUtk=", "z6Bc9vgk6yE=");
    private static final String TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";

    @TestFactory
    List<DynamicTest> aggregatedDiscovery() {
        return tests(KINDS + "discovery.json", AGGREGATED, answer -> answer);
    }

    @TestFactory
    List<DynamicTest> discoveryDocuments() {
        return tests("/discovery/discovery-legacy.json", "application/json", answer -> {
            // The addresses of the recorded server are left out of the recording.
            ((ObjectNode) answer).remove("serverAddressByClientCIDRs");
            return answer;
        });
    }

    @TestFactory
    List<DynamicTest> columnsOfTables() {
        return tests(KINDS + "tables.json", TABLE, answer -> {
            ArrayNode columns = (ArrayNode) answer.path("columnDefinitions");
            // Descriptions are left out of the recording.
            columns.forEach(column -> ((ObjectNode) column).remove("description"));
            return columns;
        });
    }

    /** Extracts the part of a response to compare. */
    private interface Part {
        JsonNode of(JsonNode answer);
    }

    private static List<DynamicTest> tests(String recording, String accept, Part part) {
        List<DynamicTest> tests = new ArrayList<>();
        try (SystemTime time = new SystemTime("documents");
                Store store = MemoryStore.open(StoreOptions.defaults());
                ApiServer server = ApiServer.over(store, ApiServerOptions.defaults(time))) {
            for (Map.Entry<String, JsonNode> document : read(recording).properties()) {
                RecordedExchange exchange = new RecordedExchange("GET", document.getKey(), Map.of("Accept", accept),
                        new byte[0], ADMIN, -1);
                server.handler().handle(exchange);
                String answer = exchange.answer();
                tests.add(DynamicTest.dynamicTest(document.getKey(), () -> {
                    assertThat(exchange.status()).as(answer).isEqualTo(200);
                    List<String> differences = new Placeholders().differences(document.getValue(),
                            part.of(Json.mapper().readTree(answer)));
                    differences.removeIf(difference -> KEPT_OTHERWISE.stream().anyMatch(difference::contains));
                    assertThat(differences).isEmpty();
                }));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tests;
    }

    private static JsonNode read(String recording) throws IOException {
        try (InputStream in = Objects.requireNonNull(RecordedDocumentsTest.class.getResourceAsStream(recording),
                recording)) {
            return Json.mapper().readTree(in);
        }
    }
}
