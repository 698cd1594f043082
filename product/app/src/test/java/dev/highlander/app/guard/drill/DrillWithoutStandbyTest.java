package dev.highlander.app.guard.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.Main;
import dev.highlander.guard.internal.Drill;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A StatefulSet of one pod on {@code node-1}, with a ReadWriteOnce volume. The test plays agents, controller and scheduler. */
class DrillWithoutStandbyTest {
    private static final String LEASE = "guard.statefulset.db";
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);
    private static final String CONTROLLERS_OFFER = "controller,place,id,127.0.0.1,1,node-2,zone";
    private static final String CORDON = "{\"spec\": {\"unschedulable\": true}}";

    private final Instant renewed = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final TestCluster cluster = TestCluster
            .start(TestCluster.Options.defaults().withNodeStreams((_, _) -> holdersLog()));
    private final KubernetesClient client = cluster.client();
    private final RemoteLeaseObject lease = new RemoteLeaseObject(new ClientApi(client, Duration.ofMinutes(1)),
            "default", LEASE);
    private final StringBuilder log = new StringBuilder();
    private volatile String nextNode = "node-2";

    @BeforeEach
    void start() throws IOException {
        for (String node : List.of("node-1", "node-2")) {
            create("{apiVersion: v1, kind: Node, metadata: {name: %1$s, labels: {host: %1$s}}, status: {allocatable: {pods: '1'}, conditions: [{type: Ready, status: 'True'}]}}"
                    .formatted(node));
            client.nodes().withName(node).patch(MERGE, "{\"spec\": {\"taints\": null}}");
        }
        create("{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], cinder: {volumeID: '1'}}}");
        create("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: default}, spec: {volumeName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
        StatefulSet set = client.getKubernetesSerialization().unmarshal(
                """
                        apiVersion: apps/v1
                        kind: StatefulSet
                        metadata: {name: db, namespace: default}
                        spec:
                          selector: {matchLabels: {app: db}}
                          template:
                            metadata: {labels: {app: db}}
                            spec:
                              volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
                              containers: [{name: main, image: db, command: [serve], volumeMounts: [{name: data, mountPath: /data}]}]
                        """,
                StatefulSet.class);
        PodSpec pod = set.getSpec().getTemplate().getSpec();
        GuardedPod.applyTo(pod, pod.getContainers().getFirst(),
                new GuardSettings(LEASE, Duration.ofSeconds(15), false, false, "", "guard", Optional.empty()),
                Map.of());
        client.resource(set).create();
        startHolder("node-1", "old", renewed);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void theReportSaysThatTheVolumeHasMovedAndWhatALostNodeNeeds() throws IOException {
        assertThat(drill(0)).containsPattern("Ready:     again after \\d+ s").contains("Overlap:   0.0 s",
                "claim data moved from node-1 to node-2", "that claim data leaves a lost node",
                "highlander doctor", "PASSED");
    }

    @Test
    void aPodThatReturnsToItsNodeFailsTheDrill() throws IOException {
        nextNode = "node-1";
        assertThat(drill(1)).contains("FAILED: db-0 took over on the same node").doesNotContain("Volume:");
    }

    @Test
    void aVolumeThatIsTiedToTheNodeIsRefusedUnlessThatIsAllowed() throws IOException {
        client.persistentVolumes().withName("disk").patch(MERGE, """
                {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [
                  {"matchExpressions": [{"key": "host", "operator": "In", "values": ["node-1"]}]}]}}}}""");
        assertRefused("no other node can mount claim data");
        nextNode = "node-1";
        assertThat(drill(0, "--allow-same-node")).contains("Warning:   db-0 took over on the same node");
    }

    @Test
    void aFullOrCordonedClusterIsRefused() throws IOException {
        create("{apiVersion: v1, kind: Pod, metadata: {name: other, namespace: default}, spec: {nodeName: node-2, containers: [{name: main, image: i}]}}");
        assertRefused("no other node has room");
        client.nodes().withName("node-2").patch(MERGE, CORDON);
        assertRefused("no other node is ready");
        client.nodes().withName("node-1").patch(MERGE, CORDON);
        assertRefused("node-1 takes no new pod", "--allow-same-node", "--without-standby");
    }

    @Test
    void aTemplateThatNamesItsNodeIsRefused() throws IOException {
        client.apps().statefulSets().inNamespace("default").withName("db").patch(MERGE,
                "{\"spec\": {\"template\": {\"spec\": {\"nodeName\": \"node-1\"}}}}");
        assertRefused("its template names node-1");
    }

    @Test
    void aPodThatTheControllerWouldLeaveAloneIsAlwaysRefused() throws IOException {
        client.persistentVolumes().withName("disk").patch(MERGE, "{\"spec\": {\"accessModes\": [\"ReadWriteMany\"]}}");
        assertRefused("claim data is unfenced", "--allow-same-node", "--without-standby");
    }

    @Test
    void aClaimThatAnotherPodUsesIsAlwaysRefused() throws IOException {
        create("{apiVersion: v1, kind: Pod, metadata: {name: backup, namespace: default}, spec: {nodeName: node-1, containers: [{name: main, image: i}],"
                + " volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}");
        assertRefused("pod backup also uses claim data", "--allow-same-node", "--without-standby");
    }

    @Test
    void anOrdinalBehindOneThatIsNotReadyIsRefused() {
        StatefulSet set = client.apps().statefulSets().inNamespace("default").withName("db").require();
        PodSpec spec = new PodSpecBuilder().withNodeName("node-2").addNewContainer().withName("main").withImage("db")
                .withCommand("serve").endContainer().build();
        GuardedPod.applyTo(spec, spec.getContainers().getFirst(),
                new GuardSettings(LEASE, Duration.ofSeconds(15), true, false, "", "guard", Optional.empty()), Map.of());
        Pod second = client.resource(podOf(set, "db-1").withSpec(spec).build()).create();
        assertThat(new PodReplacement(client, second).obstacle().orElse("")).doesNotContain("db-0");

        client.pods().inNamespace("default").withName("db-0").subresource("status").patch(MERGE,
                "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"False\"}]}}");
        assertThat(new PodReplacement(client, second).obstacle())
                .contains("its StatefulSet creates no pod until db-0 is ready");
    }

    @Test
    void aDrillWithoutADetectedControllerRequiresAFlag() throws IOException {
        assertThat(lease.write(lease.read().orElseThrow().with(Field.WITNESS_OFFERS, ""))).isPresent();
        assertRefused("shows no controller");
        assertThat(drill(0, "--without-standby")).contains("PASSED");
    }

    private void assertRefused(String reason, String... options) throws IOException {
        assertThat(drill(1, options)).contains(reason).containsIgnoringCase("nothing was stopped");
        assertThat(log).isEmpty();
    }

    private String drill(int exitCode, String... options) throws IOException {
        StringWriter output = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true))
                .execute(Stream.concat(Stream.of("drill", "db", "--yes", "--timeout", "1m", "--kubeconfig",
                        cluster.kubeconfig().toString()), Stream.of(options)).toArray(String[]::new));
        assertThat(code).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }

    /** Everybody takes a step whenever the log is read. */
    private synchronized InputStream holdersLog() throws IOException {
        if (log.isEmpty() && "old".equals(client.leases().inNamespace("default").withName(LEASE).require()
                .getMetadata().getAnnotations().get(Drill.ANNOTATION))) {
            log.append(renewed + " " + Drill.STARTED + "old\n");
        } else if (!log.isEmpty() && log.indexOf(Drill.STOPPED) < 0) {
            log.append(renewed.plusSeconds(14) + " " + Drill.STOPPED + "old\n");
            client.pods().inNamespace("default").withName("db-0").withGracePeriod(0).delete();
            startHolder(nextNode, "new", renewed.plusSeconds(24));
        }
        return new ByteArrayInputStream(log.toString().getBytes(StandardCharsets.UTF_8));
    }

    private void startHolder(String node, String claim, Instant at) throws IOException {
        StatefulSet set = client.apps().statefulSets().inNamespace("default").withName("db").require();
        Pod pod = client.resource(podOf(set, "db-0").withSpec(set.getSpec().getTemplate().getSpec()).editSpec()
                .withNodeName(node).endSpec().build()).create();
        client.resource(pod).subresource("status").patch(MERGE,
                "{\"status\": {\"phase\": \"Running\", \"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]}}");
        String time = at.toString().replace("Z", ".000000Z");
        assertThat(lease.write(new LeaseRecord(lease.read().map(LeaseRecord::version).orElse(""),
                Map.of(Field.HOLDER, "db-0", Field.POD_UID, pod.getMetadata().getUid(), Field.NODE, node, Field.CLAIM,
                        claim, Field.EPOCH, Long.toString(at.getEpochSecond()), Field.DURATION_MILLIS, "15000",
                        Field.ACQUIRED, time, Field.RENEWED, time, Field.WITNESS_OFFERS,
                        CONTROLLERS_OFFER))))
                .isPresent();
    }

    private static PodBuilder podOf(StatefulSet set, String name) {
        return new PodBuilder().withNewMetadata().withName(name).withNamespace("default").addToLabels("app", "db")
                .addNewOwnerReference().withApiVersion("apps/v1").withKind("StatefulSet").withName("db")
                .withUid(set.getMetadata().getUid()).endOwnerReference().endMetadata();
    }

    private void create(String object) {
        client.resource("---\n" + object).create();
    }
}
