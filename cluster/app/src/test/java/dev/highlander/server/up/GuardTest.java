package dev.highlander.server.up;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.Main;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real agents and gates around real processes: in pods of {@code up}, and by {@code highlander lock}. */
@Timeout(600)
@Tag("integration")
class GuardTest {
    @TempDir
    Path folder;

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void aServiceFollowsTheHolderThroughASwitchoverAndAnUpdate() throws Exception {
        String service = "workloads: {services: [{name: s, image: none, guard: {leaseDuration: 60s, standbys: 1}, ports: [{name: web, containerPort: 80}],"
                + " env: {VERSION: %s}, script: {commands: ['echo $VERSION $HIGHLANDER_EPOCH >>" + folder
                + "/starts', 'sleep 1000']}}]}";
        try (RunningWorld world = RunningWorld.start(folder, service.formatted("old"))) {
            long epoch = firstEpoch(world, "s");
            String first = holder(world, epoch);
            assertThat(Main.commandLine().execute("switchover", "s", "--port",
                    Integer.toString(world.console().getPort()))).isZero();
            long next = awaitLong().until(() -> world.workload("s").at("/details/epoch").asLong(),
                    seen -> seen > epoch);
            assertThat(holder(world, next)).isNotEqualTo(first);
            assertThat(world.workload("s").at("/details/lastFailoverCause").asText()).isEqualTo("switchover");
            awaitLong().untilAsserted(() -> {
                JsonNode timeline = world.workload("default/s/detail").path("timeline");
                assertThat(timeline.path("verdict").asText()).isEqualTo("no-overlap");
                assertThat(timeline.findValuesAsText("type")).containsExactly("held", "gap", "held");
                assertThat(timeline.findValuesAsText("epoch")).containsExactly(Long.toString(next), "null",
                        Long.toString(epoch));
                assertThat(timeline.at("/entries/2/pod").asText()).isEqualTo(first);
                assertThat(timeline.at("/entries/2/reason").asText()).isEqualTo("switchover");
            });

            Files.writeString(folder.resolve("config.yaml"), service.formatted("new"));
            awaitLong().until(() -> starts().getLast().startsWith("new"));
            assertThat(starts()).startsWith("old " + epoch, "old " + next);

            Files.writeString(folder.resolve("config.yaml"), "workloads: {}");
            awaitLong().until(() -> world.kubectl().secrets().inNamespace("default").list().getItems().isEmpty());
            assertThat(world.kubectl().leases().inNamespace("default").withName("guard.service.s").get())
                    .as("the last epoch is kept").isNotNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"p-pod", "p-pod-2"})
    void aStandbyDoesNotRepeatWhatTheHolderHasCompleted(String holder) throws Exception {
        try (RunningWorld world = RunningWorld.start(folder,
                ("workloads: {processes: [{name: p, image: none, guard: {leaseDuration: 60s, standbys: 1},"
                        + " script: {commands: ['echo $HIGHLANDER_EPOCH >>%1$s/starts', 'until [ -e %1$s/finish ]; do sleep 0.1; done']}}]}")
                        .formatted(folder))) {
            awaitLong().until(() -> world.workload("p").path("healthy").asBoolean()
                    && world.workload("p").at("/details/standbys").asInt() == 1);
            long epoch = firstEpoch(world, "p");
            boolean first = world.workload("p").at("/details/holder").asText().equals(holder);
            if (!first) {
                assertThat(Main.commandLine().execute("switchover", "p", "--port",
                        Integer.toString(world.console().getPort()))).isZero();
                awaitLong().until(() -> starts().size() == 2
                        && world.workload("p").at("/details/standbys").asInt() == 1);
            }
            awaitLong().untilAsserted(() -> {
                StringWriter said = new StringWriter();
                Main.commandLine().setErr(new PrintWriter(said)).execute("logs", "p", "--port",
                        Integer.toString(world.console().getPort()));
                assertThat(said.toString()).contains("log of pod " + holder + ", the holder; choose another of the 2");
            });
            Files.createFile(folder.resolve("finish"));
            awaitLong().until(() -> world.workload("p").path("phase").asText().equals("Completed")
                    && world.kubectl().pods().inNamespace("default").list().getItems().stream()
                            .allMatch(pod -> pod.getStatus().getPhase().equals("Succeeded")));
            assertThat(starts()).map(Long::valueOf).hasSize(first ? 1 : 2).startsWith(epoch).isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void everyContainerRunsUnderThePodsLeaseAndACrashRestartsOnlyItself() throws Exception {
        String container = "{name: %1$s, image: none, command: [sh, -c, 'echo %1$s $HIGHLANDER_EPOCH >>" + folder
                + "/starts; %2$s'], %3$s}";
        String untilCrash = "until rm " + folder + "/crash 2>/dev/null; do sleep 0.1; done; exit 1";
        try (RunningWorld world = RunningWorld.start(folder,
                "workloads: {services: [{name: s, guard: {leaseDuration: 60s}, template: {spec: {initContainers: [%s, %s], containers: [%s, %s]}}}]}"
                        .formatted(container.formatted("init", "true", ""),
                                container.formatted("proxy", "exec sleep 1000", "restartPolicy: Always"),
                                container.formatted("main", untilCrash, ""),
                                container.formatted("cron", "exec sleep 1000", "")))) {
            long epoch = firstEpoch(world, "s");
            awaitLong().until(() -> starts().size() == 4);
            assertThat(starts()).startsWith("init " + epoch).allMatch(start -> start.endsWith(" " + epoch));

            Files.createFile(folder.resolve("crash"));
            awaitLong().until(() -> starts().size() == 5 && world.workload("s").path("healthy").asBoolean());
            assertThat(starts()).hasSize(5).last().asString().startsWith("main ");
        }
    }

    @Test
    void lockPassesOnSignalsAndCodesAndAKilledHolderIsFollowedWithoutOverlap() throws Exception {
        Sleeper sleeper = new Sleeper();
        List<Process> started = new ArrayList<>();
        try (RunningWorld world = RunningWorld.start(folder, "workloads: {}")) {
            RemoteLeaseObject lease = new RemoteLeaseObject(new ClientApi(world.kubectl(), Duration.ofMinutes(1)),
                    "default",
                    "guard.lock.job");
            assertThat(lease.write(LeaseRecord.fresh())).isPresent();
            Process first = lock(world, started, "--", "sh", "-c",
                    "echo \"$0 $HIGHLANDER_EPOCH\" >>starts; trap '' TERM; sleep " + sleeper.seconds() + "; true",
                    "@starts");
            awaitLong().failFast(() -> !first.isAlive()).until(() -> sleeper.processes().size() == 1);
            assertThat(lock(world, started, "--no-wait", "--", "true").waitFor()).isEqualTo(75);

            Process second = lock(world, started, "--hold-at-least", "1h", "--", "sh", "-c",
                    "trap 'exit 7' TERM; echo second $HIGHLANDER_EPOCH >>starts; while :; do sleep 0.1; done");
            first.destroyForcibly();
            awaitLong().until(() -> starts().size() == 2);
            assertThat(sleeper.processes()).isEmpty();
            LeaseRecord held = lease.read().orElseThrow();
            assertThat(held.epoch()).isGreaterThan(held.previousEpoch());
            assertThat(starts()).containsExactly("@starts " + held.previousEpoch(), "second " + held.epoch());

            second.toHandle().destroy();
            assertThat(second.waitFor()).isEqualTo(7);
            assertThat(lock(world, started, "--timeout", "1s", "--", "true").waitFor()).isEqualTo(75);
        } finally {
            started.forEach(Process::destroyForcibly);
        }
    }

    private Process lock(RunningWorld world, List<Process> started, String... more) throws IOException {
        started.add(ChildProcesses.start(new ProcessBuilder(Stream.concat(
                Stream.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
                        Main.class.getName(), "lock", "job", "--storage-type", "lease",
                        "--kubeconfig", world.kubeconfig().toString()),
                Stream.of(more)).toList())
                .directory(Files.createDirectories(folder.resolve("work")).toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("lock.log").toFile()))));
        return started.getLast();
    }

