package dev.highlander.app.controller.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testkit.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StoredSignOutsTest {
    @Test
    void aCompetingSignOutIsKeptAndADeletedStoreGetsAnotherId() {
        try (TestCluster cluster = TestCluster.start()) {
            AtomicReference<Optional<String>> trouble = new AtomicReference<>(Optional.empty());
            StoredSignOuts store = new StoredSignOuts(cluster.client(), "default", "default", trouble::get);
            store.update((_, text) -> {
                if (text.isEmpty()) {
                    store.update((_, _) -> "theirs");
                }
                return text + " ours";
            });
            List<String> first = read(store);
            assertThat(first.getLast()).isEqualTo("theirs ours");

            cluster.client().configMaps().inNamespace("default").withName("highlander-interventions-default").delete();
            assertThat(read(store).getFirst()).isNotEqualTo(first.getFirst());

            trouble.set(Optional.of("the database is unreachable"));
            assertThatThrownBy(() -> read(store)).hasMessageContaining("unreachable");
        }
    }

    /** Its id and its text. */
    private static List<String> read(StoredSignOuts store) {
        List<String> seen = new ArrayList<>();
        store.update((id, text) -> {
            seen.addAll(List.of(id, text));
            return text;
        });
        return seen;
    }
}
