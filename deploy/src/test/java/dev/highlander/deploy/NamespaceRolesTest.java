package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.Main;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What the roles view and edit in one namespace allow under the chart, with no right where the controllers run. No pod runs here. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamespaceRolesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final TestCluster cluster = TestCluster.start();
    private final SystemTime time = new SystemTime("test-time");
    private final KubernetesClient admin = cluster.client();
    private final WorkloadController leader;

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    private record Result(int code, String output) {}

    NamespaceRolesTest() {
        HelmRelease _ = HelmRelease.installWithCrds(cluster, "k8-highlander", "system",
                Map.of("allNamespaces", "true", "fencing.enabled", "false"));
        for (String role : List.of("view", "edit")) {
            admin.resourceList("""
                    apiVersion: v1
                    kind: ServiceAccount
                    metadata: {name: %1$s}
                    ---
                    apiVersion: rbac.authorization.k8s.io/v1
                    kind: RoleBinding
                    metadata: {name: %1$s}
                    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %1$s}
                    subjects: [{kind: ServiceAccount, name: %1$s, namespace: default}]
                    """.formatted(role)).inNamespace("default").create();
        }
        leader = WorkloadController.start(admin,
                WorkloadSettings.of(new RenderIdentity("a", "test", "blue"), "system", true), List.of(),
                ControllerEnvironment.of(InstantSource.system(), time), new WorkloadListener() {});
        leader.lead(new InstalledRightsTest.OnlyLeader());
    }

    @AfterAll
    void close() {
        leader.close();
        time.close();
        cluster.close();
    }

    @Test
    void anEditorRunsStopsAndSuspendsAJobThatAViewerOnlyReads() throws IOException {
        create("CronJob", "report", "schedule: '0 0 29 2 *'");
        assertThat(succeeds("view", "workloads")).containsPattern("default +report +cronjob +Scheduled");
        assertThat(command("view", "run report").output).contains("cannot create resource");
        assertThat(command("view", "suspend report").output).contains("cannot patch resource");

        assertThat(succeeds("edit", "run report")).contains("runs now");
        assertThat(command("edit", "run report").output).contains("still runs");
        String run = succeeds("view", "runs default/report -o name").strip();
        assertThat(succeeds("view", "runs --since 7d")).contains("default/report", run);
        assertThat(succeeds("view", "describe report")).contains(run, "0 0 29 2 *");
        assertThat(succeeds("edit", "stop report")).contains("is stopping run " + run);
        assertThat(succeeds("edit", "suspend report")).contains("is suspended");
        assertThat(succeeds("edit", "resume report")).contains("is resumed");
        assertThat(command("edit", "logs repor").output).contains("did you mean report?");
    }

    @Test
    void aRestartRespectsAPauseThatIsStoredInAnotherNamespace() throws IOException {
        create("Process", "worker", "guard: {}");
        assertThat(succeeds("edit", "restart worker")).contains("is restarting");
        leader.orders().pause(new WorkloadKey(WorkloadKind.PROCESS, "default", "worker"), "");
        await().atMost(TIMEOUT).until(() -> succeeds("view", "workloads worker").contains("Paused"));
        assertThat(command("edit", "restart worker").output).contains("is paused");
    }

    @Test
    void anEditorWritesNoRecordOrStatusAndReadsNoOtherNamespace() throws IOException {
        for (String object : List.of("workloadrecords/any", "workloadcronjobs/any/status")) {
            assertThatThrownBy(
                    () -> editor().raw("/apis/highlander.plexobject.io/v1/namespaces/default/" + object, "PUT", "{}"))
                    .hasMessageContaining("forbidden");
        }
        for (String line : List.of("workloads -n system", "logs system/report", "run report -n system")) {
            Result result = command("edit", line);
            assertThat(result.code).isEqualTo(2);
            assertThat(result.output).contains("cannot read the workloads of namespace system");
        }
        assertThat(command("edit", "workloads -A").output).contains("choose it with -n");
    }

    @Test
    void aMistypedTenantAffectsNoOtherJobAndEventsAskForTheConsole() throws IOException {
        create("CronJob", "tidy", "schedule: '0 0 29 2 *'");
        editor().resource("""
                apiVersion: highlander.plexobject.io/v1
                kind: WorkloadProcess
                metadata: {name: lost, namespace: default, labels: {highlander.plexobject.io/tenant: bleu}}
                spec: {image: busybox}
                """).create();

        assertThat(succeeds("view", "workloads")).contains("tidy");
        assertThat(succeeds("edit", "suspend tidy")).contains("is suspended");
        assertThat(command("edit", "events").output).contains("needs the console");
        assertThat(command("edit", "run tidy --for 2024-02-29T00:00:00Z").output).contains("needs the console");
    }

    private KubernetesClient editor() {
        return cluster.client("system:serviceaccount:default:edit", "system:authenticated");
    }

    private void create(String kind, String name, String fields) {
        GenericKubernetesResource workload = HelmRelease.objects("""
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: %s, namespace: default}
                spec: {image: busybox, command: [date], %s}
                """.formatted(kind, name, fields)).getFirst();
        editor().resource(workload).create();
        await().atMost(TIMEOUT).until(() -> admin.resource(workload).require().get("status",
                kind.equals("CronJob") ? "nextScheduleTime" : "podName") != null);
    }

    private String succeeds(String role, String line) throws IOException {
        Result result = command(role, line);
        assertThat(result.code).as(result.output).isZero();
        return result.output;
    }

    private Result command(String role, String line) throws IOException {
        ObjectNode config = admin.getKubernetesSerialization().unmarshal(Files.readString(cluster.kubeconfig()),
                ObjectNode.class);
        config.withObject("/users/0/user").removeAll().put("token",
                admin.serviceAccounts().inNamespace("default").withName(role).tokenRequest().getStatus().getToken());
        Path file = Files.writeString(folder.resolve(role), config.toString());
        StringWriter output = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
                .execute(Stream.concat(Stream.of(line.split(" ", -1)), Stream.of("--kubeconfig", file.toString()))
                        .toArray(String[]::new));
        return new Result(code, output.toString());
    }
}
