package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The objects of {@code deploy/guard} as the chart installs them, tried with real tokens and the rights that {@code inject} writes. Kubernetes'
 * controllers create and name the pods, which fit no node.
 */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.CORE)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class GuardPolicyTest {
    private static final String LONG_NAME = "a-name-so-long-that-kubernetes-cuts-its-pods-names";
    private static final String AGENT = "guard.deployment.db";
    private static final String LABEL = "{\"metadata\":{\"labels\":{\"highlander.plexobject.io/role\":\"holder\"}}}";
    private static final String TOKEN_REQUEST = "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"TokenRequest\",\"spec\":{}}";

    private final Cluster cluster;
    private final TestNamespace namespace;

    private record Response(int status, String body) {}

    GuardPolicyTest(Cluster cluster) {
        this.cluster = cluster;
        this.namespace = new TestNamespace(cluster, "policy");
    }

    @BeforeAll
    void createWorkloads() {
        assumeTrue(cluster.hasAdmissionPolicies(), "needs Kubernetes 1.30");
        Release.shared(cluster);
        String guarded = replicated("Deployment", "db") + replicated("Deployment", "db-backup")
                + replicated("Deployment", LONG_NAME) + replicated("StatefulSet", "queue") + """
                        ---
                        apiVersion: batch/v1
                        kind: CronJob
                        metadata: {name: report}
                        spec: {schedule: '0 0 1 1 *', concurrencyPolicy: Forbid, jobTemplate: {spec: {template: %s}}}
                        """.formatted(template("report", "Never"));
        cluster.apply(namespace.name(), namespace.injectWith(Release.IMAGE, guarded, "--policy-installed")
                + replicated("Deployment", "plain") + replicated("StatefulSet", "queue-backup"));
        // Named as the CronJob controller names a run.
        cluster.kubectl("create job report-29876540 --from=cronjob/report -n " + namespace.name());
    }

    @AfterAll
    void remove() {
        namespace.close();
    }

    @Test
    void anAgentLabelsItsOwnPod() {
        assertThat(send(token(AGENT), "PATCH", "pods/" + pod("db"), LABEL).status).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"plain", "db-backup"})
    void anAgentCannotPatchAForeignPod(String app) {
        String path = "pods/" + pod(app);
        long denials = cluster.guardPolicyDenials();

        Response response = send(token(AGENT), "PATCH", path, LABEL);

        System.out.printf("as %s: PATCH %s %s%n%d %s%n", AGENT, path(path), LABEL, response.status, response.body);
        assertDenied(response, "a guard's agent may change only the pods of its own workload");
        assertThat(cluster.guardPolicyDenials()).as("the count by which other tests see no denial")
                .isGreaterThan(denials);
    }

    @Test
    void anAgentCannotChangeTheImageOfItsOwnPod() {
        assertDenied(send(token(AGENT), "PATCH", "pods/" + pod("db"),
                "{\"spec\":{\"containers\":[{\"name\":\"main\",\"image\":\"other\"}]}}"),
                "a guard's agent may not change a pod's spec");
    }

    @Test
    void anAgentRenewsItsOwnTokenOnlyBoundToItsSecret() {
        String bound = TOKEN_REQUEST.replace("{}",
                "{\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"name\":\"" + AGENT + "\"}}");

        assertThat(send(token(AGENT), "POST", "serviceaccounts/" + AGENT + "/token", bound).status).isEqualTo(201);
        assertDenied(requestToken(token(AGENT), AGENT), "only tokens that are bound to its Secret");
    }

    /** A CronJob has no standbys, so its pods' account is a subject of the Role for its Lease. */
    @Test
    void onlyTheAgentWritesItsLease() {
        String agent = "guard.cronjob.report";
        String path = "/apis/coordination.k8s.io/v1/namespaces/" + namespace.name() + "/leases/" + agent;
        String lease = "{\"apiVersion\":\"coordination.k8s.io/v1\",\"kind\":\"Lease\",\"metadata\":{\"name\":\""
                + agent + "\"}}";
        String apply = path + "?fieldManager=test&dryRun=All";

        assertThat(curl(podToken("report"), path)).as("the pod's own account").contains("cannot get resource");

        // A manifest of version 0.4.0 binds that account to the agent's Role, so only the policy stops it.
        cluster.kubectl("create rolebinding released -n " + namespace.name() + " --role " + agent + " --serviceaccount "
                + namespace.name() + ":default");
        await("the binding is in force")
                .untilAsserted(() -> assertDenied(send(podToken("report"), "PATCH", apply, "apply-patch+yaml", lease),
                        "may write a guard's Lease"));
        assertThat(send(token(agent), "PATCH", apply, "apply-patch+yaml", lease).status).isIn(200, 201);
    }

    @ParameterizedTest
    @CsvSource({"deployment, db", "deployment, db-backup", "deployment, " + LONG_NAME, "statefulset, queue",
        "cronjob, report"})
    void aPodGetsATokenOfItsAgent(String kind, String app) {
        assertThat(requestToken(podToken(app), "guard." + kind + "." + app).status).isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"db-backup, guard.deployment.db", "db, guard.deployment.db-backup", "plain, guard.deployment.db",
        "queue-backup, guard.statefulset.queue"})
    void aPodWithTheSameAccountGetsNoTokenOfAnotherAgent(String app, String agent) {
        assertDenied(requestToken(podToken(app), agent), "only the pods of a guarded workload may request tokens");
    }

    @Test
    void aTokenOfNoPodGetsNoTokenOfAnAgent() {
        assertDenied(requestToken(token("default"), AGENT), "only the pods of a guarded workload may request tokens");
    }

    @Test
    void anAgentsLeaseRequestsHaveTheirOwnPriorityLevel() {
        String uid = cluster.kubectl("get prioritylevelconfiguration highlander-leases -o jsonpath={.metadata.uid}");

        assertThat(
                curl(token(AGENT), "/apis/coordination.k8s.io/v1/namespaces/" + namespace.name() + "/leases/" + AGENT,
                        "--include"))
                .containsIgnoringCase("X-Kubernetes-Pf-Prioritylevel-Uid: " + uid);
    }

    private static void assertDenied(Response response, String message) {
        assertThat(response.body).contains("ValidatingAdmissionPolicy", message);
        assertThat(response.status).isEqualTo(403);
    }

    private String pod(String app) {
        return Cluster
                .name(await("a pod of " + app).until(() -> namespace.pods(app), pods -> !pods.isEmpty()).getFirst());
    }

    private String token(String account, String... options) {
        return cluster.kubectl("create token " + account + " -n " + namespace.name(), options).strip();
    }

    /** A bound token, as the kubelet would request for the pod. */
    private String podToken(String app) {
        return token("default", "--bound-object-kind=Pod", "--bound-object-name=" + pod(app));
    }

    private Response requestToken(String token, String account) {
        return send(token, "POST", "serviceaccounts/" + account + "/token", TOKEN_REQUEST);
    }

    private Response send(String token, String method, String resource, String body) {
        return send(token, method, path(resource), method.equals("PATCH") ? "strategic-merge-patch+json" : "json",
                body);
    }

    private Response send(String token, String method, String path, String type, String body) {
        String output = curl(token, path, "--request", method, "--data", body, "--write-out", "%{http_code}",
                "--header", "Content-Type: application/" + type);
        int end = output.length() - 3;
        return new Response(Integer.parseInt(output.substring(end)), output.substring(0, end));
    }

    private String path(String resource) {
        return "/api/v1/namespaces/" + namespace.name() + "/" + resource;
    }

    private String curl(String token, String path, String... options) {
        List<String> words = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", "--cacert",
                cluster.client().getConfiguration().getCaCertFile(), "--oauth2-bearer", token,
                cluster.client().getMasterUrl() + path.substring(1)));
        words.addAll(List.of(options));
        return Command.run("", words).succeeded();
    }

    private static String replicated(String kind, String name) {
        return """
                ---
                apiVersion: apps/v1
                kind: %s
                metadata: {name: %s}
                spec: {replicas: 2, selector: {matchLabels: {app: %2$s}}, template: %s}
                """.formatted(kind, name, template(name, "Always"));
    }

    private static String template(String app, String restartPolicy) {
        return ("{metadata: {labels: {app: %s}}, spec: {nodeSelector: {no-such: node}, restartPolicy: %s,"
                + " containers: [{name: main, image: 'busybox:1.36', command: [sleep, '1000']}]}}")
                .formatted(app, restartPolicy);
    }
}
