package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionStringTest {
    @TempDir
    Path home;

    private ConnectionString parse(String text) {
        return ConnectionString.parse(text, Map.of("HOME", home.toString()));
    }

    @Test
    void pairsMeanTheSameAsAUrl() {
        assertThat(
                parse("host=a,b port = 1,2 dbname='my db' user=ann password='it\\'s' connect_timeout=7 keepalives=1"))
                .isEqualTo(parse("postgres://ann:it's@a:1,b:2/my%20db?connect_timeout=7"));
        assertThat(parse("postgres:///d?host=::1&port=6").jdbcUrl()).isEqualTo("jdbc:postgresql://[::1]:6/d");
    }

    @Test
    void theDatabaseIsNamedAfterTheUserByDefault() {
        assertThat(parse("postgres://ann@h").database()).isEqualTo("ann");
    }

    @Test
    void environmentFillsInOnlyMissingSettings() {
        Map<String, String> environment = Map.of("HOME", home.toString(), "PGHOST", "other", "PGPORT", "6", "PGUSER",
                "bob", "PGPASSWORD", "secret", "PGSSLMODE", "disable");

        ConnectionString parsed = ConnectionString.parse("postgres://ann@h/d?ssl=true", environment);

        assertThat(parsed.hosts()).isEqualTo("h:6");
        assertThat(parsed.properties()).isEqualTo(Map.of("user", "ann", "password", "secret", "ssl", "true"));
    }

    @Test
    void aDirectoryIsAUnixSocket() {
        for (String text : List.of("host=/run/pg port=6 dbname=d", "postgres://%2Frun%2Fpg:6/d",
                "postgres:///d?host=/run/pg&port=6")) {
            assertThat(parse(text).properties()).as(text).containsEntry("socketFactoryArg", "/run/pg/.s.PGSQL.6");
        }
    }

    @Test
    void requireVerifiesWhenThereIsARootCertificate() throws IOException {
        assertThat(parse("host=h sslmode=require").properties()).containsEntry("sslmode", "require");

        Files.writeString(Files.createDirectory(home.resolve(".postgresql")).resolve("root.crt"), "");

        assertThat(parse("host=h sslmode=require").properties()).containsEntry("sslmode", "verify-ca");
        assertThat(parse("host=h sslrootcert=system").properties()).containsEntry("sslmode", "verify-full");
    }

    @Test
    void errorsSayWhatWasExpectedAndShowNoPassword() {
        for (String wrong : List.of("host=h password=my hunter2", "host=h password='hunter2", "host=h port=x",
                "host=a,b,c port=1,2", "host=/run/pg,b", "host=h sslmode=yes", "host=h sslcrl=list.pem",
                "host=h sslmode=require sslrootcert=system", "postgres://h/d?password=a&hunter2", "",
                "password=a@hunter2 x")) {
            assertThatThrownBy(() -> parse(wrong)).as(wrong).isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected").hasMessageNotContaining("hunter2");
        }
    }
}
