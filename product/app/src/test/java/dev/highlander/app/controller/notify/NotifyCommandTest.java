package dev.highlander.app.controller.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.app.cli.Configuration;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class NotifyCommandTest {
    @Test
    void everyReceiverIsTriedAndAFailureSetsTheExitCode(@TempDir Path folder) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/secret/log", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try {
            Path url = Files.writeString(folder.resolve("url"),
                    "http://127.0.0.1:" + server.getAddress().getPort() + "/secret\n");
            String config = config(folder,
                    "{name: ops, format: slack, urlFile: %1$s}, {name: check, format: ping, urlFile: %1$s, workloads: []}"
                            .formatted(url))
                    .toString();
            StringWriter out = new StringWriter();
            CommandLine command = new CommandLine(new NotifyCommand()).setOut(new PrintWriter(out));

            assertThat(command.execute("--test", "--config", config)).isOne();
            assertThat(out.toString().lines()).containsExactly("ops: failed: HTTP 404", "check: sent");
            assertThat(command.execute("--test", "--config", config, "--receiver", "check")).isZero();
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"format: slack|exactly one of", "format: teams, urlEnv: A|discord",
        "format: mail, urlEnv: A|expected `mail` with", "format: mail, mail: {host: h, from: a@b, to: []}|at least one",
        "format: mail, mail: {host: \"h:25\", from: a@b, to: [a@b]}|goes into `port`",
        "format: mail, mail: {host: h, from: \"a@b\\nBcc: c@d\", to: [a@b]}|one ASCII address",
        "format: mail, mail: {host: h, from: a@b, to: [a@b], username: u, password: hunter2}|password",
        "format: mail, mail: {host: h, from: a@b, to: [a@b], username: u, passwordFile: hunter2}|absolute path",
        "format: mail, mail: {host: h, from: a@b, to: [a@b], username: u, passwordFile: /p, encryption: none}|`starttls` or `tls`",
        "format: ping, urlEnv: A|required for a ping",
        "format: json, urlEnv: \"http://localhost/hunter2\"|urlEnv",
        "format: json, urlFile: \"http://localhost/hunter2\"|urlFile",
        "format: json, url: \"http://localhost/hunter2\"|url",
        "format: json, urlEnv: A, workloads: [a/b/c]|NAMESPACE/NAME"})
    void anInvalidReceiverIsRefusedWithoutQuotingASecret(String fields, String expected, @TempDir Path folder)
            throws IOException {
        Path config = config(folder, "{name: ops, " + fields + "}");
        assertThatThrownBy(() -> Configuration.load(config, Map.of()))
                .hasMessageContainingAll("notifications.receivers[0]", expected).hasMessageNotContaining("hunter2");
    }

    @Test
    void aMisspelledWorkloadAndASharedPingGetWarnings(@TempDir Path folder) throws IOException {
        Path config = Files.writeString(folder.resolve("config.yaml"), """
                notifications: {receivers: [{name: check, format: ping, urlEnv: A, workloads: [backup, bakup]}]}
                workloads: {cronJobs: [{name: backup, image: app, schedule: "@daily"}]}
                """);

        assertThat(Configuration.load(config, Map.of()).warnings().toString())
                .contains("no workload `bakup`", "its own receiver").doesNotContain("no workload `backup`");
    }

    private static Path config(Path folder, String receivers) throws IOException {
        return Files.writeString(folder.resolve("config.yaml"), "notifications: {receivers: [" + receivers + "]}\n");
    }
}
