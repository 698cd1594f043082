package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.server.up.RunningWorld.Printed;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --wait} with real programs: through the console for a config file, and through the API server for a custom resource. */
@Tag("long")
@Timeout(300)
class WaitTest {
    private static final String WORKER = "trap 'sleep 1; echo stop >> $0.log; exit' TERM; echo start >> $0.log; while :; do sleep 1 & wait; done";

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"processes|restartPolicy: Never",
        "services|image: host, ports: [{name: http, containerPort: 7321, servicePort: 80}]",
        "WorkloadProcess|image: host, restartPolicy: Always"})
    void eachOrderWaitsForItsEffectAndABrokenReleaseFails(String kind, String fields) throws Exception {
        Path program = Files.writeString(folder.resolve("worker"), WORKER);
        Path log = folder.resolve("worker.log");
        String spec = fields + ", command: [sh, " + program + "]";
        boolean isResource = kind.startsWith("Workload");
        try (RunningWorld world = RunningWorld.start(folder,
                isResource ? "workloads: {}" : "workloads: {" + kind + ": [{name: worker, " + spec + "}]}")) {
            if (isResource) {
                world.kubectl().resource("apiVersion: highlander.plexobject.io/v1\nkind: " + kind
                        + "\nmetadata: {name: worker, namespace: default}\nspec: {" + spec + "}").create();
            }
            Path kubeconfig = kubeconfigOfOneNamespace(world.kubectl());
            Function<String, Printed> order = name -> isResource
                    ? RunningWorld.command(name, "worker", "--wait", "--kubeconfig", kubeconfig.toString())
                    : world.cli(name, "worker", "--wait");
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(log));
            assertThat(order.apply("restart")).returns(0, Printed::code);
            assertThat(Files.readAllLines(log)).containsExactly("start", "stop", "start");
            assertThat(order.apply("suspend")).returns(0, Printed::code);
            assertThat(Files.readAllLines(log)).endsWith("stop");

            Files.writeString(program, "sleep 1; echo no such table; exit 3");
            assertThat(order.apply("resume")).returns(1, Printed::code).extracting(Printed::err).asString()
                    .contains("code 3", "no such table");
            Files.writeString(program, WORKER);
            assertThat(order.apply("restart")).returns(0, Printed::code);
        }
    }

    @Test
    void waitsForNewCompletionAndForActiveRun() throws Exception {
        Path log = folder.resolve("log");
        try (RunningWorld world = RunningWorld.start(folder, """
                workloads:
                  processes: [{name: once, command: [sh, -c, 'sleep 2; echo done >> %s']}]
                  cronJobs: [{name: job, schedule: '@yearly', command: [sleep, '900']}]
                """.formatted(log))) {
            assertThat(world.cli("resume", "once", "job", "--wait").out()).contains("once has completed",
                    "job is scheduled");
            assertThat(world.cli("restart", "once", "--wait").code()).isZero();
            assertThat(Files.readAllLines(log)).hasSize(2);

            assertThat(world.cli("run", "job").code()).isZero();
            assertThat(world.cli("suspend", "job", "--wait", "--timeout", "3s").code()).isOne();
            assertThat(world.cli("stop", "job").code()).isZero();
            assertThat(world.cli("suspend", "job", "--wait").code()).isZero();
        }
    }

    @Test
    void aRunThatCannotStartYetSaysWhyOnce() throws Exception {
        try (RunningWorld world = RunningWorld.start(folder, """
                workloads:
                  cronJobs:
                    - {name: migrate, schedule: '@manual', concurrencyGroup: database, command: [sleep, '15']}
                    - {name: backup, schedule: '@manual', concurrencyGroup: database, command: ['true']}
                """)) {
            assertThat(world.cli("resume", "migrate", "backup", "--wait").code()).isZero();
            assertThat(world.cli("run", "migrate").code()).isZero();
            await().until(() -> world.cli("runs", "migrate").out().contains("Running"));

            Printed run = world.cli("run", "backup", "--wait");

            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run.err()).containsOnlyOnce("Waiting: it waits for its turn in the group database");
        }
    }

    @Test
    void aKillAfterTheGracePeriodIsReportedUntilAStopNeedsNone() throws Exception {
        Path program = Files.writeString(folder.resolve("worker"), "trap '' TERM; : > $0.log; sleep 900; exit");
        try (RunningWorld world = RunningWorld.start(folder, "workloads: {processes: [{name: worker, command: [sh, "
                + program + "], terminationGracePeriod: 2s}]}")) {
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(folder.resolve("worker.log")));
            Files.writeString(program, "exec sleep 900");

            assertThat(world.cli("restart", "worker", "--wait")).returns(0, Printed::code).extracting(Printed::err)
                    .asString().contains("worker: its last program", "was killed");
            assertThat(world.cli("describe", "worker").out()).contains("its last program");
            await().until(() -> world.cli("workloads").out().contains("was killed"));
            assertThat(world.cli("workloads").out()).as("one server").doesNotContain("NODE LOSS");

            assertThat(world.cli("suspend", "worker", "--wait").err()).doesNotContain("killed");
            await().until(() -> !world.cli("workloads").out().contains("killed"));
        }
    }

    /** Its account cannot look for a console. */
    private Path kubeconfigOfOneNamespace(KubernetesClient admin) throws IOException {
        admin.resource(new ServiceAccountBuilder().withNewMetadata().withName("team").withNamespace("default")
                .endMetadata().build()).create();
        admin.resource(
                new RoleBindingBuilder().withNewMetadata().withName("team").withNamespace("default").endMetadata()
                        .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", "cluster-admin")
                        .addNewSubject("", "ServiceAccount", "team", "default").build())
                .create();
        return Files.writeString(folder.resolve("kubeconfig"), """
                clusters: [{name: up, cluster: {server: "%s", certificate-authority-data: "%s"}}]
                users: [{name: team, user: {token: "%s"}}]
                contexts: [{name: team, context: {cluster: up, user: team, namespace: default}}]
                current-context: team
                """.formatted(admin.getMasterUrl(), admin.getConfiguration().getCaCertData(),
                admin.serviceAccounts().inNamespace("default").withName("team").tokenRequest().getStatus().getToken()));
    }
}
