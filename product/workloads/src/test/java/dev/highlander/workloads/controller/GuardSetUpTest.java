package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.resources.config.RegistryConfig;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReviewBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the leader does before and around a guarded pod. No agent runs. */
@Tag("integration")
class GuardSetUpTest {
    private static final String RUN = "image: busybox, command: [run], args: [%s], ";

    @Test
    void theDefaultGuardAppliesToEligibleWorkloadsThatDoNotOptOut() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.guard = new GuardConfig(true, List.of(), List.of("amd64"), RegistryConfig.NONE, true);
            cluster.apply(WorkloadKind.PROCESS, "silent", RUN.formatted("a"));
            cluster.apply(WorkloadKind.SERVICE, "single", RUN.formatted("b") + "replicas: 1");
            cluster.apply(WorkloadKind.PROCESS, "out", RUN.formatted("c") + "guard: {enabled: false}");
            cluster.apply(WorkloadKind.PROCESS, "bare", "image: busybox, args: [e]");
            cluster.apply(WorkloadKind.PROCESS, "host",
                    RUN.formatted("d") + "template: {spec: {hostPID: true, containers: [{name: main}]}}");
            cluster.lead();
            cluster.until("all run", () -> running(cluster).size() == 5);

            assertThat(running(cluster)).filteredOn(pod -> GuardedPod.isGuarded(pod.getSpec()))
                    .allMatch(pod -> pod.getSpec().getAffinity().toString().contains("amd64"))
                    .extracting(pod -> new PodFacts(pod).label("app")).containsExactlyInAnyOrder("silent", "single");
        }
    }

    @Test
    void anAgentMayReadOnlyTheDeploymentAndPatchOnlyThePodsOfItsWorkload() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.apply(WorkloadKind.SERVICE, "web", RUN.formatted("a") + "replicas: 1, guard: {standbys: 1}");
            cluster.lead();
            // The kubelet would count a standby as a second copy.
            await().atMost(Duration.ofMinutes(1)).until(() -> cluster.all(Pod.class).stream()
                    .filter(pod -> pod.getSpec().getSchedulingGates().isEmpty()).count() == 2);

            List<PolicyRule> rules = cluster.all(Role.class).stream()
                    .filter(role -> role.getMetadata().getName().startsWith("guard."))
                    .flatMap(role -> Stream.ofNullable(role.getRules()).flatMap(List::stream)).toList();
            assertThat(rules).filteredOn(rule -> rule.getResources().contains("deployments")).singleElement()
                    .extracting(PolicyRule::getResourceNames, PolicyRule::getVerbs).containsExactly(
                            List.of(cluster.all(Deployment.class).getFirst().getMetadata().getName()), List.of("get"));
            assertThat(rules)
                    .filteredOn(rule -> rule.getResources().contains("pods") && rule.getVerbs().contains("patch"))
                    .singleElement().extracting(PolicyRule::getResourceNames)
                    .isEqualTo(
                            cluster.all(Pod.class).stream().map(pod -> pod.getMetadata().getName()).sorted().toList());
        }
    }

    @Test
    void aRunningPodIsNotStoppedForOneThatWouldBeRejected() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.apply(WorkloadKind.PROCESS, "job", RUN.formatted("a"));
            cluster.apply(WorkloadKind.SERVICE, "web", RUN.formatted("b") + "replicas: 1");
            cluster.lead();
            cluster.until("both run", () -> running(cluster).size() == 2);
            List<String> before = uids(cluster);

            String invalid = "guard: {resources: {cpuRequest: '2', cpuLimit: '1'}}";
            cluster.apply(WorkloadKind.PROCESS, "job", RUN.formatted("a") + invalid);
            cluster.apply(WorkloadKind.SERVICE, "web", RUN.formatted("b") + "replicas: 1, " + invalid);
            cluster.until("both are refused", () -> cluster.reason("job").equals("ReplacementRejected")
                    && cluster.reason("web").equals("ReplacementRejected"));
            cluster.idle();
            assertThat(uids(cluster)).isEqualTo(before);
        }
    }

    @Test
    void aNetworkPolicyIsNamedWhenNobodyGetsTheLease() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.client.resource("""
                    apiVersion: networking.k8s.io/v1
                    kind: NetworkPolicy
                    metadata: {name: deny-all, namespace: default}
                    spec: {podSelector: {}, policyTypes: [Egress]}
                    """).create();
            cluster.apply(WorkloadKind.PROCESS, "job", RUN.formatted("a") + "guard: {}");
            cluster.lead();
            cluster.until("the policy is named", () -> {
                cluster.pass(Duration.ofSeconds(1));
                return cluster.status("job").lastError().contains("NetworkPolicy deny-all");
            });
            assertThat(cluster.reason("job")).isEqualTo("EgressRestricted");
        }
    }

    @Test
    void theTokenIsReissuedWhenAKeyThatMayHaveSignedItIsWithdrawn() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.apply(WorkloadKind.PROCESS, "job", RUN.formatted("a") + "guard: {}");
            cluster.lead();
            cluster.until("it runs", () -> running(cluster).size() == 1);
            var secret = cluster.client.secrets().inNamespace("default").withName("guard.process.job");
            String first = secret.require().getMetadata().getUid();
            cluster.idle();
            assertThat(secret.require().getMetadata().getUid()).isEqualTo(first);

            cluster.all(WorkloadRecord.class).stream()
                    .filter(record -> record.getMetadata().getName().startsWith("guard."))
                    .forEach(record -> cluster.client.resource(record).patch(PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\":{\"annotations\":{\"guard.highlander.plexobject.io/signing-keys\":\"withdrawn\"}}}"));
            cluster.until("the Secret is new", () -> Optional.ofNullable(secret.get())
                    .filter(found -> !found.getMetadata().getUid().equals(first)).isPresent());
        }
    }

    @Test
    void thePodsAccountMayRequestTheAgentsTokensWhereThatIsSafe() throws Exception {
        try (WorkloadCluster cluster = new WorkloadCluster()) {
            cluster.client
                    .resource("---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: app, namespace: default}}")
                    .create();
            String single = RUN.formatted("a") + "replicas: 1, guard: {standbys: 0}";
            cluster.apply(WorkloadKind.SERVICE, "web", single);
            cluster.lead();
            cluster.until("it is granted", () -> mayRequestTokens(cluster, "default"));
            assertThat(mayRequestTokens(cluster, "app")).isFalse();

            cluster.apply(WorkloadKind.SERVICE, "web",
                    single + ", template: {spec: {serviceAccountName: app, containers: [{name: main}]}}");
            await().until(() -> mayRequestTokens(cluster, "app"));

            cluster.apply(WorkloadKind.SERVICE, "web", RUN.formatted("a") + "replicas: 1, guard: {standbys: 1}");
            await().until(() -> !mayRequestTokens(cluster, "default") && !mayRequestTokens(cluster, "app"));

            cluster.client.resourceList(Files.readString(Path.of("../../deploy/guard/agent-policy.yaml"))).create();
            cluster.stopLeader();
            cluster.lead();
            await().until(() -> mayRequestTokens(cluster, "default"));
        }
    }

    private static boolean mayRequestTokens(WorkloadCluster cluster, String account) {
        return cluster.client.authorization().v1().subjectAccessReview()
                .create(new SubjectAccessReviewBuilder().withNewSpec()
                        .withUser("system:serviceaccount:default:" + account).withNewResourceAttributes()
                        .withNamespace("default").withResource("serviceaccounts").withSubresource("token")
                        .withName("guard.service.web").withVerb("create").endResourceAttributes().endSpec().build())
                .getStatus().getAllowed();
    }

    private static List<Pod> running(WorkloadCluster cluster) {
        return cluster.all(Pod.class).stream().filter(pod -> new PodFacts(pod).running() && !pod.isMarkedForDeletion())
                .toList();
    }

    private static List<String> uids(WorkloadCluster cluster) {
        return running(cluster).stream().map(pod -> pod.getMetadata().getUid()).toList();
    }
}
