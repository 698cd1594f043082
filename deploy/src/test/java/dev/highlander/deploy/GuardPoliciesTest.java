package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The objects of {@code deploy/guard} as the chart installs them on the embedded API server. {@code lab/e2e} tries them on Kubernetes. */
@Tag("integration")
class GuardPoliciesTest {
    /** The accounts of these tests pass RBAC, so that only a policy can deny them. */
    private static final String UNRESTRICTED = "system:masters";

    @SuppressWarnings("NullAway.Init") // filled before all tests
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start();
        HelmRelease.install(cluster, "policies", "policies", Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aSecondReleaseKeepsItsPoliciesWhenTheFirstIsUninstalled() {
        try (TestCluster shared = TestCluster.start()) {
            HelmRelease first = HelmRelease.install(shared, "first", "first", Map.of("tenant", "a"));
            HelmRelease second = HelmRelease.install(shared, "second", "second", Map.of("tenant", "b"));
            first.upgrade(Map.of());
            second.upgrade(Map.of());
            assertThat(guardKinds(first)).hasSize(12).isEqualTo(guardKinds(second));

            first.uninstall();

            assertThat(boundPolicies(shared)).contains("epoch", "fence", "agent.guard", "token.guard", "label.guard");
            assertThat(shared.client().flowControl().v1().flowSchema().withName("highlander-leases.second.second")
                    .require().getSpec().getPriorityLevelConfiguration().getName())
                    .isEqualTo("highlander-leases.second.second");
            second.upgrade(Map.of());
            assertThat(boundPolicies(shared)).contains("epoch", "fence", "agent.guard", "token.guard", "label.guard");
            assertThat(second.manifestText()).doesNotContain(".io.second.second");
        }
    }

    @Test
    void aLabelledPodIsRejectedWhereNoWebhookGuardsIt() {
        try (TestCluster own = TestCluster.start()) {
            HelmRelease.install(own, "plain", "plain", Map.of("guard.label.enabled", "false"));
            Pod labelled = new PodBuilder().withNewMetadata().withGenerateName("db-").withNamespace("default")
                    .addToLabels("highlander.plexobject.io/guard", "true").endMetadata().withNewSpec().addNewContainer()
                    .withName("main").withImage("db").endContainer().endSpec().build();

            assertThatThrownBy(() -> own.client().resource(labelled).create())
                    .hasMessageContainingAll("must be guarded", "highlander inject");
        }
    }

    @Test
    @Tag("long")
    void eachSwitchTurnsItsObjectsOff() {
        try (TestCluster own = TestCluster.start()) {
            HelmRelease release = HelmRelease.install(own, "less", "less", Map.of("guard.admissionPolicy", "false"));
            assertThat(guardKinds(release)).containsExactlyInAnyOrder("FlowSchema", "PriorityLevelConfiguration");

            release.upgrade(Map.of("guard.flowSchema", "false", "rbac.guardTokens", "false"));

            assertThat(guardKinds(release)).isEmpty();
            assertThat(release.manifestText()).doesNotContain("serviceaccounts/token");
        }
    }

    @Test
    void anAgentLabelsOnlyThePodsOfItsWorkload() {
        createPod("own", "guard.deployment.db");
        createPod("foreign", "guard.deployment.db-backup");
        KubernetesClient agent = cluster.client("system:serviceaccount:default:guard.deployment.db", UNRESTRICTED);
        PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
        String label = "{\"metadata\":{\"labels\":{\"highlander.plexobject.io/role\":\"holder\"}}}";

        agent.pods().inNamespace("default").withName("own").patch(merge, label);
        assertThatThrownBy(() -> agent.pods().inNamespace("default").withName("foreign").patch(merge, label))
                .hasMessageContaining("only the pods of its own workload");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            deployment.db   | db-7d4b9c6f58-x2k9q        | 201
            deployment.db   | db-d4b9c6f5-x2k9q          | 201
            deployment.db   | db-zq2xk7mwpt-x2k9q        | 201
            deployment.db   | db-backup-7d4b9c6f58-x2k9q | 403
            deployment.db   | db-backup-x2k9q            | 403
            deployment.db   | db-sftp-x2k9q              | 403
            deployment.db   | db-0                       | 403
            deployment.a.b  | a.b-7d4b9c6f58-x2k9q       | 201
            deployment.a.b  | a-b-7d4b9c6f58-x2k9q       | 403
            deployment.db   | db-standby-7d4b9c6f58-x2k9q | 201
            deployment.db   | db-standby-backup-7d4b9c6f58-x2k9q | 403
            deployment.db   | db-backup-standby-7d4b9c6f58-x2k9q | 403
            deployment.db   | db-standby-0               | 403
            statefulset.db  | db-standby-0               | 403
            statefulset.db  | db-standby-7d4b9c6f58-x2k9q | 201
            statefulset.db  | db-backup-standby-0        | 403
            service.db      | db-standby-7d4b9c6f58-x2k9q | 403
            service.db      | db-7d4b9c6f58-x2k9q        | 201
            statefulset.db  | db-12                      | 201
            statefulset.db  | db-backup-0                | 403
            statefulset.db  | db-1-0                     | 403
            persistent.db   | db-0                       | 201
            process.db      | db-pod                     | 201
            process.db      | db-backup-pod              | 403
            cronjob.db      | db-29876540-x2k9q          | 201
            cronjob.db      | db-29876540-3-x2k9q        | 201
            cronjob.db      | db-backup-29876540-x2k9q   | 403
            """)
    void onlyAWorkloadsOwnPodsGetTokensOfItsAgent(String workload, String pod, int status) throws Exception {
        assertThat(requestToken("guard." + workload, pod)).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"deployment, 46, 7d4b9c6f58", "deployment, 47, 7d4b9c6f58", "deployment, 52, 7d4b9c6f58",
        "deployment, 57, 7d4b9c6f58", "deployment, 63, 7d4b9c6f58", "cronjob, 52, 29876540"})
    void aPodNameThatKubernetesHasCutIsRecognised(String kind, int length, String middle) throws Exception {
        String name = "a".repeat(length);
        String account = "guard." + kind + "." + name;

        assertThat(requestToken(account, (name + "-" + middle + "-").substring(0, 58) + "x2k9q")).isEqualTo(201);
        if (length <= 52) {
            assertThat(requestToken(account, (name + "-backup-" + middle).substring(0, 58) + "x2k9q")).isEqualTo(403);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {39, 45, 49, 52, 55})
    void aStandbysNameThatKubernetesHasCutIsRecognised(int length) throws Exception {
        String name = "a".repeat(length);
        assertThat(requestToken("guard.deployment." + name, (name + "-standby-7d4b9c6f58-").substring(0, 58) + "x2k9q"))
                .isEqualTo(201);
    }

    @Test
    void anAgentGetsOnlyTokensThatAreBoundToItsSecret() throws Exception {
        String account = "guard.deployment.renewed";
        for (String name : List.of(account, "other")) {
            cluster.client().secrets().inNamespace("default")
                    .resource(new SecretBuilder().withNewMetadata().withName(name).endMetadata().build()).create();
        }
        String bound = "{\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"%s\",\"name\":\"%s\"}}";

        assertThat(requestToken(account, account, "", bound.formatted("Secret", account)).code()).isEqualTo(201);
        for (String spec : List.of("{}", bound.formatted("Secret", "other"), bound.formatted("Node", account))) {
            HttpResponse<String> response = requestToken(account, account, "", spec);
            assertThat(response.code()).isEqualTo(403);
            assertThat(response.body()).contains("only tokens that are bound to its Secret");
        }
    }

    @Test
    void onlyAgentAndWritersOfAllLeasesMayWriteGuardLease() {
        cluster.client().resourceList("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: some-leases, namespace: default}
                rules:
                  - apiGroups: [coordination.k8s.io]
                    resources: [leases]
                    resourceNames: [guard.persistent.db, witnessed.guard.persistent.db, guard.persistent.db.1,
                      witnessed.guard.persistent.db.1, guard.persistent.db.backup, guard.rail]
                    verbs: [create, update, patch]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: some-leases, namespace: default}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: some-leases}
                subjects: [{kind: ServiceAccount, name: guard.persistent.db}, {kind: ServiceAccount, name: app}]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: all-leases, namespace: default}
                rules: [{apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, update, patch]}]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: all-leases, namespace: default}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: all-leases}
                subjects: [{kind: ServiceAccount, name: controller}]
                """).create();
        String denial = "may write a guard's Lease";

        for (String lease : List.of("guard.persistent.db", "witnessed.guard.persistent.db", "guard.persistent.db.1",
                "witnessed.guard.persistent.db.1")) {
            assertThatThrownBy(() -> writeLease("app", lease)).as("creation").hasMessageContaining(denial);
            writeLease("guard.persistent.db", lease);
            assertThatThrownBy(() -> writeLease("app", lease)).as("update").hasMessageContaining(denial);
            writeLease("controller", lease);
        }
        assertThatThrownBy(() -> writeLease("guard.persistent.db", "guard.persistent.db.backup"))
                .hasMessageContaining(denial);
        writeLease("app", "guard.rail");
    }

