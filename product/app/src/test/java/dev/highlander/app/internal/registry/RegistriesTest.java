package dev.highlander.app.internal.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.highlander.testsupport.Tools;
import dev.highlander.workloads.guard.internal.ImageConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against Debian's {@code docker-registry} on loopback. */
@SuppressWarnings("NullAway.Init") // set before the first test
@Tag("integration")
class RegistriesTest {
    private static final String SERVER = "{\"Entrypoint\": [\"/start\"], \"Cmd\": [\"serve\"], \"StopSignal\": \"SIGQUIT\"}";
    private static final String BASIC = Base64.getEncoder().encodeToString("reader:sesame".getBytes(UTF_8));
    private static final Registries.Remedies REMEDIES = new Registries.Remedies("log in", "give a CA", "choose one");

    @TempDir
    static Path folder;
    private static LocalRegistry open;
    private static String digest;

    @BeforeAll
    static void push() throws Exception {
        Tools.require("docker-registry");
        open = LocalRegistry.open(folder);
        digest = open.pushImage("team/web", "1", "amd64", SERVER);
    }

    @AfterAll
    static void stop() {
        if (open != null) {
            open.close();
        }
    }

    @Test
    void aConfigurationIsReadWithTheDigestThatItBelongsTo() throws Exception {
        String first = open.pushImage("moving", "latest", "amd64", SERVER);
        assertThat(read(open.host() + "/moving"))
                .isEqualTo(new ImageConfig(first, List.of("/start"), List.of("serve"), "SIGQUIT"));

        String second = open.pushImage("moving", "latest", "amd64", "{\"Entrypoint\": null, \"Cmd\": [\"sh\"]}");
        assertThat(read(open.host() + "/moving")).isEqualTo(new ImageConfig(second, List.of(), List.of("sh"), ""));
        assertThat(read(open.host() + "/moving:latest@" + first).entrypoint()).containsExactly("/start");
        assertThatThrownBy(() -> read(open.host() + "/moving:other")).hasMessageContaining("no such image");
    }

    @Test
    void platformsMustAgreeUnlessOneIsChosen() throws Exception {
        String same = open.pushIndex("multi", "same", Map.of("amd64", SERVER, "arm64", SERVER));
        assertThat(read(open.host() + "/multi:same").digest()).isEqualTo(same);

        open.pushIndex("multi", "differs", Map.of("amd64", SERVER, "arm64", "{\"Entrypoint\": [\"/arm\"]}"));
        String image = open.host() + "/multi:differs";
        assertThatThrownBy(() -> read(image)).hasMessageContainingAll("amd64 and arm64", "choose");
        assertThat(registries(List.of(), List.of()).read(image, Optional.of("arm64")).entrypoint())
                .containsExactly("/arm");
        assertThatThrownBy(() -> registries(List.of(), List.of()).read(image, Optional.of("s390x")))
                .hasMessageContaining("linux/s390x");
    }

    @Test
    void aPrivateRegistryNeedsItsCaAndCredentials() throws Exception {
        try (LocalRegistry closed = LocalRegistry.withTlsAndPassword(folder)) {
            String image = closed.host() + "/team/web:1";
            List<Path> ca = List.of(folder.resolve("tls.crt"));
            List<Path> login = login(closed.host(), BASIC);
            assertThatThrownBy(() -> registries(login, List.of()).read(image, Optional.empty()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("give a CA");
            assertThatThrownBy(() -> registries(List.of(), ca).read(image, Optional.empty()))
                    .hasMessageContaining("asks for credentials");
            assertThat(registries(login, ca).read(image, Optional.empty()).digest()).isEqualTo(digest);
            List<Path> wrong = login(closed.host(), Base64.getEncoder().encodeToString("reader:guess".getBytes(UTF_8)));
            assertThatThrownBy(() -> registries(wrong, ca).read(image, Optional.empty()))
                    .hasMessageContaining("rejects the credentials").hasMessageNotContaining("guess");
        }
    }

    @Test
    void aTokenIsFetchedForABearerChallenge() throws Exception {
        HttpsServer front = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        front.setHttpsConfigurator(new HttpsConfigurator(LocalRegistry.serverTls(folder)));
        String host = "127.0.0.1:" + front.getAddress().getPort();
        front.createContext("/", exchange -> {
            String shown = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            if (exchange.getRequestURI().getPath().equals("/token") && shown.equals("Basic " + BASIC)) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("{\"token\": \"granted\"}".getBytes(UTF_8));
            } else if (shown.equals("Bearer granted")) {
                exchange.getResponseHeaders().add("Location", "http://" + open.host() + exchange.getRequestURI());
                exchange.sendResponseHeaders(307, -1);
            } else {
                exchange.getResponseHeaders().add("WWW-Authenticate",
                        "Bearer realm=\"https://" + host + "/token\",service=\"test\"");
                exchange.sendResponseHeaders(401, -1);
            }
            exchange.close();
        });
        front.start();
        try {
            assertThat(registries(login(host, BASIC), List.of(folder.resolve("tls.crt")))
                    .read(host + "/team/web:1", Optional.empty()).digest()).isEqualTo(digest);
        } finally {
            front.stop(0);
        }
    }

    @Test
    void aMirrorIsAskedInsteadAndOnlyForAllowedRegistries() throws Exception {
        Registries registries = new Registries(
                new RegistrySettings(Optional.of(Set.of("localhost:1")), List.of(), List.of(), Optional.empty(),
                        RegistrySettings.mirrors("mirror", List.of("localhost:1=" + open.host() + "/team")), Set.of()),
                REMEDIES);
        assertThat(registries.read("localhost:1/web:1", Optional.empty()).digest()).isEqualTo(digest);
        assertThatThrownBy(() -> registries.read(open.host() + "/team/web:1", Optional.empty()))
                .hasMessageContaining("not among the allowed");
        assertThatThrownBy(() -> read("localhost:1/web:1")).hasMessageContaining("Connection refused");
    }

    private static List<Path> login(String host, String auth) throws IOException {
        return List.of(folder.resolve("absent.json"), Files.writeString(Files.createTempFile(folder, "config", ".json"),
                "{\"auths\": {\"" + host + "\": {\"auth\": \"" + auth + "\"}}}"));
    }

    private static ImageConfig read(String image) throws IOException {
        return registries(List.of(), List.of()).read(image, Optional.empty());
    }

    private static Registries registries(List<Path> credentials, List<Path> authorities) {
        return new Registries(
                new RegistrySettings(Optional.empty(), credentials, authorities, Optional.empty(), Map.of(), Set.of()),
                REMEDIES);
    }
}
