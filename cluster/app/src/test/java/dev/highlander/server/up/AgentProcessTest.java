package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.node.files.FileTree;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults of the one process that runs a server's agents. The workers' own log shows every start, stop and overlap. */
@Tag("integration")
@Timeout(1500)
class AgentProcessTest {
    private static final String WORKER = "exec 9>>$0.lock; flock -n 9 || echo OVERLAP >>log; echo $0 >>log; exec sleep 2000";
    private static final int JOBS = 20;

    private final Path folder;
    private final PostgresServer postgres;
    private final int apiPort = Ports.next();
    private final Deque<ChildUp> ups = new ArrayDeque<>();

    AgentProcessTest(@TempDir Path folder) throws Exception {
        assumeTrue(Files.isWritable(Path.of("/run")), "needs root");
        this.folder = folder;
        this.postgres = PostgresServer.start();
    }

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @AfterEach
    void stop() throws Exception {
        ups.forEach(ChildUp::close);
        postgres.close();
    }

    @Test
    void noCrashOfAgentProcessLinkOrUpRestartsAProgram() throws Exception {
        survivesCrashes(2);
    }

    @Test
    @Tag("long")
    void theSameHoldsBesideTwentyWorkers() throws Exception {
        survivesCrashes(20);
    }

    @Test
    @Tag("long")
    void aFrozenAgentProcessIsReplacedAndWithoutItsKeeperTheProgramsStopInTime() throws Exception {
        startWorkers(20, 0);
        signal("STOP", agentProcess());
        awaitAcquisitions(40);
        assertThat(starts()).hasSize(20);

        List<ProcessHandle> programs = named("sleep");
        ProcessHandle frozen = agentProcess();
        signal("STOP", keeper());
        signal("STOP", frozen);
        await().until(() -> programs.stream().noneMatch(ProcessHandle::isAlive));
        signal("CONT", frozen);
        signal("CONT", keeper());

        await().atMost(ChildUp.TIMEOUT).until(() -> starts().size() >= 40);
        assertThat(starts()).doesNotContain("OVERLAP");
    }

    @Test
    @Tag("long")
    void aThousandRunsLeaveNoThreadDescriptorOrMemory() throws Exception {
        startWorkers(20, JOBS);
        ProcessHandle process = agentProcess();
        runEachJob(2);
        Usage before = usage(process);

        runEachJob(1000 / JOBS);

        Usage after = usage(process);
        System.out.println("the agent process before and after: " + before + ", " + after);
        // The workers' pools of threads and connections vary a little.
        assertThat(after.threads()).isLessThan(before.threads() + 50);
        assertThat(after.descriptors()).isLessThan(before.descriptors() + 50);
        assertThat(after.liveBytes()).isLessThan(before.liveBytes() + (2 << 20));
        assertThat(starts()).hasSize(20);
    }

    private void survivesCrashes(int workers) throws Exception {
        startWorkers(workers, 0);
        List<ProcessHandle> programs = named("sleep");
        assertThat(named("java")).hasSize(1);

        named("agent-link").getFirst().destroyForcibly();
        awaitAcquisitions(workers + 1);
        keeper().destroyForcibly();
        awaitAcquisitions(2 * workers + 1);

        ProcessHandle keeper = keeper();
        ProcessHandle process = agentProcess();
        ups.getLast().kill();
        process.destroyForcibly();
        await().until(() -> keeper.children().anyMatch(child -> !child.equals(process)));
        startUp();
        awaitAcquisitions(3 * workers + 1);

        assertThat(programs).hasSize(workers).allMatch(ProcessHandle::isAlive);
        assertThat(starts()).hasSize(workers);
        assertThat(named("java")).as("the new up starts no second process").isEmpty();
        ups.getLast().terminate();
        await().until(() -> keeper.info().command().isEmpty());
    }

    /** The lease outlasts a restart of {@code up} on a slow machine, because one server has no witnesses. */
    private void startWorkers(int workers, int jobs) throws Exception {
        StringBuilder config = new StringBuilder("storageType: memory\nworkloads:\n  processes:\n");
        for (int i = 0; i < workers; i++) {
            config.append("  - {name: w" + i + ", failover: true, guard: {leaseDuration: 50s}, workingDir: '" + folder
                    + "', command: [sh, -c, '" + WORKER + "', w" + i + "]}\n");
        }
        config.append(jobs == 0 ? "" : "  cronJobs:\n");
        for (int i = 0; i < jobs; i++) {
            config.append("  - {name: j" + i + ", failover: true, schedule: '@yearly', command: ['true']}\n");
        }
        Files.writeString(folder.resolve("up.yaml"), config);
        startUp();
        await().atMost(ChildUp.TIMEOUT).until(() -> named("sleep").size() == workers);
        awaitAcquisitions(workers);
    }

    private void startUp() throws IOException {
        ups.add(ChildUp.start(folder.resolve("up-" + ups.size()), Map.of(), List.of(), "--config",
                folder.resolve("up.yaml").toString(), "--data-dir", folder.resolve("data").toString(), "--api-port",
                Integer.toString(apiPort), "--store",
                "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres"));
        ups.getLast().awaitAnnounced();
    }

    /** Each new agent of a pod logs that it holds the lease. */
    private void awaitAcquisitions(int count) {
        try (KubernetesClient client = ups.getLast().client()) {
            await().pollInterval(Duration.ofMillis(500)).ignoreException(KubernetesClientException.class)
                    .untilAsserted(() -> assertThat(client.pods().resources()
                            .flatMap(pod -> pod.inContainer("highlander-guard").getLog().lines()))
                            .filteredOn(line -> line.contains("acquired the lease")).hasSize(count));
        }
    }

    private void runEachJob(int times) {
        try (KubernetesClient client = ups.getLast().client()) {
            List<CronJob> jobs = await().until(() -> client.batch().v1().cronjobs().list().getItems(),
                    found -> found.size() == JOBS);
            for (int round = 0; round < times; round++) {
                for (Job run : jobs.stream().map(job -> client.resource(Run.manual(job)).create()).toList()) {
                    await().pollDelay(Duration.ZERO).until(
                            () -> new Run(client.resource(run).require()).recorded().result() == RunResult.Succeeded);
                }
            }
        }
    }

    private record Usage(int threads, int descriptors, long liveBytes) {}

    private static Usage usage(ProcessHandle process) throws Exception {
        String pid = Long.toString(process.pid());
        String[] histogram = ProcessResult.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), pid,
                "GC.class_histogram").successfulOutput().strip().split(" ", -1);
        return new Usage(FileTree.names(Path.of("/proc", pid, "task")).size(),
                FileTree.names(Path.of("/proc", pid, "fd")).size(), Long.parseLong(histogram[histogram.length - 1]));
    }

    private List<String> starts() throws IOException {
        return Files.readAllLines(folder.resolve("log"));
    }

    private ProcessHandle keeper() {
        return named("agent-keeper").getFirst();
    }

    private ProcessHandle agentProcess() {
        return keeper().children().findFirst().orElseThrow();
    }

    private List<ProcessHandle> named(String name) {
        return ProcessHandle.of(ups.getLast().pid()).orElseThrow().descendants().filter(process -> {
            try {
                return Files.readString(Path.of("/proc/" + process.pid() + "/comm")).strip().equals(name);
            } catch (IOException _) {
                return false; // it has exited
            }
        }).toList();
    }

    private static void signal(String name, ProcessHandle process) throws Exception {
        String _ = ProcessResult.of("sh", "-c", "kill -" + name + " " + process.pid()).successfulOutput();
    }
}
