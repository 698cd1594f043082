package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors Kubernetes' watch conformance tests. */
@Tag("conformance")
@DisplayName("Watchers")
@HighlanderTest
@Tag("integration")
class WatchersConformanceTest {
    private static final String LABEL = "watched";

    private final KubernetesClient client;

    WatchersConformanceTest(KubernetesClient client) {
        this.client = client;
    }

    /** Records the events of one watch as "EVENT name value". */
    private record WatchRecorder(Queue<String> events, List<String> versions) implements Watcher<ConfigMap> {
        WatchRecorder() {
            this(new ConcurrentLinkedQueue<>(), new ArrayList<>());
        }

        @Override
        public synchronized void eventReceived(Action action, ConfigMap map) {
            versions.add(map.getMetadata().getResourceVersion());
            events.add(action + " " + map.getMetadata().getName() + " " + map.getData().get("mutation"));
        }

        @Override
        public void onClose(WatcherException cause) {
            events.add("closed: " + cause);
        }
    }

    private Watch watch(WatchRecorder told, String value, @Nullable String since) {
        return client.configMaps().inNamespace("default").withLabel(LABEL, value)
                .watch(new ListOptionsBuilder().withResourceVersion(since).build(), told);
    }

    private ConfigMap create(String name, String label) {
        return client.resource(new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace("default")
                .addToLabels(LABEL, label).endMetadata().addToData("mutation", "0").build()).create();
    }

    private ConfigMap change(String name, String label, int mutation) {
        return client.configMaps().inNamespace("default").withName(name).edit(map -> new ConfigMapBuilder(map)
                .editMetadata().addToLabels(LABEL, label).endMetadata()
                .addToData("mutation", Integer.toString(mutation)).build());
    }

    private void delete(String name) {
        client.configMaps().inNamespace("default").withName(name).delete();
    }

    private static void expect(WatchRecorder told, String... events) {
        eventuallyIgnoringExceptions(() -> assertThat(told.events()).containsExactly(events));
    }

    @Test
    @DisplayName("should observe add, update, and delete watch notifications on configmaps")
    void watchReportsAddsModificationsAndDeletions() {
        WatchRecorder a = new WatchRecorder();
        WatchRecorder b = new WatchRecorder();
        try (Watch _ = watch(a, "A", null); Watch _ = watch(b, "B", null)) {
            create("map-a", "A");
            change("map-a", "A", 1);
            create("map-b", "B");
            change("map-a", "A", 2);
            delete("map-a");
            delete("map-b");
            expect(a, "ADDED map-a 0", "MODIFIED map-a 1", "MODIFIED map-a 2", "DELETED map-a 2");
            expect(b, "ADDED map-b 0", "DELETED map-b 0");
        }
    }

    @Test
    @DisplayName("should be able to start watching from a specific resource version")
    void beginsWhereAsked() {
        create("from", "from");
        String since = change("from", "from", 1).getMetadata().getResourceVersion();
        change("from", "from", 2);
        delete("from");
        WatchRecorder told = new WatchRecorder();
        try (Watch _ = watch(told, "from", since)) {
            expect(told, "MODIFIED from 2", "DELETED from 2");
        }
    }

    @Test
    @DisplayName("should be able to restart watching from the last resource version observed by the previous watch")
    void goesOnWhereItEnded() {
        WatchRecorder first = new WatchRecorder();
        try (Watch _ = watch(first, "restart", null)) {
            create("again", "restart");
            change("again", "restart", 1);
            expect(first, "ADDED again 0", "MODIFIED again 1");
        }
        change("again", "restart", 2);
        delete("again");
        WatchRecorder second = new WatchRecorder();
        try (Watch _ = watch(second, "restart", first.versions().getLast())) {
            expect(second, "MODIFIED again 2", "DELETED again 2");
        }
    }

    @Test
    @DisplayName("should observe an object deletion if it stops meeting the requirements of the selector")
    void leavingTheSelectorIsADeletion() {
        WatchRecorder told = new WatchRecorder();
        try (Watch _ = watch(told, "in", null)) {
            create("moves", "in");
            change("moves", "in", 1);
            change("moves", "out", 2);
            change("moves", "out", 3);
            change("moves", "in", 4);
            delete("moves");
            // An object that stops matching the selector also produces an event.
            eventuallyIgnoringExceptions(() -> assertThat(told.events()).hasSize(5));
            assertThat(told.events()).extracting(event -> event.substring(0, event.indexOf(' ')))
                    .containsExactly("ADDED", "MODIFIED", "DELETED", "ADDED", "DELETED");
            assertThat(told.events()).contains("ADDED moves 4");
        }
    }

    @Test
    @DisplayName("should receive events on concurrent watches in same order")
    void allSeeTheSameOrder() throws Exception {
        String first = client.configMaps().inNamespace("default").list().getMetadata().getResourceVersion();
        Thread writer = Thread.ofVirtual().start(() -> {
            for (int i = 0; i < 100; i++) {
                create("order-" + i, "order");
                if (i % 2 == 0) {
                    change("order-" + i, "order", 1);
                }
                if (i % 3 == 0) {
                    delete("order-" + i);
                }
            }
        });
        List<WatchRecorder> all = new ArrayList<>();
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            WatchRecorder told = new WatchRecorder();
            all.add(told);
            watches.add(watch(told, "order", first));
        }
        writer.join();
        for (WatchRecorder told : all) {
            eventuallyIgnoringExceptions(() -> assertThat(told.events()).hasSize(184));
            assertThat(told.versions()).isEqualTo(all.getFirst().versions());
        }
        watches.forEach(Watch::close);
    }
}
