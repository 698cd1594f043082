package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which schema the tables are in when none is configured. */
@Tag("integration")
class SearchPathTest {
    private static final LeaseName LEASE = LeaseName.of("a");

    private final Server server = Server.shared();
    private final String database = server.database();
    private final String role = "owner_of_" + database;

    private LeaseAnswer acquire(String holder, String settings) {
        PostgresLeaseStoreConfig config = PostgresLeaseStoreConfig
                .builder("host=127.0.0.1 port=" + server.port() + " dbname=" + database + " " + settings)
                .sessionWatch(false).responseTimeout(Duration.ofSeconds(30)).build();
        try (PostgresLeaseStore store = PostgresLeaseStore.open(config, Server.TIME)) {
            return Server.call(store.acquire(LEASE, HolderId.of(holder, "1"), Duration.ofMinutes(10)));
        }
    }

    private List<String> schemas() {
        return server.query(database, "select schemaname from pg_tables where tablename = 'leader_locks' order by 1");
    }

    @Test
    void aRoleThatOwnsOnlyItsSchemaUsesItAlsoBesideAnotherInstallation() {
        acquire("ann", "user=postgres");
        server.execute(database, "create role " + role + " login; create schema authorization " + role);

        assertThat(acquire("bob", "user=" + role)).isInstanceOf(LeaseAnswer.Granted.class);
        assertThat(schemas()).containsExactly(role, "public");
    }

    @Test
    void anInstallationInPublicStaysThere() {
        acquire("ann", "user=postgres");
        server.execute(database, "create schema other");

        assertThat(acquire("bob", "user=postgres search_path=other")).isInstanceOf(LeaseAnswer.Held.class);
        assertThat(schemas()).containsExactly("public");
    }

    @Test
    void anInstallationOnTheSearchPathStaysThereWhenAnotherComesToPublic() {
        acquire("ann", "user=postgres search_path=\"My-App\"");
        acquire("bob", "user=postgres");

        assertThat(acquire("cat", "user=postgres options='-c search_path=\"My-App\"'")).isInstanceOfSatisfying(
                LeaseAnswer.Held.class, held -> assertThat(held.toString()).contains("ann"));
        assertThat(schemas()).containsExactly("My-App", "public");
    }
}
