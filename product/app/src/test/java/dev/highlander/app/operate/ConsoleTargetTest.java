package dev.highlander.app.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.app.cli.data.RunningUp;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ConsoleTargetTest {
    private static ConsoleTarget.Resolved resolve(String line, String... environment) {
        ConsoleTarget target = new ConsoleTarget();
        new CommandLine(CommandLine.Model.CommandSpec.create().addMixin("target",
                CommandLine.Model.CommandSpec.forAnnotatedObject(target)))
                .parseArgs(line.isEmpty() ? new String[0] : line.split(" "));
        Map<String, String> variables = new LinkedHashMap<>();
        for (String each : environment) {
            variables.put(each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
        }
        return target.resolve(variables);
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", value = {"'', -, http://127.0.0.1:8080/", "--port 9, -, http://127.0.0.1:9/",
        "'', HIGHLANDER_PORT=7, http://127.0.0.1:7/", "'', HIGHLANDER_PORT=tcp://10.0.0.1:80, http://127.0.0.1:8080/",
        "'', HIGHLANDER_URL=https://h:1, https://h:1/", "--port 9, HIGHLANDER_URL=https://h:1, http://127.0.0.1:9/",
        "--url https://h/base, HIGHLANDER_URL=https://g:1, https://h/base/",
        "'', HIGHLANDER_CONSOLE_TLS_DIR=/tls, https://127.0.0.1:8080/"})
    void aCommandLineWinsOverTheEnvironment(String line, String variable, String url) {
        assertThat(resolve(line, variable == null ? new String[0] : new String[]{variable}).base()).hasToString(url);
    }

    @Test
    void theCommandsForServersLookForNoClusterWhileUpIsDown(@TempDir Path folder) {
        StringWriter err = new StringWriter();
        Map<String, String> environment = Map.of("KUBECONFIG", folder.resolve("none").toString());

        for (ConsoleCommand command : List.of(new ServersCommand(), new ServersCommand.Drain(),
                new ServersCommand.Resume(), new ServersCommand.Remove())) {
            command.target.client(environment, new PrintWriter(err, true)).close();
        }

        assertThat(err.toString()).isEmpty();
    }

    @Test
    void ordersAreLabelledWithThePersonBehindSudo() {
        assertThat(ConsoleClient.loginName(Map.of("SUDO_USER", "ops", "USER", "root"))).isEqualTo("ops");
        assertThat(ConsoleClient.loginName(Map.of("USER", "c\u0131\nx"))).isEqualTo("c??x");
        assertThat(ConsoleClient.loginName(Map.of())).isEmpty();
    }

    @Test
    void theTokenComesFromAFileOrVariableAndAPodsTokenGoesOnlyToItsOwnConsole(@TempDir Path folder)
            throws Exception {
        Path file = Files.writeString(folder.resolve("tokens"), "\uFEFF# new\nfirst\nsecond\n");
        assertThat(resolve("--token-file " + file, "HIGHLANDER_TOKEN=other").token()).isEqualTo("first");
        assertThat(resolve("", "HIGHLANDER_TOKEN=other").token()).isEqualTo("other");
        String own = "HIGHLANDER_CONSOLE_OPERATE_TOKEN_FILE=" + file;
        assertThat(resolve("", own).token()).isEqualTo("first");
        assertThat(resolve("--url https://elsewhere", own).token()).isEmpty();
        assertThat(resolve("", own).toString()).doesNotContain("first");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--port 0 | --port 0: expected a port from 1 to 65535",
        "--url ftp://x | the console's URL is 'ftp://x'; expected one such as",
        "--url https://u:p@x | the console's URL is",
        "--port 1 --url http://x | already includes the port",
        "--token-file /none | `/none` cannot be read",
        "--client-key /k | give both --client-certificate and --client-key"})
    void anInvalidOptionGivesAOneLineError(String line, String said) {
        assertThatThrownBy(() -> resolve(line)).isInstanceOf(UserError.class).hasMessageContaining(said);
    }

    @Test
    void theUnitsTokenGoesOnlyToItsRunningConsole(@TempDir Path own, @TempDir Path unit) throws Exception {
        DataDirectories directories = new DataDirectories(own, unit);
        Files.writeString(unit.resolve(RunningUp.TOKEN_FILE), "secret\n");
        RunningUp up = new RunningUp(URI.create("http://127.0.0.1:9/"), Optional.empty());
        try (Closeable _ = up.publish(unit)) {
            assertThat(ConsoleTarget.withUnit(resolve(""), false, directories))
                    .isEqualTo(resolve("--port 9", "HIGHLANDER_TOKEN=secret"));
            assertThat(ConsoleTarget.withUnit(resolve("--port 9"), true, directories).token()).isEqualTo("secret");
            assertThat(ConsoleTarget.withUnit(resolve("--port 7"), true, directories).token()).isEmpty();
            assertThat(directories.preferred()).isEqualTo(unit);
            try (Closeable _ = up.publish(own)) {
                assertThat(ConsoleTarget.withUnit(resolve(""), false, directories)).isEqualTo(resolve(""));
                assertThat(directories.preferred()).isEqualTo(own);
            }
        }
        assertThat(ConsoleTarget.withUnit(resolve("--port 9"), true, directories).token()).isEmpty();
        assertThat(new DataDirectories(own.resolve("none"), unit).preferred()).isEqualTo(unit);
    }

    @ParameterizedTest
    @CsvSource({"404,missing,false", "200,<html>,false", "401,login,false", "302,moved,false",
        "200,{\"guarded\":false},true"})
    void anotherWebServerIsNoConsole(int status, String body, boolean console) throws Exception {
        HttpServer server = serve(status, body);
        try {
            assertThat(ConsoleTarget.mayBeConsole(resolve("--port " + server.getAddress().getPort()).base()))
                    .isEqualTo(console);
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"501, <html>", "404, {}", "404, ''", "401, denied", "200, <html>"})
    void anotherWebServersResponseIsReportedWithItsAddressAndTheOptions(int status, String body) throws Exception {
        HttpServer server = serve(status, body);
        int port = server.getAddress().getPort();
        try (ConsoleClient client = new ConsoleClient(resolve("--port " + port))) {
            assertThatThrownBy(() -> client.order("api/workloads/backup/run", "run", Map.of()))
                    .hasMessageContaining("HTTP " + status + " from http://127.0.0.1:" + port + "/")
                    .hasMessageContaining("--port or --url");
        } finally {
            server.stop(0);
        }
    }

    private static HttpServer serve(int status, String body) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
                exchange -> {
                    exchange.sendResponseHeaders(status, 0);
                    exchange.getResponseBody().write(body.getBytes(UTF_8));
                    exchange.close();
                });
        server.start();
        return server;
    }
}
