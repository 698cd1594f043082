package dev.highlander.reconcile.informer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.reconcile.informer.ListWatch.Change;
import dev.highlander.reconcile.informer.ListWatch.Listed;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The collection is partitioned by the first letter of the UID. The watch runs on the test thread. */
class PartialListWatchTest {
    private final InformerCache<ConfigMap> copy = new InformerCache<>(Map.of());
    private final Server server = new Server();
    private final PartialListWatch<ConfigMap> partial = new PartialListWatch<>(server, copy, new Letters("ab"));

    private record Letters(String letters) implements Part {
        @Override
        public String selector() {
            return letters;
        }

        @Override
        public boolean has(String uid) {
            return letters.indexOf(uid.charAt(0)) >= 0;
        }

        @Override
        public @Nullable Part minus(Part other) {
            String rest = letters.replaceAll("[" + ((Letters) other).letters + "]", "");
            return rest.isEmpty() ? null : new Letters(rest);
        }
    }

    /** Records requests, and runs an action during each watch. */
    private static final class Server implements PartialListWatch.Source<ConfigMap> {
        final TreeMap<String, ConfigMap> objects = new TreeMap<>();
        final List<String> asked = new ArrayList<>();
        final List<Consumer<Consumer<Change<ConfigMap>>>> script = new ArrayList<>();
        boolean knowsParts = true;

        @Override
        public Listed<ConfigMap> list(String selector, String exactly) {
            asked.add("list " + selector + (exactly.isEmpty() ? "" : " at " + exactly));
            return new Listed<>("10", objects.values().stream()
                    .filter(map -> !knowsParts || selector.indexOf(map.getMetadata().getUid().charAt(0)) >= 0).toList(),
                    knowsParts);
        }

        @Override
        public void watch(String revision, String selector, Consumer<Change<ConfigMap>> sink,
                CompletableFuture<?> enough) {
            asked.add("watch " + selector + " from " + revision);
            if (!script.isEmpty()) {
                script.removeFirst().accept(sink);
            }
        }
    }

    private static ConfigMap map(String uid, int revision) {
        return new ConfigMapBuilder().withNewMetadata().withNamespace("n").withName(uid).withUid(uid)
                .withResourceVersion(Integer.toString(revision)).endMetadata().build();
    }

    private void list() throws IOException, InterruptedException {
        Listed<ConfigMap> listed = partial.list();
        copy.replace(listed.items(), listed.revision());
    }

    @Test
    void holdsShardOnlyAfterListingIt() throws Exception {
        Letters first = new Letters("a");
        assertThat(partial.holds(first)).as("nothing is listed").isFalse();
        list();
        partial.watch("10", _ -> {});
        assertThat(partial.holds(first)).isTrue();
        assertThat(partial.holds(new Letters("bc"))).isFalse();
        partial.follow(new Letters("bc"));
        assertThat(partial.holds(new Letters("bc"))).as("asked for, but not read").isFalse();
        partial.watch("10", _ -> {});
        assertThat(partial.holds(new Letters("bc"))).isTrue();
        assertThat(partial.holds(first)).isFalse();
    }

    private List<String> names() {
        return copy.list().stream().map(map -> map.getMetadata().getName()).sorted().toList();
    }

    @Test
    void listsOnlyAddedKeysWhenShardChanges() throws Exception {
        for (String uid : List.of("a1", "b1", "c1", "d1")) {
            server.objects.put(uid, map(uid, 5));
        }
        list();
        assertThat(names()).containsExactly("a1", "b1");

        List<Change<ConfigMap>> told = new ArrayList<>();
        server.script.add(sink -> {
            sink.accept(new Change<>(ListWatch.Type.ADDED, map("b2", 12)));
            partial.follow(new Letters("bc"));
        });
        partial.watch("10", change -> {
            told.add(change);
            copy.put(change.object());
        });

        assertThat(server.asked).containsExactly("list ab", "watch ab from 10", "list c at 12", "watch bc from 12");
        assertThat(names()).containsExactly("b1", "b2", "c1");
        assertThat(told).hasSize(1);
    }

    @Test
    void ignoresEventsOutsideTheShard() throws Exception {
        server.script.add(sink -> {
            sink.accept(new Change<>(ListWatch.Type.ADDED, map("z1", 12)));
            sink.accept(new Change<>(ListWatch.Type.ADDED, map("a1", 13)));
        });
        list();
        partial.watch("10", change -> copy.put(change.object()));
        assertThat(names()).containsExactly("a1");
    }

    @Test
    void aServerThatKnowsNoPartsSendsEverythingAndIsNotAskedAgain() throws Exception {
        server.knowsParts = false;
        server.objects.put("a1", map("a1", 5));
        server.objects.put("z1", map("z1", 5));
        list();
        server.script.add(_ -> partial.follow(new Letters("z")));
        partial.watch("10", change -> copy.put(change.object()));
        assertThat(server.asked).containsExactly("list ab", "watch  from 10", "watch  from 10");
        assertThat(names()).containsExactly("a1", "z1");
    }
}
