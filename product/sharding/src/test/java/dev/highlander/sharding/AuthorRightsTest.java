package dev.highlander.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Workers get no more permissions than their config's author, and adopt no existing objects. The manager is fully
 * privileged, as in {@code up}.
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class AuthorRightsTest {
    private static final String EVERYWHERE = "sharded: [{apiVersion: v1, kind: Secret, namespaceSelector: {}}]";

    private final TestCluster cluster = TestCluster.start();
    private final SystemTime time = new SystemTime("test-time");
    private final KubernetesClient admin = cluster.client();
    private final KubernetesClient ann = cluster.client("ann");
    private final ShardManager manager = start();

    private ShardManager start() {
        CustomResources.definitions().stream()
                .filter(definition -> definition.getMetadata().getName().endsWith(ShardNames.GROUP))
                .forEach(definition -> admin.resource(definition).create());
        return ShardManager.start(admin, new ManagerSettings("none", List.of("worker"), Duration.ofMillis(100)),
                ManagerListener.NONE, time, InstantSource.system());
    }

    @BeforeAll
    void annMayUseOneNamespace() {
        admin.resourceList(
                """
                        apiVersion: rbac.authorization.k8s.io/v1
                        kind: Role
                        metadata: {name: ann, namespace: default}
                        rules:
                          - {apiGroups: [shard.io, ''], resources: [shardconfigs, configmaps], verbs: ['*']}
                          - {apiGroups: [networking.k8s.io], resources: [networkpolicies, ingresses], verbs: [list]}
                        ---
                        apiVersion: rbac.authorization.k8s.io/v1
                        kind: ClusterRole
                        metadata: {name: ann}
                        rules: [{apiGroups: [shard.io], resources: [metricsources], resourceNames: ['http://127.0.0.1:9090'], verbs: [use]}]
                        ---
                        apiVersion: rbac.authorization.k8s.io/v1
                        kind: RoleBinding
                        metadata: {name: ann, namespace: default}
                        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ann}
                        subjects: [{kind: User, name: ann}]
                        ---
                        apiVersion: rbac.authorization.k8s.io/v1
                        kind: ClusterRoleBinding
                        metadata: {name: ann}
                        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ann}
                        subjects: [{kind: User, name: ann}]
                        """)
                .create();
        await().untilAsserted(() -> assertThatThrownBy(() -> config(ann, "probe", EVERYWHERE).dryRun().create())
                .hasMessageContaining("authors.shard.io"));
    }

    @AfterAll
    void stop() {
        manager.close();
        cluster.close();
        time.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sharded: [{apiVersion: v1, kind: Secret, namespaceSelector: {}}]             | spec.sharded[0]: the workers would read secrets in all namespaces
            sharded: [{apiVersion: v1, kind: ConfigMap, namespaceSelector: {}}]          | spec.sharded[0]: the workers would read configmaps in all namespaces
            sharded: [{apiVersion: v1, kind: ConfigMap}, {apiVersion: v1, kind: Secret}] | spec.sharded[1]: the workers would read secrets in this namespace
            keyBy: namespace/name, processor: {workloads: {}}                            | spec.processor.workloads
            workers: {serviceAccountName: powerful}                                      | spec.workers.serviceAccountName
            workers: {template: {spec: {containers: [{name: worker}]}}}                  | spec.workers.template
            metric: {url: 'http://127.0.0.1:1', query: up, target: 1}                    | spec.metric.url
            """)
    void aConfigBeyondItsAuthorsRightsIsRejectedButAnAdministratorMayCreateIt(String fields, String message) {
        assertThatThrownBy(() -> config(ann, "more", fields).dryRun().create()).hasMessageContaining(message);
        assertThat(config(admin, "more", fields).dryRun().create()).isNotNull();
    }

    @Test
    void aConfigWithMoreThanFourKindsIsRejected() {
        String fields = "sharded: [" + "{apiVersion: v1, kind: ConfigMap}, ".repeat(4)
                + "{apiVersion: v1, kind: Secret}]";
        assertThatThrownBy(() -> config(ann, "many", fields).dryRun().create())
                .hasMessageContaining("more than 4 entries");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sharded: [{apiVersion: v1, kind: ConfigMap}]
            sharded: [{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy}, {apiVersion: networking.k8s.io/v1, kind: Ingress}]
            workers: {managed: false}, sharded: [{apiVersion: v1, kind: Secret, namespaceSelector: {}}]
            metric: {url: 'http://127.0.0.1:9090', query: up, target: 1}
            """)
    void aConfigWithinItsAuthorsRightsIsAdmitted(String fields) {
        assertThat(config(ann, "own", fields).dryRun().create()).isNotNull();
    }

    @Test
    void aUserCannotChangeTheCommandOfAConfigThatGrantsMoreThanTheirRights() {
        config(admin, "wide", EVERYWHERE).create();
        Resource<?> binding = admin.rbac().clusterRoleBindings().withName("shard.io:default:wide");
        await().until(() -> binding.get() != null);

        patch("{\"maxShards\":3}");
        assertThatThrownBy(() -> patch("{\"workers\":{\"command\":[\"mine\"]}}"))
                .hasMessageContaining("spec.sharded[0]");
        patch("{\"sharded\":null,\"workers\":{\"command\":[\"mine\"]}}");

        await().until(() -> admin.apps().statefulSets().inNamespace("default").withName("wide").get(),
                set -> set != null && set.getSpec().getTemplate().getSpec().getContainers().getFirst().getCommand()
                        .contains("mine"));
        assertThat(binding.get()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a | ServiceAccount | apiVersion: v1
            b | Role           | apiVersion: rbac.authorization.k8s.io/v1
            c | RoleBinding    | apiVersion: rbac.authorization.k8s.io/v1, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: x}
            d | StatefulSet    | apiVersion: apps/v1, spec: {serviceName: d, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}
            """)
    void anObjectOfTheSameNameIsReportedAndLeftAlone(String name, String kind, String fields) {
        HasMetadata theirs = admin
                .resource("---\n{kind: %s, metadata: {name: %s, namespace: default}, %s}".formatted(kind, name, fields))
                .create();
        Resource<ShardConfig> config = config(admin, name, "minShards: 1");
        config.create();

        await().untilAsserted(() -> assertThat(config.get().statusOrUnknown().conditions()).isNotEmpty()
                .allMatch(condition -> condition.reason().equals("NameClash")
                        && condition.message().startsWith(kind + " " + name + " exists")));
        assertThat(
                admin.apps().statefulSets().inNamespace("default").withLabel(ShardNames.CONFIG, name).list().getItems())
                .isEmpty();
        config.delete();
        await().until(() -> config.get() == null);
        assertThat(admin.resource(theirs).get()).isEqualTo(theirs);
    }

    @Test
    void theManifestHasThePolicyThatAManagerInstalls() throws IOException {
        assertThat(Path.of("../../deploy/shards/manager.yaml")).content()
                .contains(Files
                        .readString(Path.of("src/main/resources/dev/highlander/sharding/manager/author-policy.yaml")));
    }

    private void patch(String spec) {
        ann.resources(ShardConfig.class).inNamespace("default").withName("wide")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":" + spec + "}");
    }

    private static Resource<ShardConfig> config(KubernetesClient client, String name, String fields) {
        return client.resource(client.getKubernetesSerialization().unmarshal(
                "---\n{apiVersion: shard.io/v1, kind: ShardConfig, metadata: {name: %s, namespace: default}, spec: {%s}}"
                        .formatted(name, fields),
                ShardConfig.class));
    }
}
