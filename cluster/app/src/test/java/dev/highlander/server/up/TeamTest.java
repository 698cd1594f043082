package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.server.up.RunningWorld.Printed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A person and a pipeline use the CLI against {@code up --require-token} with a users file. */
@Tag("integration")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TeamTest {
    private static final String CONFIGURATION = """
            console: {usersFile: USERS}
            workloads:
              processes:
                - {name: migrate, namespace: shop, command: [sh, -c, 'echo private; exec sleep 7130']}
              cronJobs:
                - {name: migrate, namespace: shop, schedule: '@yearly', parameters: {TO: latest},
                   command: [sh, -c, 'echo migrated to $TO']}
                - {name: migrate, namespace: blog, schedule: '@yearly', command: [echo, private]}
            """;

    private Path folder;
    private ChildUp up;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        for (String user : List.of("ci", "ops")) {
            Files.writeString(folder.resolve(user), token(user));
        }
        Path users = Files.writeString(folder.resolve("users"),
                "ops operate " + token("ops") + "\nci run " + token("ci") + " shop/migrate\n" + token("mistaken"));
        Path config = Files.writeString(folder.resolve("up.yaml"), CONFIGURATION.replace("USERS", users.toString()));
        up = ChildUp.start(folder.resolve("log"), Map.of(), List.of(), "--config", config.toString(), "--data-dir",
                folder.resolve("data").toString(), "--require-token").awaitAnnounced();
        for (String job : List.of("shop/migrate", "blog/migrate")) {
            await().until(() -> as("ops", "describe", job, "--kind", "cronjob").out().contains("Next run:    2"));
        }
    }

    @AfterAll
    void stop() {
        up.close();
        assertThat(up.said()).contains("line 3 grants nothing").doesNotContain(token(""));
    }

    @Test
    void aPipelineRunsItsJobAndEverybodySeesWhoDidIt() {
        Printed run = as("ci", "run", "migrate", "--wait", "--set", "TO=42");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("migrated to 42\n");
        assertThat(as("ci", "logs", "migrate").out()).isEqualTo("migrated to 42\n");
        assertThat(as("ci", "runs").out()).containsPattern("Succeeded +TO=42 +ci").doesNotContain("blog");
        assertThat(as("ops", "describe", "shop/migrate", "--kind", "cronjob").out()).containsPattern("manual .* ci")
                .contains("Process events:");
        assertThat(up.said()).contains("order=RUN workload=\"cronjob shop/migrate\" author=\"ci");
    }

    @Test
    void aPipelineGetsAClearErrorForEverythingElse() {
        for (String command : List.of("run blog/migrate --wait", "run blog/migrate --set A=b", "run blog/nothing",
                "logs blog/migrate -f", "logs migrate --kind process", "runs blog/migrate", "workloads",
                "suspend shop/migrate", "stop shop/migrate", "run shop/migrate --for 2026-01-01T00:00:00Z")) {
            Printed refused = as("ci", command.split(" ", -1));

            assertThat(refused.code()).as(command).isEqualTo(2);
            assertThat(refused.err()).as(command).contains("user ci may only start these cron jobs");
        }
    }

    @Test
    void anOrderWithWaitNamesTheRoleOfTheOrder() {
        assertThat(as("ci", "restart", "shop/migrate", "--wait").err())
                .contains("needs the role operate; yours is run");
    }

    @Test
    void aParameterThatIsTooLongForAUrlGetsTheLimit() {
        assertThat(as("ci", "run", "migrate", "--set", "TO=" + "x".repeat(70_000))).returns(1, Printed::code)
                .extracting(Printed::err).asString().startsWith("highlander: migrate was not started")
                .contains("1024 is the limit");
    }

    @Test
    void noPodRunOrLogIdLeadsToTheOutputOfAnotherWorkload() throws Exception {
        assertThat(as("ops", "run", "blog/migrate", "--wait").out()).isEqualTo("private\n");
        for (String other : List.of("blog/migrate?kind=cronjob", "shop/migrate?kind=process")) {
            await().until(() -> !archived(other).isMissingNode());
            JsonNode log = archived(other);
            String byId = "&server=" + log.path("server").asText() + "&id=" + log.path("id").asText();
            assertThat(get("ops", "api/logs/" + other + byId)).contains("private");

            for (String query : List.of(byId, byId + "&since=2020-01-01T00:00:00Z", "&run=" + log.path("run").asText(),
                    "&pod=" + log.path("pod").asText(), "&allAttempts=true&pod=" + log.path("pod").asText(),
                    "&previous=true")) {
                assertThat(get("ci", "api/logs/migrate?tail=99" + query)).as(query).doesNotContain("private");
            }
            assertThat(get("ci", "api/archived-logs/migrate?run=" + log.path("run").asText()))
                    .doesNotContain(log.path("id").asText());
        }
    }

    @Test
    void theAdministratorsTokenWorksBesideTheUsersAndIsNamed() {
        assertThat(as("data/console-token", "suspend", "blog/migrate").code()).isZero();

        await().untilAsserted(
                () -> assertThat(as("ops", "describe", "blog/migrate").out())
                        .contains("Suspended:   by console-token"));
    }

    @Test
    void forcingAFailoverNeedsAConfirmationAndAKnownServer() {
        assertThat(as("ops", "servers", "remove", "gone", "--force-failover").err()).contains("runs twice",
                "add --confirm-off");
        assertThat(as("ops", "servers", "remove", "gone", "--force-failover", "--confirm-off").err())
                .contains("no server is called gone");
    }

    @Test
    void validateReloadAndDoctorReportTheBadLineOfTheUsersFile() {
        String data = folder.resolve("data").toString();
        for (List<String> command : List.of(List.of("validate", folder.resolve("up.yaml").toString()),
                List.of("reload", "--data-dir", data), List.of("doctor", "--kubeconfig", data + "/kubeconfig"))) {
            Printed printed = RunningWorld.command(command.toArray(String[]::new));

            assertThat(printed.out() + printed.err()).as(command.getFirst()).contains("line 3 grants nothing")
                    .doesNotContain(token(""));
        }
    }

    private static String token(String user) {
        return "secret-0123456789-" + user;
    }

    private Printed as(String tokenFile, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("--url", up.console().toString(), "--token-file", folder.resolve(tokenFile).toString()));
        return RunningWorld.command(line.toArray(String[]::new));
    }

    private JsonNode archived(String workload) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(get("ops", "api/archived-logs/" + workload)).at("/data/logs/0");
    }

    private String get(String user, String path) throws IOException, InterruptedException {
        URI uri = up.console().resolve(path);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token(user)).build(),
                    BodyHandlers.ofString()).body();
        }
    }
}
