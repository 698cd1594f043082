package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shard selectors partition a collection without gaps or overlaps. */
class ShardedListsTest {
    private static final String MAPS = "/api/v1/namespaces/shared/configmaps";
    private static final String LOWER = "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000')";
    private static final String UPPER = "shardRange(object.metadata.uid, '0x8000000000000000', '0x10000000000000000')";

    private final ServerInMemory server = new ServerInMemory();

    @BeforeEach
    void makeMaps() throws IOException {
        send("POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"shared\"}}");
        for (int i = 0; i < 40; i++) {
            send("POST", MAPS, "{\"metadata\":{\"name\":\"m-" + i + "\"}}");
        }
    }

    @AfterEach
    void close() {
        server.close();
    }

    private RecordedExchange send(String method, String path, String body) throws IOException {
        RecordedExchange answer = server.ask(method, path, "application/json", "application/json",
                body.getBytes(StandardCharsets.UTF_8));
        assertThat(answer.status()).as(answer.answer()).isLessThan(300);
        return answer;
    }

    private static String query(String selector) {
        return "shardSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8);
    }

    private JsonNode list(String query) throws IOException {
        return Json.mapper().readTree(send("GET", MAPS + "?" + query, "").answer());
    }

    private static Set<String> names(JsonNode list) {
        return new HashSet<>(list.path("items").findValuesAsText("name"));
    }

    @Test
    void twoHalfRangesPartitionTheList() throws IOException {
        Set<String> lower = names(list(query(LOWER)));
        Set<String> upper = names(list(query(UPPER)));

        assertThat(lower).isNotEmpty().doesNotContainAnyElementsOf(upper);
        assertThat(upper).isNotEmpty();
        lower.addAll(upper);
        assertThat(lower).isEqualTo(names(list("")));
        assertThat(names(list(query(LOWER + " || " + UPPER)))).isEqualTo(lower);
    }

    @Test
    void responseEchoesShardSelector() throws IOException {
        assertThat(list(query(LOWER)).at("/metadata/shardInfo/selector").asText()).isEqualTo(LOWER);
        assertThat(list("").path("metadata").has("shardInfo")).isFalse();
    }

    @Test
    void aShardHasPagesOfItsOwn() throws IOException {
        Set<String> found = new HashSet<>();
        String next = "";
        do {
            JsonNode page = list(query(UPPER) + "&limit=3" + (next.isEmpty() ? "" : "&continue=" + next));
            assertThat(page.path("items").size()).isBetween(1, 3);
            assertThat(page.path("metadata").has("remainingItemCount")).isFalse();
            found.addAll(names(page));
            next = page.at("/metadata/continue").asText();
        } while (!next.isEmpty());

        assertThat(found).isEqualTo(names(list(query(UPPER))));
    }

    @Test
    void watchSendsOnlyEventsOfItsShard() throws IOException {
        String frames = send("GET", MAPS + "?watch=true&timeoutSeconds=1&" + query(LOWER), "").answer();

        Set<String> seen = new HashSet<>();
        for (String frame : frames.lines().toList()) {
            seen.add(Json.mapper().readTree(frame).at("/object/metadata/name").asText());
        }
        assertThat(seen).isEqualTo(names(list(query(LOWER))));
    }

    @Test
    void shardingByNamespaceKeepsANamespaceTogether() throws IOException {
        String byNamespace = LOWER.replace("uid", "namespace");

        assertThat(names(list(query(byNamespace))).size()).isIn(0, 40);
    }

    @Test
    void aMalformedSelectorIsRefusedWithItsReason() throws IOException {
        RecordedExchange refused = server.ask("GET", MAPS + "?" + query(LOWER.replace("'0x0000000000000000'", "'0x0'")),
                Map.of("Accept", "application/json"), new byte[0]);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(Json.mapper().readTree(refused.answer()).path("message").asText())
                .endsWith(
                        "hexStart must be a 0x-prefixed 16-digit hex value, got \"0x0\" (did you mean \"0x0000000000000000\"?)");
    }
}