    private static void writeLease(String account, String name) {
        cluster.client("system:serviceaccount:default:" + account).leases().inNamespace("default")
                .resource(new LeaseBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
                        .withHolderIdentity(account).endSpec().build())
                .forceConflicts().serverSideApply();
    }

    /** As the account {@code default}, with a token that is bound to a pod. */
    private static int requestToken(String account, String pod) throws Exception {
        HttpResponse<String> response = requestToken("default", account, pod, "{}");
        if (!response.isSuccessful()) {
            assertThat(response.body()).contains("only the pods of a guarded workload");
        }
        return response.code();
    }

    private static HttpResponse<String> requestToken(String requester, String account, String pod, String spec)
            throws Exception {
        KubernetesClient admin = cluster.client();
        admin.serviceAccounts().inNamespace("default")
                .resource(new ServiceAccountBuilder().withNewMetadata().withName(account).endMetadata().build())
                .serverSideApply();
        return admin.getHttpClient().sendAsync(admin.getHttpClient().newHttpRequestBuilder()
                .uri(admin.getMasterUrl() + "api/v1/namespaces/default/serviceaccounts/" + account + "/token")
                .header("Impersonate-User", "system:serviceaccount:default:" + requester)
                .header("Impersonate-Group", UNRESTRICTED)
                .header("Impersonate-Extra-authentication.kubernetes.io%2Fpod-name", pod)
                .post("application/json",
                        "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"TokenRequest\",\"spec\":" + spec + "}")
                .build(), String.class).get();
    }

    private static void createPod(String name, String agent) {
        cluster.client().pods().inNamespace("default").resource(new PodBuilder().withNewMetadata().withName(name)
                .endMetadata().withNewSpec().addNewContainer().withName("main").withImage("busybox").endContainer()
                .addNewVolume().withName("highlander-credentials").withNewSecret().withSecretName(agent).endSecret()
                .endVolume().endSpec().build()).create();
    }

    /** The short names of the policies that exist and have a binding. */
    private static List<String> boundPolicies(TestCluster cluster) {
        var admission = cluster.client().admissionRegistration().v1();
        return admission.validatingAdmissionPolicyBindings().list().getItems().stream()
                .map(binding -> binding.getSpec().getPolicyName())
                .filter(name -> admission.validatingAdmissionPolicies().withName(name).get() != null)
                .map(name -> name.replaceFirst("\\.highlander\\.plexobject\\.io.*", "")).toList();
    }

    private static List<String> guardKinds(HelmRelease release) {
        return release.manifest().stream()
                .filter(object -> object.getMetadata().getName().matches("highlander-leases.*|\\w+\\.guard\\..*"))
                .map(object -> object.getKind()).toList();
    }
}
