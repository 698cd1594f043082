package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every informer's cache converges to the server's state, despite random writes, broken connections, compaction and API
 * server restarts.
 */
@Tag("long")
class InformedCopiesTest {
    private static final List<String> NAMESPACES = List.of("blue", "green");
    private static final int STEPS = 40;
    private static final int WRITES_IN_A_STEP = 10;
    /** A short history, so that disconnected clients must relist. */
    private static final StoreOptions SHORT_HISTORY = StoreOptions.defaults().keeping(100, 1 << 20, Duration.ofDays(1));

    private final Path folder;
    private final SystemTime time = new SystemTime("informed-copies");
    private final AtomicInteger cuts = new AtomicInteger();
    private volatile Served served;

    /** An API server and its store. */
    private record Served(Store store, ApiServer api) {
        void close() {
            api.close();
            store.close();
        }
    }

    InformedCopiesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.served = serve();
    }

    private Served serve() throws IOException {
        Store store = JournalStore.open(folder, SHORT_HISTORY);
        return new Served(store, ApiServer.over(store, ApiServerOptions.defaults(time)));
    }

    @AfterEach
    void close() {
        served.close();
        time.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void copiesEndEqualToTheServer(int seed) throws Exception {
        Random random = new Random(seed);
        LocalClients clients = new LocalClients(this::answer);
        try (KubernetesClient client = clients.client(new TrustedUser("writer", List.of("system:masters")));
                Informers informers = new Informers()) {
            NAMESPACES.forEach(name -> client.resource(
                    new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build()).create());
            List<Informer<ConfigMap>> all = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                all.add(informers.watch(client, ConfigMap.class).start());
            }
            Informer<ConfigMap> blue = informers.watch(client, ConfigMap.class).inNamespace("blue").start();
            Informer<ConfigMap> odd = informers.watch(client, ConfigMap.class).withLabel("odd", "true").start();
            for (int step = 0; step < STEPS; step++) {
                for (int i = 0; i < WRITES_IN_A_STEP; i++) {
                    write(client, random);
                }
                disturb(random);
            }
            Map<String, String> expected = contents(client.configMaps().inAnyNamespace().list().getItems());
            assertThat(expected).isNotEmpty();
            for (Informer<ConfigMap> copy : all) {
                eventuallyIgnoringExceptions(() -> assertThat(contents(copy.list())).isEqualTo(expected));
            }
            eventuallyIgnoringExceptions(() -> assertThat(contents(blue.list()))
                    .isEqualTo(contents(client.configMaps().inNamespace("blue").list().getItems())));
            eventuallyIgnoringExceptions(() -> assertThat(contents(odd.list())).isEqualTo(
                    contents(client.configMaps().inAnyNamespace().withLabel("odd", "true").list().getItems())));
        }
    }

    private void disturb(Random random) throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> {
                served.close();
                served = serve();
            }
            case 1, 2 -> cuts.incrementAndGet();
            case 3, 4 -> served.store().compact(served.store().view().revision());
            default -> {
                // No fault in this round.
            }
        }
    }

    /** Creates, changes or deletes one of a few objects; labels change, so that objects enter and leave a selection. */
    private static void write(KubernetesClient client, Random random) {
        ConfigMap wanted = new ConfigMapBuilder().withNewMetadata()
                .withNamespace(NAMESPACES.get(random.nextInt(NAMESPACES.size()))).withName("n" + random.nextInt(12))
                .addToLabels("odd", "" + random.nextBoolean()).endMetadata().addToData("a", "" + random.nextInt())
                .build();
        if (random.nextInt(3) == 0) {
            client.resource(wanted).delete();
        } else {
            client.resource(wanted).createOr(there -> there.update());
        }
    }

    private static Map<String, String> contents(List<ConfigMap> maps) {
        return maps.stream().collect(Collectors.toMap(
                map -> map.getMetadata().getNamespace() + "/" + map.getMetadata().getName(),
                map -> map.getMetadata().getResourceVersion() + " " + map.getData() + map.getMetadata().getLabels(),
                (one, _) -> one, TreeMap::new));
    }

    /** Delegates to the current server. Streams fail at the next simulated disconnect. */
    private void answer(Exchange exchange) throws IOException {
        int cut = cuts.get();
        served.api().handler().handle(onLine(Exchange.class, exchange, cut));
    }

    /** Wraps {@code real} so that its streams fail after the next simulated disconnect. */
    private <T> T onLine(Class<T> type, T real, int cut) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            if (type == Exchange.Stream.class && cuts.get() != cut && !method.getName().equals("close")) {
                throw new IOException("the connection was cut");
            }
            try {
                Object result = method.invoke(real, arguments);
                return result instanceof Exchange.Stream stream ? onLine(Exchange.Stream.class, stream, cut) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
