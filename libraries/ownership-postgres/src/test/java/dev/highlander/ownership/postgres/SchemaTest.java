package dev.highlander.ownership.postgres;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class SchemaTest {
    private static final LeaseName LEASE = LeaseName.of("tenant/default");
    private static final HolderId ANN = HolderId.of("ann", "1");
    private static final Path SCRIPT = Path.of("../..", Schema.SCRIPT);

    private final Server server = Server.shared();
    private final String database = server.database();

    @Test
    void concurrentStartsMigrateOnceAndAllWork() {
        List<PostgresLeaseStore> stores = new ArrayList<>();
        List<CompletionStage<LeaseAnswer>> answers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            PostgresLeaseStore store = server.open(database, config -> config.responseTimeout(ofSeconds(20)));
            stores.add(store);
            answers.add(store.acquire(LEASE, HolderId.of("asker-" + i, "1"), ofSeconds(90)));
        }

        long granted = answers.stream().map(Server::call).filter(LeaseAnswer.Granted.class::isInstance).count();

        assertThat(granted).isEqualTo(1);
        assertThat(
                server.query(database, "select script from highlander_schema_history where type = 'SQL' and success"))
                .hasSize(3);
        stores.forEach(PostgresLeaseStore::close);
    }

    @Test
    void aSchemaOfItsOwnIsMade() {
        try (PostgresLeaseStore store = server.open(database, config -> config.schema("leases"))) {
            assertThat(Server.call(store.acquire(LEASE, ANN, ofSeconds(30))))
                    .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
        }
        assertThat(server.query(database,
                "select table_schema from information_schema.tables where table_name = 'leader_locks'"))
                .containsExactly("leases");
    }

    @Test
    void aRoleWithoutTheRightToCreateWorksOnceTheSchemaIsThere() {
        role("plain");
        try (PostgresLeaseStore plain = PostgresLeaseStore.open(as("plain"), Server.TIME)) {
            assertThatThrownBy(() -> Server.call(plain.read(LEASE))).isInstanceOf(LeaseStoreException.class)
                    .hasMessageContaining("may not create").hasMessageContaining("public")
                    .hasMessageContaining("permission denied").hasMessageContaining(Schema.SCRIPT);

            try (PostgresLeaseStore owner = server.open(database)) {
                Server.call(owner.read(LEASE));
            }
            // The failure is remembered for a moment; and the tables are there, but not for this role.
            await().untilAsserted(
                    () -> assertThatThrownBy(() -> Server.call(plain.acquire(LEASE, ANN, ofSeconds(30))))
                            .isInstanceOf(LeaseStoreException.class).hasMessageContaining("leader_locks")
                            .hasMessageContaining("needs usage on schema public"));

            server.execute(database,
                    "grant select, insert, update, delete on leader_locks, leader_epochs, leader_sessions to plain_"
                            + database);
            assertThat(Server.call(plain.acquire(LEASE, ANN, ofSeconds(30))))
                    .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
            assertThat(Server.call(plain.renew(LEASE, ANN, new Epoch(1), ofSeconds(30))))
                    .isEqualTo(new LeaseAnswer.Renewed());
            await().until(
                    () -> server.query(database, "select id from leader_sessions").size() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"public", "shop"})
    void theScriptLetsARoleWorkThatMayCreateNothing(String schema, @TempDir Path migrations) throws IOException {
        role("rows");
        Files.copy(SCRIPT, migrations.resolve("V1__highlander.sql"));
        Flyway.configure().dataSource(server.jdbcUrl(database), "postgres", "").schemas(schema)
                .locations("filesystem:" + migrations).load().migrate();
        server.execute(database, """
                grant usage on schema %1$s to %2$s; alter role %2$s set search_path = %1$s;
                grant select, insert, update, delete on all tables in schema %1$s to %2$s"""
                .formatted(schema, "rows_" + database));

        try (PostgresLeaseStore store = PostgresLeaseStore.open(as("rows"), Server.TIME)) {
            assertThat(Server.call(store.acquire(LEASE, ANN, ofSeconds(90)))).isInstanceOf(LeaseAnswer.Granted.class);
        }
    }

    @Test
    void migrationsCompleteTablesThatHaveNoHistoryAndKeepTheirLeases() throws IOException {
        server.execute(database, Files.readString(SCRIPT));
        try (PostgresLeaseStore store = server.open(database, config -> config.responseTimeout(ofSeconds(20)))) {
            Server.call(store.acquire(LEASE, ANN, ofSeconds(90)));
            server.execute(database, "drop function highlander_lease_steps_1");

            assertThat(Server.call(store.read(LEASE)).holder()).isEqualTo(ANN);
        }
    }

    @Test
    void aTableOfTheSameNameThatIsSomethingElseIsNamed() {
        server.execute(database,
                "create table leader_locks (key text primary key, value text, cluster_name text, metadata json,"
                        + " created_at timestamptz, updated_at timestamptz, expires_at timestamp, version bigint)");
        try (PostgresLeaseStore store = server.open(database)) {
            assertThatThrownBy(() -> Server.call(store.read(LEASE))).isInstanceOf(LeaseStoreException.class)
                    .hasMessageContaining(
                            "leader_locks: column expires_at is timestamp without time zone, expected timestamp");
        }
    }

    @Test
    void otherTablesOfTheDatabaseStay() {
        server.execute(database, "create table orders (id int)");
        server.execute(database, "create table flyway_schema_history (id int)");
        try (PostgresLeaseStore store = server.open(database)) {
            Server.call(store.read(LEASE));
        }
        assertThat(server.query(database, "select count(*) from orders, flyway_schema_history")).containsExactly("0");
    }

    @Test
    void flywayAcceptsOurHistoryAndHasNothingToDo() {
        try (PostgresLeaseStore store = server.open(database, config -> config.responseTimeout(ofSeconds(20)))) {
            Server.call(store.read(LEASE));
        }

        flyway(database).validate();
        assertThat(flyway(database).migrate().migrationsExecuted).isZero();
    }

    @Test
    void aHistoryThatFlywayBeganIsContinued() {
        server.execute(database, "create table orders (id int)");
        Flyway.configure().configuration(flyway(database).getConfiguration()).target("2").load().migrate();

        try (PostgresLeaseStore store = server.open(database, config -> config.responseTimeout(ofSeconds(20)))) {
            assertThat(Server.call(store.acquire(LEASE, ANN, ofSeconds(90)))).isInstanceOf(LeaseAnswer.Granted.class);
        }

        assertThat(server.query(database, "select version from highlander_schema_history order by installed_rank"))
                .containsExactly("0", "1", "2", "3");
        flyway(database).validate();
    }

    /** As earlier versions set it up. */
    private Flyway flyway(String database) {
        return Flyway.configure()
                .dataSource("jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database, "postgres", "")
                .locations("classpath:dev/highlander/ownership/postgres/migration").schemas("public")
                .defaultSchema("public")
                .table(Schema.HISTORY).baselineOnMigrate(true).baselineVersion("0").load();
    }

    private void role(String name) {
        server.execute(database, "create role " + name + "_" + database + " login");
        server.execute(database, "revoke create on schema public from public");
    }

    private PostgresLeaseStoreConfig as(String role) {
        return PostgresLeaseStoreConfig.builder(server.url(database).replace("postgres@", role + "_" + database + "@"))
                .sessionWatch(true).build();
    }
}
