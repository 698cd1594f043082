package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.Main;
import dev.highlander.resources.custom.WorkloadRecord;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The logs of real host programs, and the other commands of a server's user. */
@Timeout(600)
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // filled before all tests
class HostLogsTest {
    private RunningWorld world;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        world = RunningWorld.start(folder,
                """
                        workloads:
                          processes:
                            - {name: worker, restartPolicy: Always, command: [sh, -c, 'echo >> %1$s/starts; grep -c "" %1$s/starts; exec sleep 600']}
                          cronJobs:
                            - {name: count, schedule: '@yearly', suspend: true, successfulJobsHistoryLimit: 0, parameters: {LAST: '3'}, command: [sh, -c, 'seq $LAST']}
                            - {name: retried, schedule: '@yearly', suspend: true, backoffLimit: 1, retryDelay: 1s, command: [sh, -c, 'echo tried; false']}
                            - {name: sync, schedule: '@yearly', suspend: true, backoffLimit: 0, command: [sh, -c, 'printf "copying\\rNo files\\n"; false']}
                            - {name: say, schedule: '@yearly', suspend: true, parameters: {WORD: a}, command: [sh, -c, 'echo $WORD']}
                        """
                        .formatted(folder));
        await().atMost(ChildUp.TIMEOUT).until(() -> Stream.of("count", "retried", "sync", "say")
                .allMatch(job -> world.kubectl().batch().v1().cronjobs().withName(job).get() != null));
        awaitOutput("1\n", "logs", "worker");
    }

    @AfterAll
    void stop() {
        world.close();
    }

    @Test
    void aRunsWholeLogOutlivesItsPodAndTheHistoryAndSinceSpansRuns() {
        String first = run("count", "--set", "LAST=50000");
        await().atMost(ChildUp.TIMEOUT).until(() -> world.kubectl().batch().v1().jobs().withName(first).get() == null);
        String second = run("count");
        await().atMost(ChildUp.TIMEOUT)
                .until(() -> world.kubectl().pods().withLabel("app", "count").list().getItems().isEmpty());

        assertThat(world.cli("logs", "count", "--run", first).out().lines().map(Integer::valueOf).toList())
                .isEqualTo(IntStream.rangeClosed(1, 50_000).boxed().toList());
        assertThat(world.cli("logs", "count", "--since", "7d", "--tail", "4").out())
                .matches("highlander: run " + first + " .*\n50000\nhighlander: run " + second + " .*\n1\n2\n3\n");
        assertThat(world.cli("logs", "count", "--until", "1h")).isEqualTo(new RunningWorld.Printed(0, "", ""));
        awaitOutput("1\n2\n3\n", "logs", "count", "--attempt", "1");

        // As if a hundred runs had followed.
        await().atMost(ChildUp.TIMEOUT).untilAsserted(() -> {
            world.kubectl().resources(WorkloadRecord.class).list().getItems().stream()
                    .filter(record -> record.getMetadata().getName().startsWith("runs.cronjob.count."))
                    .forEach(record -> world.kubectl().resource(record).delete());
            assertThat(world.cli("runs", "count").out()).doesNotContain(first);
        });
        assertThat(world.cli("logs", "count", "--run", first).out()).hasLineCount(50_000);
    }

    @Test
    void aRetryIsFiledUnderItsRun() {
        String run = run("retried");

        assertThat(world.cli("logs", "retried", "--since", "1h").out())
                .matches("(highlander: run " + run + " .*\ntried\n){2}");
    }

    @Test
    void followingPrintsEachShortRunOnceAndEndsWithItsReader() throws InterruptedException {
        run("say");
        StringWriter seen = new StringWriter();
        PrintWriter out = new PrintWriter(seen);
        Thread follower = Thread.ofVirtual().start(() -> Main.commandLine().setOut(out).execute("logs", "-f", "say",
                "--port", Integer.toString(world.console().getPort())));
        await().until(() -> seen.toString().equals("a\n"));
        run("say", "--set", "WORD=b");
        run("say", "--set", "WORD=c");
        await().untilAsserted(() -> assertThat(seen).hasToString("a\nb\nc\n"));

        out.close();
        run("say");
        assertThat(follower.join(ChildUp.TIMEOUT)).isTrue();
    }

    @Test
    void theLastExitKeepsTheWordAfterACarriageReturn() {
        run("sync");
        await().untilAsserted(
                () -> assertThat(world.cli("describe", "sync").out()).contains("| copying\n", "| No files\n"));
    }

    @Test
    void aRestartKeepsAWorkersLog() {
        assertThat(world.cli("restart", "worker").code()).isZero();
        awaitOutput("2\n", "logs", "worker");

        assertThat(world.cli("logs", "worker", "--previous").out().lines()).contains("1").doesNotContain("2");
        assertThat(world.cli("logs", "worker", "--since", "1h").out().lines()).containsSubsequence("1", "2");
    }

    @ParameterizedTest
    @CsvSource({"all,default,'',true", "named,default,'worker-pod, worker',false", "elsewhere,kube-system,'',false"})
    void theArchiveTakesTheRightToAllLogsOfItsNamespace(String user, String namespace, String pods, boolean allowed) {
        world.kubectl().resourceList("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: %1$s, namespace: %2$s}
                rules: [{apiGroups: [''], resources: [pods/log], verbs: [get], resourceNames: [%3$s]}]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: %1$s, namespace: %2$s}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: %1$s}
                subjects: [{kind: User, name: %1$s}]
                """.formatted(user, namespace, pods)).create();
        Config config = Config.fromKubeconfig(world.kubeconfig().toFile());
        config.setImpersonateUsername(user);
        String path = "/api/v1/namespaces/default/pods/process:worker/log?node=" + server();

        try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
            if (allowed) {
                assertThat(client.raw(path)).contains("_worker-pod_");
            } else {
                assertThatThrownBy(() -> client.raw(path)).hasMessageContaining("forbidden");
            }
        }
    }

    @Test
    void theOnlyServerKeepsItsWorkerInADrainAndCannotBeRemoved() {
        assertThat(world.cli("servers", "drain", server()).out()).contains("worker stays", "is drained");
        assertThat(world.cli("servers", "remove", server(), "--confirm-off").err()).contains("is running");
        assertThat(world.cli("servers", "resume", server()).code()).isZero();
        assertThat(world.cli("servers").out()).containsPattern("Ready .* worker");
        assertThat(world.cli("servers", "--wait", "--timeout", "1ms").err()).contains("gave up",
                "there is no other server");
        assertThat(world.said()).doesNotContain("kubectl");
    }

    @Test
    void aParameterThatTheLocaleHasGarbledIsRefused() {
        assertThat(world.cli("run", "count", "--set", "LAST=Z\uFFFDrich").err()).contains("write it in UTF-8");
    }

    private String server() {
        return world.cli("servers", "-o", "name").out().strip();
    }

    /** Waits for a run, and returns its name. */
    private String run(String... arguments) {
        String said = world.cli(Stream.concat(Stream.of("run", "--wait"), Stream.of(arguments)).toArray(String[]::new))
                .err();
        Matcher name = Pattern.compile("highlander: run (\\S+)").matcher(said);
        assertThat(name.find()).as(said).isTrue();
        return name.group(1);
    }

    private void awaitOutput(String expected, String... command) {
        await().atMost(ChildUp.TIMEOUT).untilAsserted(() -> assertThat(world.cli(command).out()).isEqualTo(expected));
    }
}
