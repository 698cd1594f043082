package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.postgres.PostgresDoctor.Finding;
import dev.highlander.ownership.postgres.PostgresDoctor.Severity;
import dev.highlander.testsupport.server.AbsentStandby;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class PostgresDoctorTest {
    private final Server server = Server.shared();
    private final String database = server.database();

    private Map<String, Finding> examine(String url) {
        return PostgresDoctor
                .examine(PostgresLeaseStoreConfig.builder(url).responseTimeout(Duration.ofMinutes(1)).build())
                .stream().collect(Collectors.toMap(Finding::check, finding -> finding));
    }

    private Finding examine(String url, String check) {
        return Objects.requireNonNull(examine(url).get(check));
    }

    @Test
    void aServerWithoutFsyncIsSoundInEverythingElseAndIsNotChanged() {
        Map<String, Finding> findings = examine(server.url(database));

        assertThat(findings).containsOnlyKeys("reachable", "tls", "rights", "durability", "replication");
        assertThat(findings.values()).filteredOn(finding -> finding.severity() != Severity.OK).singleElement()
                .satisfies(finding -> assertThat(finding.remedy()).contains("fsync = on"));
        assertThat(server.query(database, "select tablename from pg_tables where schemaname = 'public'")).isEmpty();
    }

    @Test
    void aMissingDatabaseIsTheOnlyFinding() {
        assertThat(examine(server.url("nowhere")).values()).singleElement()
                .satisfies(finding -> assertThat(finding.message()).contains("create the database"));
    }

    @Test
    void theRemedyForMissingRightsIsTheStatementThatGrantsThem() {
        server.execute(database, "create role patient login");
        String url = server.url(database).replace("postgres@", "patient@");
        assertThat(examine(url, "rights").remedy()).startsWith("grant usage, create on schema \"public\" to patient");

        try (PostgresLeaseStore store = server.open(database,
                config -> config.responseTimeout(Duration.ofMinutes(1)))) {
            Server.call(store.read(LeaseName.of("a")));
        }
        server.execute(database, examine(url, "rights").remedy());

        assertThat(examine(url, "rights").severity()).isEqualTo(Severity.OK);
    }

    @Test
    void anAbsentSynchronousStandbyIsAnError() {
        try (AbsentStandby ignored = new AbsentStandby(server)) {
            assertThat(examine(server.url(database), "replication").severity()).isEqualTo(Severity.ERROR);
        }
    }
}
