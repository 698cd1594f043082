package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.resources.config.HighlanderConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tokens the console accepts after a start of {@code up --require-token}. */
class ConsoleTokenTest {
    private static final String TEAM = "team-0123456789abcdef";

    private Path folder;
    private Path file;

    @BeforeEach
    void createFiles(@TempDir Path temporary) throws IOException {
        folder = temporary;
        file = folder.resolve("console-token");
        Files.writeString(folder.resolve("team"), TEAM);
    }

    @Test
    void asTheOnlyCredentialTheTokenLasts() throws IOException {
        start("");
        String first = Files.readString(file);

        assertThat(role(start(""), first)).contains(Role.OPERATE);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    }

    @ParameterizedTest
    @CsvSource({"readTokenFile, READ", "operateTokenFile, OPERATE"})
    void besideOtherTokensANewOneIsValidAndTheRetiredOneIsNot(String key, Role role) throws IOException {
        start("");
        String retired = Files.readString(file);

        Access access = start(key + ": " + folder.resolve("team"));

        assertThat(role(access, Files.readString(file))).contains(Role.OPERATE);
        assertThat(role(access, retired)).isEmpty();
        assertThat(role(access, TEAM)).contains(role);
    }

    @ParameterizedTest
    @CsvSource({"readTokenFile, READ", "operateTokenFile, OPERATE"})
    void aTokenFileThatTheConfigurationNamesKeepsItsTokensAndTheirRole(String key, Role role) throws IOException {
        Files.writeString(file, TEAM);

        Access access = start(key + ": " + Files.createSymbolicLink(folder.resolve("link"), file));

        assertThat(file).hasContent(TEAM);
        assertThat(role(access, TEAM)).contains(role);
    }

    @Test
    void aTokenThatCannotBeRenewedIsLeftOut() throws IOException {
        file = folder.resolve("missing/console-token");

        assertThat(role(start("readTokenFile: " + folder.resolve("team")), TEAM)).contains(Role.READ);
    }

    private Access start(String console) throws IOException {
        Path config = Files.writeString(folder.resolve("up.yaml"), "console: {" + console + "}\n");
        HighlanderConfig configured = new ConfigOptions().load(config, Map.of()).config();
        Map<String, String> flags = ConsoleToken.addTo(Map.of(), file, configured.console());
        return ConsoleEntrance
                .settings(new ConfigOptions().load(config, flags).config(), _ -> {}, InstantSource.system())
                .access();
    }

    private static Optional<Role> role(Access access, String token) {
        return access.role("Bearer " + token, "", Optional.empty());
    }
}
