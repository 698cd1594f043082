package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.mysql.MySqlLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.MariaDbServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A release has created and filled the MySQL table, and the working tree continues with it. */
@Tag("integration")
class StoredMySqlDataTest {
    static List<Fixture> fixtures() throws IOException {
        return Fixture.with(Fixture.MYSQL);
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void leasesKeepTheirHoldersEpochsAndScheduledRuns(Fixture fixture, @TempDir Path directory) throws Exception {
        fixture.unpack(Fixture.STORES, directory);
        Path expected = directory.resolve("mysql.expected");
        try (MariaDbServer server = new MariaDbServer(directory); SystemTime time = new SystemTime("mysql")) {
            String url = server.url();
            for (String statement : fixture.read(Fixture.MYSQL).strip().split(";\n", -1)) {
                server.execute(statement);
            }
            server.execute("update highlander_leases set until_micros = until_micros + "
                    + fixture.age().toMillis() * 1000 + " where until_micros > 0 and name <> 'highlander:primary'");

            try (LeaseStore leases = MySqlLeaseStore.open(url, time)) {
                assertThat(StoredData.describe(leases)).isEqualTo(Files.readAllLines(expected));
                StoredDataTest.assertLeasesContinue(leases);
                StoredRuns.assertTheyContinue(leases);
            }
        }
    }
}
