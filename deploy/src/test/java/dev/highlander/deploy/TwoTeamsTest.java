package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.connect.ControllerPods;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.RunningController;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.custom.WorkloadCronJob;
import dev.highlander.resources.custom.WorkloadProcess;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import dev.highlander.workloads.report.notify.Sender;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The teams red and blue share a release, whose controller has the chart's account and may write only in their namespaces. No pod runs here. */
@Tag("integration")
class TwoTeamsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String RELEASE = "k8-highlander";
    private static final Map<String, String> SHARED = Map.of("rbac.namespaces[0]", "red", "rbac.namespaces[1]", "blue");
    private static final Map<String, String> TENANTS = Map.of("tenants[0].name", "red", "tenants[1].name", "blue");
    private static final String YEARLY = "schedule: '@yearly'";

    private final InstantSource clock = InstantSource.system();
    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    @AutoClose
    private final SystemTime time = new SystemTime("test-time");
    private final KubernetesClient admin = cluster.client();
    private final KubernetesClient account = cluster.client("system:serviceaccount:system:" + RELEASE,
            "system:authenticated");
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    TwoTeamsTest() {
        for (String team : List.of("red", "blue")) {
            admin.resource(new NamespaceBuilder().withNewMetadata().withName(team).withFinalizers("example.com/hold")
                    .addToLabels("pod-security.kubernetes.io/enforce", "baseline").endMetadata().build()).create();
        }
    }

    @Test
    void oneTeamsMistakeStaysItsOwnAndAnUninstallLeavesNoJobHealthy() throws Exception {
        HelmRelease release = HelmRelease.installWithCrds(cluster, RELEASE, "system", SHARED);
        HighlanderConfig config = config("{storageType: lease, port: 0}", Map.of());
        try (OwnershipStore store = OwnershipStores.open(config, () -> account, time, clock);
                RunningController controller = RunningController.start(
                        new RunningController.Place(account, false, store, Optional::empty),
                        config, time, clock, _ -> {}, _ -> {})) {
            admin.resource(workload("Process", "red", "template: {spec: {hostNetwork: true}}")).create();
            admin.resource(workload("CronJob", "blue", YEARLY)).create();
            awaitStatus(WorkloadProcess.class, "red", status -> status.lastError().contains("PodSecurity"));
            awaitStatus(WorkloadCronJob.class, "blue", WorkloadStatus::healthy);

            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(controller.trouble()).isEmpty());
            try (InputStream metrics = URI.create(controller.consoleUrl() + "metrics").toURL().openStream()) {
                assertThat(metrics).asString(StandardCharsets.UTF_8)
                        .contains("error_type=\"refused\",name=\"backup\",namespace=\"red\"");
            }
            release.uninstall();
            await().atMost(TIMEOUT).untilAsserted(() -> assertThatThrownBy(
                    () -> new KubernetesFence(account, "default", "default").current())
                    .hasMessageContaining("forbidden"));
        }
        awaitStatus(WorkloadCronJob.class, "blue", status -> !status.healthy());
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"system, system", "kube-public, default"})
    void notificationsWaitInTheControllersNamespaceIfTheyMayWriteThere(String own, String expected) throws Exception {
        HelmRelease _ = HelmRelease.installWithCrds(cluster, RELEASE, "system", SHARED);
        HighlanderConfig config = config("notifications: {receivers: [{name: ops, format: json, urlEnv: URL}]}",
                Map.of());
        try (WorkloadController leader = WorkloadController.start(account, settings(), List.of(),
                ControllerEnvironment.of(clock, time).withPodNamespace(own),
                new WorkloadListener() {});
                Sender sender = new Sender(config, "", () -> "", Map.of(), HttpClient.Builder.NO_PROXY, TIMEOUT)) {
            leader.lead(new InstalledRightsTest.OnlyLeader());
            await().atMost(TIMEOUT).until(leader.queries()::synced);
            assertThat(leader.tasks().sendNotifications(sender, Map.of()).unsaved()).isFalse();
        }
        assertThat(admin.resources(WorkloadRecord.class).inAnyNamespace().list().getItems())
                .extracting("metadata.namespace").containsExactly(expected);
    }

    @Test
    void aWriteIsRejectedOnlyForAnErrorThatItIntroduces() throws IOException {
        HelmRelease _ = HelmRelease.install(cluster, RELEASE, "system", SHARED);
        String typo = "schedule: '2 30 * * *'";
        String zone = ", timeZone: Europe/Munich";
        String mount = ", template: {spec: {containers: [{name: main, volumeMounts: [{name: data, mountPath: /data}]}]}}";

        assertThat(review("red", null, YEARLY)).isEqualTo("allowed");
        assertThat(review("red", null, typo)).startsWith("rejected").contains("spec.schedule");
        assertThat(review("red", YEARLY, YEARLY + mount)).startsWith("rejected").contains("volumeMounts");
        assertThat(review("red", YEARLY, YEARLY + ", resources: {memoryLimit: 512MB}")).startsWith("rejected")
                .contains("512MB");
        assertThat(review("red", typo, typo + zone)).startsWith("rejected").contains("Europe/Munich")
                .doesNotContain("spec.schedule");
        assertThat(review("red", typo, typo + ", suspend: true")).isEqualTo("allowed");
        assertThat(review("red", typo + zone, YEARLY + zone)).startsWith("allowed").contains("Europe/Munich");
        assertThat(review("red", typo + mount, YEARLY + mount)).startsWith("allowed").contains("volumeMounts");
        assertThat(review("red", null, YEARLY + ", later: field")).startsWith("allowed").contains("unknown field");
        assertThat(review("red", null, YEARLY + ", template: {spec: {hostNetwork: true}}")).startsWith("allowed")
                .contains("PodSecurity");
        String ignored = YEARLY + ", backoffLimit: 0, retryDelay: 1m";
        assertThat(review("red", YEARLY, ignored)).startsWith("rejected").contains("spec.retryDelay");
        assertThat(review("red", ignored, ignored + ", timeZone: UTC")).startsWith("allowed")
                .contains("spec.retryDelay");
        assertThat(review("kube-public", null, YEARLY)).startsWith("allowed").contains("forbidden");
    }

    @Test
    void aTenantsTokenOpensOnlyItsOwnConsole() throws Exception {
        HelmRelease release = HelmRelease.install(cluster, RELEASE, "system", TENANTS);
        List<String> tokens = Stream.of("", "-red", "-blue")
                .map(tenant -> "Bearer " + token(RELEASE + tenant + "-console", "operate")).toList();
        Access before = accessOf("red");
        release.upgrade(Map.of("console.commonTokens", "false"));
        Access after = accessOf("red");

        assertThat(tokens).map(token -> before.role(token, "", Optional.empty()).isPresent()).containsExactly(true,
                true, false);
        assertThat(tokens).map(token -> after.role(token, "", Optional.empty()).isPresent()).containsExactly(false,
                true, false);
    }

    @Test
    void aTenantHasItsOwnUsersOrElseThoseOfTheRelease() throws Exception {
        HelmRelease release = HelmRelease.install(cluster, RELEASE, "system", TENANTS);
        for (String name : List.of("common-users", "red-users")) {
            byte[] line = ("ci run token-of-the-" + name + " shop/*").getBytes(StandardCharsets.UTF_8);
            admin.resource(new SecretBuilder().withNewMetadata().withNamespace("system").withName(name).endMetadata()
                    .addToData("users", Base64.getEncoder().encodeToString(line)).build()).create();
        }
        release.upgrade(Map.of("console.usersSecret", "common-users", "tenants[0].name", "red",
                "tenants[0].usersSecret", "red-users", "tenants[1].name", "blue"));
        Access red = accessOf("red");
        Access blue = accessOf("blue");

        assertThat(red.role("Bearer token-of-the-red-users", "", Optional.empty())).contains(Role.RUN);
        assertThat(red.role("Bearer token-of-the-common-users", "", Optional.empty())).isEmpty();
        assertThat(blue.role("Bearer token-of-the-red-users", "", Optional.empty())).isEmpty();
        assertThat(blue.role("Bearer token-of-the-common-users", "", Optional.empty())).contains(Role.RUN);
    }

    @Test
    void aTeamThatLeavesDoesNotFailAnUpgradeAndKeepsNoBinding() {
        HelmRelease release = HelmRelease.install(cluster, RELEASE, "system", TENANTS);
        release.upgrade(Map.of("rbac.namespaces[0]", "kube-public"));
        admin.namespaces().withName("red").delete();
        admin.rbac().roleBindings().inNamespace("red").delete();
        release.upgrade(Map.of("rbac.namespaces[0]", "blue"));

        assertThat(admin.apps().deployments().inNamespace("system").list().getItems()).extracting("spec.replicas")
                .containsExactly(3, 0);
        assertThatThrownBy(() -> account.raw(
                "/apis/highlander.plexobject.io/v1/namespaces/kube-public/workloadcronjobs/any/status", "PATCH", "{}"))
                .hasMessageContaining("forbidden");
    }

    /** The verdict of the webhook, followed by its error or its warnings. */
    private String review(String namespace, @Nullable String before, String after) throws IOException {
        JsonMapper json = new JsonMapper();
        ObjectNode review = json.createObjectNode();
        review.putObject("request").put("namespace", namespace).putPOJO("object", workload("CronJob", namespace, after))
                .putPOJO("oldObject", before == null ? null : workload("CronJob", namespace, before));
        LabelWebhooks webhooks = new LabelWebhooks(account, settings(), (_, _) -> {
            throw new IOException("no registry");
        });
        JsonNode response = json.readTree(webhooks.respond(json.writeValueAsBytes(review))).path("response");
        return response.path("allowed").asBoolean()
                ? "allowed" + response.path("warnings")
                : "rejected" + response.path("status");
    }

    /** Mounts the Secrets of a tenant's controller as a kubelet would, and reads its settings. */
    private Access accessOf(String tenant) throws Exception {
        Path root = Files.createTempDirectory(folder, "root");
        Pod pod = new Pod();
        pod.setSpec(admin.apps().deployments().inNamespace("system").withName(RELEASE + "-" + tenant).require()
                .getSpec().getTemplate().getSpec());
        for (VolumeMount mount : ControllerPods.container(pod).getVolumeMounts()) {
            Path directory = Files.createDirectories(Path.of(root + mount.getMountPath()));
            for (String key : mount.getName().equals("console-users") ? List.of("users") : List.of("read", "operate")) {
                Optional<ControllerPods.SecretKey> source = ControllerPods.source(pod,
                        mount.getMountPath() + "/" + key);
                if (source.isPresent()) {
                    Files.writeString(directory.resolve(key), token(source.get().secret(), key));
                }
            }
        }
        Map<String, String> environment = ControllerPods.container(pod).getEnv().stream()
                .filter(variable -> variable.getName().contains("TOKEN") || variable.getName().contains("USERS"))
                .collect(Collectors.toMap(EnvVar::getName, variable -> root + variable.getValue()));
        return ConsoleEntrance.settings(config("storageType: lease", environment), _ -> {}, clock).access();
    }

    private String token(String secret, String role) {
        String encoded = admin.secrets().inNamespace("system").withName(secret).require().getData().get(role);
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    private void awaitStatus(Class<? extends WorkloadResource> type, String namespace,
            Predicate<WorkloadStatus> condition) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(
                admin.resources(type).inNamespace(namespace).withName("backup").require().getStatus()).isNotNull()
                .matches(condition));
    }

    private static GenericKubernetesResource workload(String kind, String namespace, String fields) {
        return HelmRelease.objects("""
                apiVersion: highlander.plexobject.io/v1
                kind: Workload%s
                metadata: {name: backup, namespace: %s, labels: {highlander.plexobject.io/tenant: default}}
                spec: {image: busybox, command: [date], %s}
                """.formatted(kind, namespace, fields)).getFirst();
    }

    private static WorkloadSettings settings() {
        return WorkloadSettings.of(new RenderIdentity("a", "test", "default"), "default", false);
    }

    private static HighlanderConfig config(String text, Map<String, String> environment) throws InvalidConfigException {
        return ConfigReader
                .read("config.yaml", text, new ConfigSources(Optional.empty(), environment, Map.of(), "host")).config();
    }
}
