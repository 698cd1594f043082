package dev.highlander.controlplane.apiserver.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class StoreReaderTest {
    @Test
    void summariesFollowTheStoreAndParseOnlyWhatChanged() {
        List<String> parsed = new ArrayList<>();
        Function<ObjectNode, String> summary = object -> {
            parsed.add(object.path("value").asText());
            return parsed.getLast();
        };
        try (Store store = MemoryStore.open(StoreOptions.defaults())) {
            StoreReader reader = new StoreReader(store);
            for (String name : List.of("a", "b", "c")) {
                store.commit(Change.create(key(name), document(name))).join();
            }
            assertThat(reader.summaries("services", summary)).containsExactlyInAnyOrder("a", "b", "c");

            store.commit(Change.update(key("b"), requireNonNull(store.view().get(key("b"))).modified(), document("b2")))
                    .join();
            store.commit(Change.delete(key("c"), requireNonNull(store.view().get(key("c"))).modified())).join();

            assertThat(reader.summaries("services", summary)).containsExactlyInAnyOrder("a", "b2");
            assertThat(parsed).containsExactly("a", "b", "c", "b2");
        }
    }

    private static Key key(String name) {
        return new Key("services", "ns", name);
    }

    private static Document document(String value) {
        return new Document("{\"metadata\":{\"resourceVersion\":\"".getBytes(UTF_8),
                ("\"},\"value\":\"" + value + "\"}").getBytes(UTF_8), new Index(value, Map.of(), List.of(), Map.of()));
    }
}
