package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code up} in the place of supervisord, with a file that stands for the journal. */
@Tag("integration")
class AppContainerTest {
    private static final String CONFIG = """
            storageType: memory
            notifications: {receivers: [{name: ops, format: json, urlEnv: %s}]}
            workloads:
              processes:
                - {name: %s, labels: {managed-by: me}, env: {COLOUR: own}, command: [sh, -c, 'env | grep -E "^(SHOP|COLOUR|PATH|HOOK|LATER_HOOK|HIGHLANDER_REDIS_PASSWORD)="; echo end; exec sleep 600']}
            """;

    @Test
    void programsGetTheAppsVariablesAndPrintToItsOutput(@TempDir Path folder) throws Exception {
        Path config = Files.writeString(folder.resolve("config.yaml"), CONFIG.formatted("HOOK", "first"));
        Path log = Files.createFile(folder.resolve("output"));
        String hook = "http://127.0.0.1:" + Ports.next();
        Map<String, String> environment = Map.of("SHOP", "inherited", "COLOUR", "inherited", "PATH",
                "/app/bin:" + System.getenv("PATH"),
                "HOOK", hook, "LATER_HOOK", hook, "HIGHLANDER_REDIS_PASSWORD", "private",
                "JOURNAL_STREAM", Files.getAttribute(log, "unix:dev") + ":" + Files.getAttribute(log, "unix:ino"));

        try (ChildUp up = ChildUp.start(log, environment, List.of(), "--ephemeral", "--config", config.toString(),
                "--inherit-env", "--print-output").awaitAnnounced();
                KubernetesClient client = up.client()) {
            assertThat(variablesOf("first", up)).containsEntry("SHOP", "inherited").containsEntry("COLOUR", "own")
                    .containsEntry("PATH", environment.get("PATH"))
                    .doesNotContainKeys("HOOK", "HIGHLANDER_REDIS_PASSWORD");
            assertThat(client.raw("/api/v1/pods")).contains("COLOUR").doesNotContain("inherited");

            Files.writeString(config, CONFIG.formatted("LATER_HOOK", "second"));
            assertThat(variablesOf("second", up)).containsKey("SHOP").doesNotContainKeys("HOOK", "LATER_HOOK");

            // The start prints the warning about the label, and the reload logs it.
            await().untilAsserted(() -> assertThat(up.said().lines().filter(line -> line.contains(".labels")))
                    .hasSizeGreaterThan(1).allMatch(line -> line.startsWith("<4>")));
        }
    }

    private static Map<String, String> variablesOf(String worker, ChildUp up) {
        await().atMost(ChildUp.TIMEOUT).until(() -> up.said().contains("default/" + worker + " | end\n"));
        return Pattern.compile("(?m)^default/" + worker + " \\| (\\w+)=(.*)$").matcher(up.said()).results()
                .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2)));
    }
}
