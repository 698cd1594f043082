package dev.highlander.controlplane.apiserver.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The deepest documents fit into three quarters of the 512 KiB of stack that the launchers set. A frame's size depends on its compiler, so each mode gets a
 * JVM of its own.
 */
@Tag("long")
public class DeepDocumentsTest {
    private static final String JSON = "application/json";
    private static final String THINGS = "/apis/example.com/v1/namespaces/default/things";
    /** Together with the root, the spec and the innermost scalar, this reaches the limit of 200 levels. */
    private static final int DEPTH = 197;
    private static final String RULE = "(1 + ".repeat(60) + "1" + ")".repeat(60) + " == 61 && self.free == self.free";
    /** From the second round on, the recursive methods are compiled. */
    private static final int ROUNDS = 3;

    @ParameterizedTest
    @ValueSource(strings = {"-Xint", "-XX:TieredStopAtLevel=1", "-XX:TieredStopAtLevel=3", "-XX:+TieredCompilation"})
    void everyVerbCopesWithThem(String mode, @TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = ChildProcesses
                .start(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), mode,
                        "-Xbatch", "-Xss384k", "-cp", System.getProperty("java.class.path"),
                        DeepDocumentsTest.class.getName())
                        .redirectErrorStream(true).redirectOutput(output.toFile()));
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Sends the requests on a virtual thread, as the HTTP server runs them. */
    public static void main(String[] arguments) throws Exception {
        try (ServerInMemory server = new ServerInMemory()) {
            send(server, "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "application/yaml", """
                    metadata: {name: things.example.com}
                    spec:
                      group: example.com
                      scope: Namespaced
                      names: {plural: things, kind: Thing}
                      versions:
                        - name: v1
                          served: true
                          storage: true
                          schema:
                            openAPIV3Schema:
                              type: object
                              properties:
                                spec:
                                  type: object
                                  x-kubernetes-validations: [{rule: "%s"}]
                                  properties: {free: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                    """.formatted(RULE));
            await().until(() -> server.ask("GET", THINGS, JSON, JSON, new byte[0]).status() == 200);
            FutureTask<Integer> requests = new FutureTask<>(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    useEveryVerb(server, "{\"a\": ", "}");
                    useEveryVerb(server, "[", "]");
                }
                return ROUNDS;
            });
            Thread.ofVirtual().name("requests").start(requests);
            assertThat(requests.get()).isEqualTo(ROUNDS);
        }
    }

    private static void useEveryVerb(ServerInMemory server, String open, String close) throws IOException {
        String thing = "{\"apiVersion\": \"example.com/v1\", \"kind\": \"Thing\", \"metadata\": {\"name\": \"deep\"},"
                + " \"spec\": {\"free\": {\"a\": " + open.repeat(DEPTH - 1) + "%d" + close.repeat(DEPTH - 1) + "}}}";
        String path = THINGS + "/deep";
        byte[] tooDeep = thing.replace("%d", "[[1]]").getBytes(UTF_8);
        for (String type : List.of(JSON, "application/yaml")) {
            assertThat(server.ask("POST", THINGS, type, JSON, tooDeep).status()).isEqualTo(400);
        }
        send(server, "POST", THINGS, "application/yaml", thing.formatted(1));
        send(server, "PATCH", path, "application/merge-patch+json", thing.formatted(2));
        send(server, "PATCH", path + "?fieldManager=test&force=true", "application/apply-patch+yaml",
                thing.formatted(3));
        send(server, "PATCH", path + "?fieldManager=test&force=true", "application/apply-patch+yaml",
                thing.formatted(4));
        send(server, "PATCH", path, "application/json-patch+json",
                "[{\"op\": \"add\", \"path\": \"/spec/free/b\", \"value\": 1}]");
        send(server, "GET", THINGS, JSON, "");
        assertThat(server.ask("GET", path, JSON, "application/yaml", new byte[0]).status()).isEqualTo(200);
        send(server, "DELETE", path, JSON, "");
        send(server, "POST", THINGS, JSON, thing.formatted(1));
        send(server, "DELETE", path, JSON, "");
    }

    private static void send(ServerInMemory server, String method, String path, String type, String body)
            throws IOException {
        RecordedExchange exchange = server.ask(method, path, type, JSON, body.getBytes(UTF_8));
        assertThat(exchange.status()).as("%s %s as %s: %.300s", method, path, type, exchange.answer()).isBetween(200,
                201);
    }
}
