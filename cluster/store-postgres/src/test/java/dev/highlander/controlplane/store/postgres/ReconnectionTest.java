package dev.highlander.controlplane.store.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ReconnectionTest {
    @Test
    void eachConnectionReadsThePasswordFile(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "first\n");
        LogDatabase database = new LogDatabase(Server.config("cluster", 1).passwordFile(file).build());
        assertThat(database.source(Duration.ofSeconds(1)).getPassword()).isEqualTo("first");

        Files.writeString(file, "\uFEFFsecond\r\n");
        assertThat(database.source(Duration.ofSeconds(1)).getPassword()).isEqualTo("second");
        assertThat(database.reason(new SQLException("bad: second"))).doesNotContain("second");

        Files.delete(file);
        assertThatThrownBy(database::connect).hasMessageContaining(file + " cannot be read");
    }

    @Test
    void anotherServerOnTheSameFilesHasAnotherStream(@TempDir Path folder) throws Exception {
        try (Server server = Server.in(folder)) {
            LogDatabase database = new LogDatabase(server.config(server.database()).build());
            String original = logIdentity(database);
            assertThat(logIdentity(database)).isEqualTo(original);

            server.stop();
            server.startAgain();

            assertThat(logIdentity(database)).isNotEqualTo(original);
        }
    }

    private static String logIdentity(LogDatabase database) throws SQLException {
        try (Connection connection = database.connect()) {
            return new LogTable(database).logIdentity(connection);
        }
    }
}
