package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first server creates the tables, and roles without DDL privileges can use them. */
@Tag("integration")
class SchemaTest {
    private final Server server = Server.shared();

    @Test
    void manyServersMayStartAtOnceOnAnEmptyDatabase() throws Exception {
        String database = server.emptyDatabase();
        List<Store> stores = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Store>> starts = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                starts.add(threads.submit(() -> server.open(database)));
            }
            for (Future<Store> start : starts) {
                stores.add(start.get());
            }
            add(stores.getFirst(), key("default", "a"));
            for (Store store : stores) {
                assertThat(store.latest().revision()).isEqualTo(new Revision(1));
            }
        } finally {
            stores.forEach(Store::close);
        }
    }

    @Test
    void unprivilegedRoleUsesExistingTablesOrGetsMissingGrantsNamed() throws Exception {
        String database = server.database();
        server.execute(database, "create role clerk login password 'open-sesame'");
        PostgresStoreConfig config = server.config(database).properties(Map.of("user", "clerk")).password("open-sesame")
                .build();

        assertThatThrownBy(() -> PostgresStore.open(config, StoreOptions.defaults())).isInstanceOf(StoreException.class)
                .hasMessageContaining("the role needs usage on schema public").hasMessageNotContaining("open-sesame");

        server.execute(database,
                """
                        grant select, insert, delete on highlander_log, highlander_snapshots, highlander_snapshot_parts to clerk;
                        grant update on highlander_snapshots to clerk""");
        try (Store store = PostgresStore.open(config, StoreOptions.defaults())) {
            assertThat(add(store, key("default", "a")).revision()).isEqualTo(new Revision(1));
        }
    }

    @Test
    void aSchemaOfItsOwnHoldsALogOfItsOwn() throws Exception {
        String database = server.emptyDatabase();
        try (Store one = server.open(database, config -> config.schema("one"), StoreOptions.defaults());
                Store other = server.open(database, config -> config.schema("other"), StoreOptions.defaults())) {
            add(one, key("default", "a"));

            assertThat(other.latest().revision()).isEqualTo(Revision.ZERO);
        }
    }

    @Test
    void flywayAcceptsOurHistoryAndHasNothingToDo() {
        String database = server.emptyDatabase();
        server.open(database).close();

        flyway(database).validate();
        assertThat(flyway(database).migrate().migrationsExecuted).isZero();
    }

    /** Configures Flyway as earlier releases did. */
    private Flyway flyway(String database) {
        return Flyway.configure()
                .dataSource("jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database, "postgres", "")
                .locations("classpath:dev/highlander/controlplane/store/postgres/migration").schemas("public")
                .defaultSchema("public")
                .table(Schema.HISTORY).baselineOnMigrate(true).baselineVersion("0").load();
    }

    @Test
    void rejectsInvalidConfigWithoutPrintingSecrets() {
        assertThatThrownBy(() -> PostgresStoreConfig.builder("postgres://user:secret@host/db"))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("jdbc:postgresql://")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> server.config("a").events("redis://:secret@"))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("redis://")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> server.config("a").pollInterval(Duration.ZERO).build())
                .hasMessage("pollInterval: 0ms, expected 10ms to 60000ms");
        assertThatThrownBy(() -> server.open("nowhere")).isInstanceOf(StoreException.class)
                .hasMessageContaining("create the database");
        assertThat(server.config("a").password("secret").build().toString())
                .isEqualTo("postgres://postgres@127.0.0.1:" + server.port() + "/a");
    }
}
