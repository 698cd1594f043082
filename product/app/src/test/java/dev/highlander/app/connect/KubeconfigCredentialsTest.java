package dev.highlander.app.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.reconcile.connection.KubeconfigException;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** What a kubeconfig's user puts on the wire, and what it must not put into a log. */
@Isolated("changes the state of the JVM")
class KubeconfigCredentialsTest {
    private static final String PLUGIN = "exec: {apiVersion: client.authentication.k8s.io/v1, command: ./plugin,"
            + " args: ['two words', '$HOME'], env: [{name: FLAVOUR, value: plain}], provideClusterInfo: true}";

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    private final ManualTime time = new ManualTime();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<Headers> requests = new CopyOnWriteArrayList<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private volatile String revoked = "";

    KubeconfigCredentialsTest() throws IOException {
        server.createContext("/", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/test")) {
                requests.add(exchange.getRequestHeaders());
            }
            exchange.sendResponseHeaders(
                    revoked.equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 401 : 200, -1);
            exchange.close();
        });
        server.start();
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void stop() {
        root.detachAppender(log);
        server.stop(0);
        assertThat(log.list).allSatisfy(event -> {
            assertThat(event.getFormattedMessage()).doesNotContain("secret");
            assertThat(event.getThrowableProxy()).isNull();
        });
    }

    @Test
    void anExecPluginGetsTheClusterInfoAndItsTokenIsUsedDespiteOutputOnStderr() throws Exception {
        plugin("echo warning: secret-1 >&2; echo \"$KUBERNETES_EXEC_INFO\" > \"$0.info\"; echo \"$1|$2|$FLAVOUR\" > \"$0.args\"; "
                + answer("secret-1", Duration.ofHours(1)));

        try (KubernetesClient client = open(PLUGIN)) {
            assertThat(authorization(client)).isEqualTo("Bearer secret-1");
        }
        assertThat(folder.resolve("plugin.args")).hasContent("two words|$HOME|plain");
        JsonNode info = new ObjectMapper().readTree(folder.resolve("plugin.info").toFile());
        assertThat(info.path("kind").asText()).isEqualTo("ExecCredential");
        assertThat(info.at("/spec/interactive").asText()).isEqualTo("false");
        assertThat(info.at("/spec/cluster/server").asText()).isEqualTo(url());
    }

    @Test
    void aPluginRunsAgainOnlyWhenItsTokenExpiresOrIsRejected() throws Exception {
        plugin(answer("secret-1", Duration.ofHours(1)));
        try (KubernetesClient client = open(PLUGIN)) {
            plugin(answer("secret-2", Duration.ofHours(9)));
            time.advance(Duration.ofMinutes(59));
            assertThat(authorization(client)).isEqualTo("Bearer secret-1");
            time.advance(Duration.ofMinutes(2));
            assertThat(authorization(client)).isEqualTo("Bearer secret-2");

            plugin(answer("secret-3", Duration.ofHours(9)));
            time.advance(Duration.ofMinutes(1));
            revoked = "Bearer secret-2";
            assertThat(authorization(client)).isEqualTo("Bearer secret-3");
        }
    }

    @Test
    void whenAPluginBeginsToFailRequestsFailRatherThanGoAnonymously() throws Exception {
        plugin(answer("secret-1", Duration.ofHours(1)));
        try (KubernetesClient client = open(PLUGIN)) {
            plugin("echo secret-2; exit 3");
            time.advance(Duration.ofHours(2));

            assertThatThrownBy(() -> authorization(client)).hasStackTraceContaining("failed with exit code 3");
            assertThat(requests).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo secret; echo secret >&2; exit 1                     | failed with exit code 1
            echo secret                                              | something other than JSON
            echo '{"apiVersion":"secret","status":{"token":"secret"}}' | of apiVersion client.authentication.k8s.io/v1
            echo '{"apiVersion":"client.authentication.k8s.io/v1"}'  | neither status.token
            """)
    void aPluginsFailureIsReportedWithoutItsOutput(String script, String said) throws Exception {
        plugin(script);

        assertThatThrownBy(() -> open(PLUGIN)).isInstanceOf(KubeconfigException.class).hasMessageContaining(said)
                .hasMessageNotContaining("secret").hasNoCause();
    }

    @Test
    void aTokenFileIsFoundBesideTheKubeconfigAndReadAgain() throws Exception {
        Files.writeString(folder.resolve("token"), "secret-1\n");
        try (KubernetesClient client = open("tokenFile: token")) {
            assertThat(authorization(client)).isEqualTo("Bearer secret-1");
            Files.writeString(folder.resolve("token"), "secret-2\n");
            time.advance(Duration.ofMinutes(1));
            assertThat(authorization(client)).isEqualTo("Bearer secret-2");
        }
    }

    @Test
    void everyPartOfAnImpersonationIsSent() throws Exception {
        try (KubernetesClient client = open(
                "token: secret, as: jane, as-uid: '7', as-groups: [a, b], as-user-extra: {example.com/team: [red]}")) {
            assertThat(authorization(client)).isEqualTo("Bearer secret");
        }
        Headers sent = requests.getLast();
        assertThat(sent.get("Impersonate-User")).containsExactly("jane");
        assertThat(sent.get("Impersonate-Uid")).containsExactly("7");
        assertThat(sent.get("Impersonate-Group")).containsExactly("a", "b");
        assertThat(sent.get("Impersonate-Extra-example.com%2Fteam")).containsExactly("red");
    }

    private String answer(String token, Duration life) {
        return "echo '{\"apiVersion\":\"client.authentication.k8s.io/v1\",\"kind\":\"ExecCredential\",\"status\":{\"token\":\""
                + token + "\",\"expirationTimestamp\":\"" + time.clock().instant().plus(life) + "\"}}'";
    }

    private void plugin(String script) throws IOException {
        Path next = Files.writeString(folder.resolve("next"), "#!/bin/sh\n" + script + "\n");
        assertThat(next.toFile().setExecutable(true)).isTrue();
        Files.move(next, folder.resolve("plugin"), StandardCopyOption.ATOMIC_MOVE);
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private KubernetesClient open(String user) throws IOException {
        return KubernetesClients.open(Kubeconfigs.read(Files.writeString(folder.resolve("kubeconfig"), """
                current-context: c
                contexts: [{name: c, context: {cluster: c, user: u}}]
                clusters: [{name: c, cluster: {server: '%s'}}]
                users: [{name: u, user: {%s}}]
                """.formatted(url(), user)), time.clock()));
    }

    private @Nullable String authorization(KubernetesClient client) {
        client.raw("/test");
        return requests.getLast().getFirst("Authorization");
    }
}
