package dev.highlander.app.connect.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.cloud.tools.jib.api.Credential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DockerCredentialsTest {
    private final Path file;

    DockerCredentialsTest(@TempDir Path folder) {
        file = folder.resolve("config.json");
    }

    @ParameterizedTest
    @CsvSource({"a.test, team/web, web", "a.test, team/db, team", "a.test, teamster/web, host", "a.test, web, host",
        "b.test, team/web, scoped", "b.test, other/web,", "a.test:5000, web,", "c.test, web, url",
        "registry-1.docker.io, library/postgres, hub", "registry-1.docker.io, acme/web, acme"})
    void theEntryWithTheLongestPathCounts(String host, String repository, String user) throws IOException {
        assertThat(find(host, repository,
                """
                        {"credsStore": "not-installed", "auths": {
                          "a.test/team": {"username": "team"}, "a.test": {"username": "host"}, "a.test/team/web": {"username": "web"},
                          "b.test/team/": {"username": "scoped"}, "https://c.test/api/docker": {"username": "url"},
                          "https://index.docker.io/v1/": {"username": "hub"}, "docker.io/acme": {"username": "acme"}}}
                        """)
                .map(Credential::getUsername)).isEqualTo(Optional.ofNullable(user));
    }

    @Test
    void anIdentityTokenIsARefreshToken() throws IOException {
        assertThat(find("a.test", "web", "{\"auths\": {\"a.test\": {\"auth\": \"bWU6\", \"identityToken\": \"t\"}}}"))
                .hasValueSatisfying(found -> assertThat(found.isOAuth2RefreshToken()).isTrue());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"{\"auths\": sesame}", "{\"auths\": {\"a.test\": {\"auth\": \"sesame\"}}}"})
    void anInvalidFileIsNotQuoted(String content) {
        assertThatThrownBy(() -> find("a.test", "web", content)).hasMessage(file + " is not a valid Docker config.json")
                .hasNoCause();
    }

    private Optional<Credential> find(String host, String repository, String content) throws IOException {
        return new DockerCredentials(host, repository).find(List.of(Files.writeString(file, content)));
    }
}
