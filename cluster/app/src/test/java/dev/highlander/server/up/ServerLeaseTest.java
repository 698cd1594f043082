package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.internal.NativeGate;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.server.PostgresServer;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults of the process that renews a server's lease. The workers' own log shows every start, by its PID, and every overlap. */
@Tag("integration")
@Timeout(600)
class ServerLeaseTest {
    private static final String WORKER = "exec 9>>$0.lock; flock -n 9 || echo OVERLAP >>log; "
            + "cut -d\" \" -f4 /proc/self/stat >>log; exec sleep 2000";

    private final Path folder;
    private final PostgresServer postgres;
    private final int apiPort = Ports.next();
    private final Deque<ChildUp> ups = new ArrayDeque<>();

    ServerLeaseTest(@TempDir Path folder) throws Exception {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
        assumeTrue(Files.isWritable(Path.of("/run")), "needs root");
        this.folder = folder;
        this.postgres = PostgresServer.start();
    }

    @AfterEach
    void stop() throws Exception {
        ups.forEach(ChildUp::close);
        postgres.close();
    }

    @Test
    void aCrashOfUpRestartsNoProgram() throws Exception {
        // The lease outlasts a restart on a slow machine, because one server has no witnesses.
        List<ProcessHandle> programs = startTwoWorkers("50s");

        ups.getLast().kill();
        startUp();
        try (KubernetesClient client = ups.getLast().client()) {
            Lease before = serverLease(client);
            await().atMost(ChildUp.TIMEOUT).until(() -> !serverLease(client).getSpec().equals(before.getSpec()));
        }

        assertThat(programs).allMatch(ProcessHandle::isAlive);
        assertThat(starts()).hasSize(2);
        ups.getLast().terminate();
        await().until(() -> programs.stream().noneMatch(ProcessHandle::isAlive));
    }

    @Test
    void theProgramsOfAFrozenUpStopWithoutItAndStartAgainAfterItsThaw() throws Exception {
        List<ProcessHandle> programs = startTwoWorkers("10s");

        signalUp("STOP");
        try {
            await().atMost(Duration.ofSeconds(30)).until(() -> programs.stream().noneMatch(ProcessHandle::isAlive));
        } finally {
            signalUp("CONT");
        }

        await().atMost(ChildUp.TIMEOUT).until(() -> starts().size() >= 4);
        assertThat(starts()).doesNotContain("OVERLAP");
    }

    private List<ProcessHandle> startTwoWorkers(String lease) throws Exception {
        StringBuilder config = new StringBuilder("storageType: memory\nworkloads:\n  processes:\n");
        for (String name : List.of("one", "two")) {
            config.append(
                    "  - {name: " + name + ", failover: true, guard: {leaseDuration: " + lease + "}, workingDir: '"
                            + folder + "', command: [sh, -c, '" + WORKER + "', " + name + "]}\n");
        }
        Files.writeString(folder.resolve("up.yaml"), config);
        Files.createFile(folder.resolve("log"));
        startUp();
        return await().atMost(ChildUp.TIMEOUT).until(this::starts, pids -> pids.size() == 2).stream()
                .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow()).toList();
    }

    private void startUp() throws IOException {
        ups.add(ChildUp.start(folder.resolve("up-" + ups.size()), Map.of(), List.of(), "--config",
                folder.resolve("up.yaml").toString(), "--data-dir", folder.resolve("data").toString(), "--api-port",
                Integer.toString(apiPort), "--store",
                "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres"));
        ups.getLast().awaitAnnounced();
    }

    private static Lease serverLease(KubernetesClient client) {
        List<Lease> leases = client.leases().inNamespace("kube-system").list().getItems().stream()
                .filter(lease -> lease.getMetadata().getName().startsWith("server.")).toList();
        assertThat(leases).as("one Lease for both workers and both processes").hasSize(1);
        return leases.getFirst();
    }

    private List<String> starts() throws IOException {
        return Files.readAllLines(folder.resolve("log"));
    }

    private void signalUp(String name) throws Exception {
        String _ = ProcessResult.of("sh", "-c", "kill -" + name + " " + ups.getLast().pid()).successfulOutput();
    }
}