    /** The epoch of the first holder, which follows from the time of day. */
    private static long firstEpoch(RunningWorld world, String workload) {
        return awaitLong().until(() -> world.workload(workload), status -> !holder(status).isEmpty())
                .at("/details/epoch").asLong();
    }

    /** Waits until the service is healthy with a standby at that epoch, and its only endpoint is the holder. */
    private static String holder(RunningWorld world, long epoch) {
        return awaitLong().until(() -> world.workload("s"),
                status -> status.path("healthy").asBoolean() && status.at("/details/epoch").asLong() == epoch
                        && status.at("/details/standbys").asInt() == 1
                        && endpoints(world).equals(List.of(holder(status))))
                .at("/details/holder").asText();
    }

    private static String holder(JsonNode status) {
        return status.at("/details/holder").asText();
    }

    private static List<String> endpoints(RunningWorld world) {
        return world.kubectl().discovery().v1().endpointSlices().inNamespace("default")
                .withLabel("kubernetes.io/service-name", "s").list().getItems().stream()
                .flatMap(slice -> Stream.ofNullable(slice.getEndpoints())).flatMap(List::stream)
                .map(Endpoint::getTargetRef).map(target -> target.getName()).toList();
    }

    private List<String> starts() throws IOException {
        Path file = Files.exists(folder.resolve("work")) ? folder.resolve("work/starts") : folder.resolve("starts");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }
}
