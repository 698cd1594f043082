package dev.highlander.controlplane.apiserver.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.http.TestPki;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Compares our verdicts with those recorded from kube-apiserver. Under {@code scripts/differential --access} it first
 * checks the recordings against a real one, and writes that server's verdicts to {@code target/access}.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessVerdictsTest {
    private static final Path TABLES = Path.of("src/test/resources/access");
    private static final String HERE = "; here ";

    private final SystemTime time = new SystemTime("access-verdicts");
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final ApiServer server = ApiServer.over(store, ApiServerOptions.defaults(time));
    private final HttpServer http;
    private final AccessClient ours;
    private @Nullable AccessClient real;

    AccessVerdictsTest() throws Exception {
        TestPki pki = new TestPki();
        http = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), pki.tls(),
                HttpLimits.defaults(), server.handler());
        ours = new AccessClient("https://127.0.0.1:" + http.port(), pki.authority);
    }

    @BeforeAll
    void createObjects() throws Exception {
        setUp(ours);
        String url = System.getProperty("differential.url");
        if (url != null) {
            Path folder = Path.of(System.getProperty("differential.credentials"));
            Credential authority = new Credential(Pem.privateKey(folder.resolve("server.key")),
                    Pem.certificates(folder.resolve("server.crt")).getFirst());
            AccessClient client = new AccessClient(url, new CertificateAuthority(authority, InstantSource.system()));
            real = client;
            setUp(client);
            // Kubernetes decides from caches, and a controller aggregates its roles.
            await().during(Duration.ofSeconds(5)).atMost(Duration.ofMinutes(2))
                    .until(() -> client.send("owner", "GET core/@a/pods", "", false).status() == 200);
        }
    }

    @AfterAll
    void close() {
        if (real != null) {
            real.close();
        }
        ours.close();
        http.close();
        server.close();
        store.close();
        time.close();
    }

    @Test
    void aTokenInOtherCapitalsIsRefusedAlsoOnTheSameConnection() throws Exception {
        ours.send("root", "POST core/@a/serviceaccounts", "{metadata: {name: capitals}}", false);
        String token = ours.send("root", "POST core/@a/serviceaccounts/capitals/token", "{spec: {}}", false).body()
                .at("/status/token").asText();
        ours.keepToken("exact", token);
        ours.keepToken("capitals", token.toUpperCase(Locale.ROOT));

        for (int i = 0; i < 2; i++) {
            assertThat(ours.send("token:exact", "GET /api", "", false).status()).isEqualTo(200);
            assertThat(ours.send("token:capitals", "GET /api", "", false).status()).isEqualTo(401);
        }
        ours.send("root", "DELETE core/@a/serviceaccounts/capitals", "", false);
    }

    @Test
    void requestsGetKubernetesVerdicts() throws Exception {
        List<String> recording = new ArrayList<>();
        List<String> differences = new ArrayList<>();
        for (String line : Files.readAllLines(TABLES.resolve("requests.txt"))) {
            if (line.startsWith("#")) {
                recording.add(line);
                continue;
            }
            List<String> row = cells(line);
            String[] verdicts = row.getFirst().split(HERE, -1);
            String kubernetes = real == null ? verdicts[0] : verdict(send(real, row), row.get(5));
            recording.add(kubernetes + line.substring(verdicts[0].length()));
            String expected = verdicts.length > 1 ? verdicts[1] : kubernetes;
            AccessClient.Response response = send(ours, row);
            String found = verdict(response, row.get(5));
            if (!found.equals(expected)) {
                differences.add("%s %s (%s): %s, expected %s %s".formatted(row.get(2), row.get(1), row.get(3), found,
                        expected, response.body().path("message")));
            }
        }
        check("requests.txt", recording, differences);
    }

    @Test
    void everyVerbOnEveryResourceIsAuthorizedAsInKubernetes() throws Exception {
        Map<String, List<String>> recorded = new HashMap<>();
        Files.readAllLines(TABLES.resolve("sweep.txt")).stream().map(AccessVerdictsTest::cells)
                .forEach(row -> recorded.put(row.getFirst(), row));
        List<String> recording = new ArrayList<>(List.of(
                "# Generated: what kube-apiserver authorizes of get, list, watch, create, update, patch, delete and deletecollection (x).",
                "# target | " + String.join(" | ", AccessSweep.IDENTITIES)));
        List<String> differences = new ArrayList<>();
        for (AccessSweep.Target target : AccessSweep.targets(server.registry().snapshot().kinds())) {
            List<String> row = new ArrayList<>(List.of(target.label()));
            for (String who : AccessSweep.IDENTITIES) {
                String kubernetes = real != null
                        ? target.authorized(real, who)
                        : Objects.requireNonNull(recorded.get(target.label()), target.label() + " is not recorded")
                                .get(row.size());
                row.add(kubernetes);
                String expected = target.expected(who, kubernetes);
                String found = target.authorized(ours, who);
                if (!found.equals(expected)) {
                    differences.add("%s on %s: %s, expected %s".formatted(who, target.label(), found, expected));
                }
            }
            recording.add(String.join(" | ", row));
        }
        check("sweep.txt", recording, differences);
    }

    private static void check(String file, List<String> recording, List<String> differences) throws IOException {
        Path written = Files.write(Files.createDirectories(Path.of("target/access")).resolve(file), recording);
        Files.write(written.resolveSibling(file + ".differences"), differences);
        assertThat(String.join("\n", differences)).isEmpty();
        assertThat(written).as("the recording is outdated").hasSameTextualContentAs(TABLES.resolve(file));
    }

    private static void setUp(AccessClient client) throws IOException {
        for (String line : Files.readAllLines(TABLES.resolve("objects.txt"))) {
            if (!line.startsWith("#")) {
                List<String> row = cells(line);
                // Kubernetes needs a moment to serve a new CRD.
                AccessClient.Response response = await(line).pollDelay(Duration.ZERO).pollInSameThread()
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> client.send("root", row.get(0), row.get(1), false),
                                answer -> answer.status() < 300);
                client.keepToken(row.get(2), response.body().at("/status/token").asText());
            }
        }
    }

    /** Pads a row with empty cells for its optional columns. */
    private static List<String> cells(String line) {
        return Stream.of((line + "||").split("\\|", -1)).map(String::strip).toList();
    }

    private static AccessClient.Response send(AccessClient client, List<String> row)
            throws IOException, InterruptedException {
        return client.send(row.get(2), row.get(3), row.get(4), !row.get(3).matches(".*(/token|reviews)"));
    }

    private static String verdict(AccessClient.Response response, String pointer) {
        if (response.status() >= 300) {
            return Map.of(401, "unknown", 403, "denied", 404, "missing").getOrDefault(response.status(), "rejected");
        }
        if (pointer.isEmpty()) {
            return "allowed";
        }
        JsonNode value = response.body().at(pointer);
        return value.isMissingNode() ? "null" : value.toString();
    }
}
