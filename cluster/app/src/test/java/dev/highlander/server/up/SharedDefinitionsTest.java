package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.Closing;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.postgres.PostgresStore;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SharedDefinitionsTest {
    private static final String WIDGETS = "/apis/example.com/v1/widgets";
    private static final String CRD = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: widgets.example.com}
            spec:
              group: example.com
              scope: Cluster
              names: {plural: widgets, kind: Widget}
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
            """;

    private final PostgresServer postgres = PostgresServer.shared();
    private final String database = postgres.emptyDatabase();

    @Test
    void everyServerServesAKindExactlyWhileItsCrdIsStored() {
        try (Closing closing = new Closing()) {
            // They use different notification channels, so each sees the other's changes only by polling.
            KubernetesClient one = server(closing, config().events(RedisServer.shared().uri()));
            KubernetesClient other = server(closing, config());
            String before = postgres.query(database, "select max(revision) from highlander_log").getFirst();

            one.resource(CRD).create();
            assertThat(other.raw(WIDGETS)).contains("WidgetList");

            postgres.execute(database, "delete from highlander_log where revision > " + before);
            assertThat(one.raw(WIDGETS)).isNull();
            assertThat(other.raw(WIDGETS)).isNull();
        }
    }

    private PostgresStoreConfig.Builder config() {
        return PostgresStoreConfig.builder("jdbc:postgresql://127.0.0.1:" + postgres.port() + "/" + database)
                .properties(Map.of("user", "postgres")).pollInterval(Duration.ofMinutes(1));
    }

    private static KubernetesClient server(Closing closing, PostgresStoreConfig.Builder config) {
        Store store = closing.add("store", PostgresStore.open(config.build(), StoreOptions.defaults()));
        ApiServer api = closing.add("server",
                ApiServer.over(store, ApiServerOptions.defaults(closing.add("time", new SystemTime("test")))));
        return closing.add("client", EmbeddedCluster.client(new LocalClients(api.handler()), "test"));
    }
}
