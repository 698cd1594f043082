package dev.highlander.release;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.mysql.MySqlLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs on the release's classes, and creates and fills the MySQL table. The arguments are a JDBC URL and a file for what it reads back. */
final class StoredMySqlData {
    private StoredMySqlData() {}

    public static void main(String[] arguments) throws Exception {
        // The test has just started the server.
        System.setProperty("highlander.restart-wait", "false");
        try (SystemTime time = new SystemTime("mysql"); LeaseStore leases = MySqlLeaseStore.open(arguments[0], time)) {
            StoredData.writeLeases(leases);
            Files.write(Path.of(arguments[1]), StoredData.describe(leases));
            StoredRuns.write(leases);
        }
    }
}
