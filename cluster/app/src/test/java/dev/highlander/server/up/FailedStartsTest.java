package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.internal.NativeGate;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Breaks each step of a start under a real {@code up}, which has mounts of its own for that. */
@Tag("long")
@Timeout(900)
class FailedStartsTest {
    /** A worker and a run, without and with a lease. None may be retried after a failure. */
    private static final List<String> PROGRAMS = List.of("worker", "leased-worker", "run", "leased-run");
    private static final String GATE = "node/programs/highlander-gate";
    private static final String CGROUPS = "for group in $(find /sys/fs/cgroup -maxdepth 2 -name highlander); do %s; done";

    /** The commands run in the data directory. */
    private record Step(String name, String cause, String breakIt, String repair) {}

    private static final List<Step> STEPS = List.of(
            new Step("folders", "Read-only file system", "mount -o bind,ro node/pods node/pods", "umount -l node/pods"),
            new Step("files", "No space left", "! cat /dev/zero >ballast", "rm ballast"),
            new Step("cgroup", "/sys/fs/cgroup", CGROUPS.formatted("mount -o bind,ro $group $group"),
                    CGROUPS.formatted("umount -l $group")),
            new Step("fork", "Cannot run program",
                    "echo '#!/missing' >broken; chmod +x broken; mount --bind broken " + GATE, "umount -l " + GATE),
            new Step("supervisor", "its supervisor failed", "mount --bind /bin/false " + GATE, "umount -l " + GATE));

    private final Path folder;

    FailedStartsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void eachFailedStepShowsItsCauseRecoversAndStartsTheProgramOnce() throws Exception {
        assumeTrue(ProcessResult.of("unshare", "--mount", "true").exitCode() == 0, "needs root");
        String data = Files.createDirectory(folder.resolve("data")).toString();
        Path config = Files.writeString(folder.resolve("up.yaml"), "storageType: memory\nworkloads: {}\n");
        List<String> ownDisk = List.of("unshare", "--mount", "sh", "-c",
                "mount -t tmpfs -o size=32m,mode=700 disk \"$0\" && exec \"$@\"", data);
        try (PostgresServer postgres = PostgresServer.start();
                ChildUp up = ChildUp.start(ownDisk, folder.resolve("up.log"), Map.of("LC_ALL", "C.UTF-8"),
                        List.of("--add-opens=java.base/java.lang=ALL-UNNAMED"),
                        "--config", config.toString(), "--data-dir", data, "--store",
                        "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres").awaitAnnounced();
                KubernetesClient client = new KubernetesClientBuilder()
                        .withConfig(Config.fromKubeconfig(shell(up, "cat kubeconfig"))).build()) {
            // As after an update of Java.
            String _ = shell(up, "mount --bind /bin/false '" + System.getProperty("java.home") + "/lib/jspawnhelper'");
            for (Step step : STEPS) {
                failOnce(step, up, client);
            }
        }
    }

    private void failOnce(Step step, ChildUp up, KubernetesClient client) throws Exception {
        List<String> names = PROGRAMS.stream().map(program -> step.name() + "-" + program).toList();
        String _ = shell(up, step.breakIt());
        names.forEach(name -> start(name, client));
        for (String name : names) {
            await().untilAsserted(() -> assertThat(up.page("api/workloads/" + name))
                    .contains(step.cause(), "cannot start it", "\"healthy\":false"));
            assertThat(folder.resolve(name)).doesNotExist();
        }
        await().until(() -> !up.json("api/servers").findPath("startProblem").asText().isEmpty());

        String _ = shell(up, step.repair());
        for (String name : names) {
            await().atMost(ChildUp.TIMEOUT).untilAsserted(() -> {
                assertThat(client.pods().withLabel("app", name).list().getItems())
                        .extracting(pod -> pod.getStatus().getPhase()).containsExactly("Succeeded");
                assertThat(up.page("api/workloads/" + name)).contains("\"healthy\":true");
            });
            assertThat(folder.resolve(name)).hasContent("started");
        }
    }

    private void start(String name, KubernetesClient client) {
        boolean isRun = name.endsWith("run");
        client.resource("""
                apiVersion: highlander.plexobject.io/v1
                kind: %s
                metadata: {name: %s, namespace: default}
                spec: {%s, failover: %s, resources: {memoryLimit: 64Mi}, command: [sh, -c, 'echo started >>"$0"', '%s']}
                """.formatted(isRun ? "WorkloadCronJob" : "WorkloadProcess", name,
                isRun ? "schedule: '@yearly', backoffLimit: 0" : "maxRestarts: 0", name.contains("leased"),
                folder.resolve(name))).create();
        if (isRun) {
            CronJob job = await().until(client.batch().v1().cronjobs().withName(name)::get, Objects::nonNull);
            client.resource(Run.manual(job)).create();
        }
    }

    private String shell(ChildUp up, String commands) throws Exception {
        return ProcessResult.of("nsenter", "--mount", "--target", Long.toString(up.pid()), "sh", "-ec",
                "cd \"$0\"; " + commands, folder.resolve("data").toString()).successfulOutput();
    }
}
