package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import dev.highlander.app.cli.Version;
import dev.highlander.app.doctor.Finding;
import dev.highlander.app.doctor.PermissionCheck;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart, installed by Helm in our own API server with many values, and read by the controller. */
@Tag("integration")
class ChartTest {
    @SuppressWarnings("NullAway.Init") // filled before all tests
    private static TestCluster cluster;

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"false, true", "true, false"})
    void theClusterCanChooseTheUser(boolean arbitrary, boolean fixed) {
        String name = "user-" + arbitrary;
        HelmRelease release = HelmRelease.install(cluster, name, name,
                Map.of("arbitraryUser", String.valueOf(arbitrary)));
        String manifest = release.manifestText();
        release.uninstall();
        assertThat(manifest).contains("runAsNonRoot: true");
        assertThat(manifest.contains(": 65532")).isEqualTo(fixed);
    }

    @Test
    void passesStrictHelmLint() throws Exception {
        LintResult result = new Helm(HelmRelease.CHART).lint().strict().call();
        assertThat(result.isFailed()).as(String.join("\n", result.getMessages())).isFalse();
        assertThat(result.getMessages()).allMatch(message -> message.startsWith("[INFO]"));
        assertThat(HelmRelease.CHART.resolve("Chart.yaml")).content().contains("appVersion: " + Version.text() + "\n");
    }

    @Test
    @Tag("long")
    void controllersAndGuardsStayOnTheArchitecturesOfTheImage() throws Exception {
        NodeSelectorRequirement arm = new NodeSelectorRequirement("kubernetes.io/arch", "In", List.of("arm64"));
        HelmRelease release = HelmRelease.install(cluster, "arm", "system-arm",
                Map.of("image.architectures[0]", "arm64"));
        assertThat(requiredOfNodes(release)).containsExactly(List.of(arm));
        assertThat(template(release).getSpec().getAffinity().getPodAntiAffinity()).isNotNull();
        assertThat(loaded(release).config().guard().architectures()).containsExactly("arm64");

        String terms = "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
        release.upgrade(parsed("""
                T[0].matchExpressions[0].key=a T[0].matchExpressions[0].operator=Exists \
                T[1].matchExpressions[0].key=b T[1].matchExpressions[0].operator=Exists \
                guard.architectures[0]=amd64""".replace("T[", terms + "[")));
        assertThat(requiredOfNodes(release)).containsExactly(
                List.of(new NodeSelectorRequirement("a", "Exists", List.of()), arm),
                List.of(new NodeSelectorRequirement("b", "Exists", List.of()), arm));
        assertThat(loaded(release).config().guard().architectures()).containsExactly("amd64");
    }

    private static List<List<NodeSelectorRequirement>> requiredOfNodes(HelmRelease release) {
        return template(release).getSpec().getAffinity().getNodeAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().getNodeSelectorTerms().stream()
                .map(NodeSelectorTerm::getMatchExpressions).toList();
    }

    @Test
    void configMapsCanBeReadOnlyOnRequest() {
        String rule = "resources: [\"configmaps\"]\n    verbs: [\"get\"]";
        HelmRelease release = HelmRelease.install(cluster, "reads", "system-reads", Map.of());
        assertThat(release.manifestText()).doesNotContain(rule);

        release.upgrade(Map.of("rbac.readConfigMaps", "true"));
        assertThat(release.manifestText()).contains(rule);
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource(delimiter = '|', textBlock = """
            console.existingSecret=tokens redis.addr=redis:6379 redis.password=secret
            console.bind=127.0.0.1 storageType=raft raft.tls.existingSecret=certificates
            """)
    void withoutGeneratedSecretsItRendersTheSameTwice(String values) {
        assertThat(templateWithoutGeneratedSecrets(values)).contains("kind: ServiceAccount")
                .isEqualTo(templateWithoutGeneratedSecrets(values));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            storageType=lease                              | set console.existingSecret
            storageType=raft console.existingSecret=tokens | set raft.tls.existingSecret
            """)
    void withoutGeneratedSecretsItAsksForThoseThatAreMissing(String values, String remedy) {
        assertThatThrownBy(() -> templateWithoutGeneratedSecrets(values)).hasMessageContaining(remedy);
    }

    /** In a new cluster, where lookups find nothing, as with {@code helm template}. The library's own template command would ask the user's cluster. */
    private static String templateWithoutGeneratedSecrets(String values) {
        Map<String, String> all = new HashMap<>(Map.of("generateSecrets", "false"));
        for (String value : values.split(" ", -1)) {
            all.put(value.substring(0, value.indexOf('=')), value.substring(value.indexOf('=') + 1));
        }
        try (TestCluster empty = TestCluster.start()) {
            return HelmRelease.install(empty, "same", "same", all).manifestText();
        }
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource(delimiter = '|', textBlock = """
            needs-nothing  | Deployment  | lease |
            by-redis       | Deployment  | redis | redis.addr=my-redis:6379
            redis-secret   | Deployment  | redis | redis.uri=rediss://my-redis:6380 redis.username=me redis.existingSecret=mine
            by-postgres    | Deployment  | db    | databaseURL=postgres://me:secret@db:5432/leases?sslmode=disable log.level=debug
            by-raft        | StatefulSet | raft  | storageType=raft leader.lockTTL=2s
            raft-on-disk   | StatefulSet | raft  | storageType=raft replicaCount=5 raft.persistence.enabled=true raft.tls.existingSecret=mine
            guarded        | Deployment  | lease | console.tls.existingSecret=mine console.tls.clientCA=true rbac.namespaces[0]=kube-public networkPolicy.egress[0].ports[0].port=443
            """)
    void apiServerAndControllerAcceptRenderedChart(String name, String kind, String storage,
            @Nullable String values)
            throws Exception {
        HelmRelease release = HelmRelease.install(cluster, name, "system-" + name, parsed(values));
        List<GenericKubernetesResource> objects = release.manifest();

        assertThat(objects).extracting(GenericKubernetesResource::getKind).contains(kind, "ConfigMap", "ServiceAccount",
                "Service", "ClusterRole", "PodDisruptionBudget", "NetworkPolicy");
        // Helm does not ask for strictness.
        for (GenericKubernetesResource object : objects) {
            cluster.client().resource(object).fieldValidation(FieldValidateable.Validation.STRICT).forceConflicts()
                    .serverSideApply();
        }
        LoadedConfig loaded = loaded(release);
        // Whether TLS is spoken in front of the console is not for the chart to know.
        assertThat(loaded.warnings()).allSatisfy(
                warning -> assertThat(warning.toString()).contains("tokens are sent in plain text"));
        assertThat(loaded.config().storageType()).hasToString(storage);
        assertThat(loaded.config().id()).isEqualTo("pod-0");
        if (storage.equals("db")) {
            assertThat(loaded.config().databaseUrl().orElseThrow().password().reveal()).isEqualTo("secret");
        }
    }

    @Test
    void tenantsHaveControllersOfTheirOwn() {
        cluster.client().namespaces().resource(namespace("team-a")).create();
        cluster.client().namespaces().resource(namespace("team-b")).create();
        HelmRelease release = HelmRelease.install(cluster, "teams", "teams",
                Map.of("tenants[0].name", "team-a", "tenants[1].name", "B", "tenants[1].namespace", "team-b",
                        "tenants[0].workloads.processes[0].name", "p", "tenants[0].workloads.processes[0].image", "i"));

        KubernetesClient client = cluster.client();
        assertThat(client.apps().deployments().inNamespace("teams").list().getItems())
                .extracting(each -> each.getMetadata().getName())
                .containsExactlyInAnyOrder("teams-k8-highlander-team-a", "teams-k8-highlander-x42");
        assertThat(client.rbac().roles().inNamespace("team-b").list().getItems()).singleElement()
                .satisfies(role -> assertThat(role.getRules().getFirst().getResourceNames())
                        .containsExactly("highlander-fence-x42"));
        assertThat(client.configMaps().inNamespace("teams").withName("teams-k8-highlander-team-a").get().getData()
                .get("config.yaml")).contains("tenant: \"team-a\"", "namespace: \"team-a\"", "- image: i");
        release.uninstall();
    }

    @Test
    void doctorAsksForNoPermissionThatTheChartDoesNotGrant() throws Exception {
        HelmRelease release = HelmRelease.installWithCrds(cluster, "checked", "checked", Map.of());
        KubernetesClient account = cluster
                .client("system:serviceaccount:checked:" + template(release).getSpec().getServiceAccountName());
        PermissionCheck check = new PermissionCheck(account, loaded(release).config());

        await().untilAsserted(
                () -> assertThat(check.run()).allMatch(finding -> finding.level() == Finding.Level.OK));
        release.uninstall();
    }

    @Test
    void sentinelCredentialsCertificatesAndReplicasReachTheController() throws Exception {
        HelmRelease release = HelmRelease.install(cluster, "sentinel", "sentinel", parsed(
                "redis.uri=rediss-sentinel://s:26379#main redis.sentinelUsername=watcher redis.sentinelPassword=hunter2"
                        + " redis.tlsSecret=redis-ca redis.tlsClientCertificate=true redis.replicas=1"));

        HighlanderConfig.Redis redis = loaded(release).config().redis();
        assertThat(redis.sentinelUsername()).isEqualTo("watcher");
        assertThat(redis.sentinelPassword().reveal()).isEqualTo("hunter2");
        assertThat(redis.replicas()).isOne();
        assertThat(config(release).getData().get("config.yaml")).doesNotContain("hunter2");
        PodSpec pod = template(release).getSpec();
        assertThat(pod.getVolumes()).filteredOn(volume -> volume.getName().equals("redis-tls"))
                .extracting(volume -> volume.getSecret().getSecretName()).containsExactly("redis-ca");
        Path mount = pod.getContainers().getFirst().getVolumeMounts().stream()
                .filter(volume -> volume.getName().equals("redis-tls")).map(volume -> Path.of(volume.getMountPath()))
                .findFirst().orElseThrow();
        assertThat(redis.caFile()).contains(mount.resolve("ca.crt"));
        assertThat(redis.certFile()).contains(mount.resolve("tls.crt"));
        assertThat(redis.keyFile()).contains(mount.resolve("tls.key"));
        release.uninstall();
    }

    @Test
    void receiversReadTheirUrlsFromAnOptionalSecret() throws Exception {
        HelmRelease release = HelmRelease.install(cluster, "notify", "notify",
                Map.of("notifications.existingSecret", "hooks",
                        "notifications.receivers[0].name", "ops", "notifications.receivers[0].format", "slack"));

        PodSpec pod = template(release).getSpec();
        assertThat(pod.getVolumes()).filteredOn("name", "notifications").singleElement()
                .extracting("secret.secretName", "secret.optional").containsExactly("hooks", true);
        assertThat(pod.getContainers().getFirst().getVolumeMounts()).filteredOn("name", "notifications")
                .map(mount -> mount.getMountPath() + "/ops")
                .containsExactly(
                        loaded(release).config().notifications().receivers().getFirst().urlFile().orElseThrow());
        assertThatThrownBy(() -> release.upgrade(Map.of("notifications.existingSecret", "")))
                .hasMessageContaining("needs notifications.existingSecret");
        release.uninstall();
    }

    @Test
    void aMailReceiverReadsItsPasswordFromTheSecret() throws Exception {
        String ops = "notifications.receivers[0].";
        HelmRelease release = HelmRelease.install(cluster, "mail", "mail",
                Map.of("notifications.existingSecret", "hooks", ops + "name", "ops", ops + "format", "mail",
                        ops + "mail.host", "mail.test", ops + "mail.username", "cron", ops + "mail.from",
                        "cron@example.test", ops + "mail.to[0]", "ops@example.test"));

        assertThat(loaded(release).config().notifications().receivers().getFirst().mail().orElseThrow().passwordFile())
                .contains("/etc/highlander/notifications/ops");
        release.uninstall();
    }

    @Test
    void upgradeKeepsSecretsAndRestartsOnlyForSettingsThatAreNotReloaded() {
        HelmRelease release = HelmRelease.installWithCrds(cluster, "k8-highlander", "k8-highlander",
                Map.of("redis.addr", "my-redis:6379"));
        PodTemplateSpec before = template(release);
        Secret tokens = secret(release, "k8-highlander-console");

        release.upgrade(Map.of("workloads.processes[0].name", "new", "workloads.processes[0].image", "busybox"));
        assertThat(config(release).getData().get("config.yaml")).contains("name: new");
        assertThat(template(release)).as("workloads are followed").isEqualTo(before);

        release.upgrade(Map.of("redis.addr", "other:6379"));
        assertThat(template(release)).as("other settings are not").isNotEqualTo(before);
        assertThat(secret(release, "k8-highlander-console").getData()).isEqualTo(tokens.getData());

        release.uninstall();
        assertThat(cluster.client().apps().deployments().inNamespace("k8-highlander").list().getItems()).isEmpty();
        assertThat(cluster.client().apiextensions().v1().customResourceDefinitions().list().getItems())
                .as("definitions stay, as all workloads would go with them")
                .hasSameSizeAs(CustomResources.definitions());
    }

    private LoadedConfig loaded(HelmRelease release) throws Exception {
        Path file = Files.writeString(folder.resolve("config.yaml"), config(release).getData().get("config.yaml"));
        Map<String, String> environment = new LinkedHashMap<>();
        for (EnvVar variable : template(release).getSpec().getContainers().getFirst().getEnv()) {
            EnvVarSource source = variable.getValueFrom();
            if (source == null) {
                environment.put(variable.getName(), variable.getValue());
            } else if (source.getFieldRef() != null) {
                environment.put(variable.getName(), "pod-0");
            } else if (source.getSecretKeyRef() != null) {
                environment.put(variable.getName(), value(release, source.getSecretKeyRef()));
            }
        }
        return ConfigReader.load(new ConfigSources(Optional.of(file), environment, Map.of(), "host"));
    }

    private static String value(HelmRelease release, SecretKeySelector key) {
        return key.getName().equals("mine")
                ? "theirs"
                : new String(Base64.getDecoder().decode(secret(release, key.getName()).getData().get(key.getKey())),
                        StandardCharsets.UTF_8);
    }

    private static ConfigMap config(HelmRelease release) {
        String name = template(release).getSpec().getVolumes().getFirst().getConfigMap().getName();
        return cluster.client().configMaps().inNamespace(release.namespace()).withName(name).get();
    }

    private static Secret secret(HelmRelease release, String name) {
        return cluster.client().secrets().inNamespace(release.namespace()).withName(name).get();
    }

    private static PodTemplateSpec template(HelmRelease release) {
        List<Deployment> deployments = cluster.client().apps().deployments().inNamespace(release.namespace()).list()
                .getItems();
        return deployments.isEmpty()
                ? cluster.client().apps().statefulSets().inNamespace(release.namespace()).list().getItems().getFirst()
                        .getSpec().getTemplate()
                : deployments.getFirst().getSpec().getTemplate();
    }

    private static io.fabric8.kubernetes.api.model.Namespace namespace(String name) {
        return new io.fabric8.kubernetes.api.model.NamespaceBuilder().withNewMetadata().withName(name).endMetadata()
                .build();
    }

    /** {@code a=1 b=2}, as after {@code --set}. */
    private static Map<String, String> parsed(@Nullable String values) {
        Map<String, String> parsed = new LinkedHashMap<>();
        if (values != null) {
            Arrays.stream(values.split(" ")).map(each -> each.split("=", 2))
                    .forEach(pair -> parsed.put(pair[0], pair[1]));
        }
        return parsed;
    }
}
