package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.generated.Testbed;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A tag has moved from version 1 to version 2, which has served. No standby may bring version 1 back, also while no controller runs. */
@ExtendWith(EndToEnd.class)
class OutdatedStandbyTest {
    private static final String STANDBY = "highlander.plexobject.io/standby";
    private static final String LABEL = "highlander.plexobject.io/guard: 'true'";
    private static final String VERSION_2_FITS = "version-2: fits";
    /** Longer than a standby leaves a free lease to its primary. */
    private static final Duration TAKE_OVER = Duration.ofSeconds(45);

    private final Cluster cluster;
    private final VersionedRegistry registry;
    private final Release release;
    private final Witness witness;

    OutdatedStandbyTest(Cluster cluster) {
        this.cluster = cluster;
        cluster.reset();
        registry = new VersionedRegistry(cluster);
        release = Release.installWithRegistry(cluster, "outdated");
        witness = new Witness(cluster);
        cluster.kubectl("label nodes --all --overwrite version-2=fits");
    }

    @AfterEach
    void close() {
        registry.close();
        cluster.kubectl("label nodes --all version-2-");
    }

    @Test
    void aStandbyThatIsLeftBehindInAMoveToTheLabelDoesNotTakeOver() throws IOException {
        release.apply(inject(deployment(""), "--image", Release.IMAGE, "--standbys", "1"));
        awaitReadyPods(2);

        registry.setStable(2);
        cluster.kubectl(
                "annotate deployment/web inject.highlander.plexobject.io/pin-image=true -n " + release.namespace());
        release.apply(deployment(LABEL));
        awaitServing(2);
        stopControllers();
        stopVersion2("app=web,!" + STANDBY);
        assertOnlyVersion2Follows();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void aStandbyThatHasMissedTheUpdateDoesNotTakeOver(String kind) throws IOException {
        release.apply(inject(manifest(kind, "", ""), "--image", Release.IMAGE, "--standbys", "1"));
        awaitReadyPods(2);
        registry.setStable(2);
        String update = inject(manifest(kind, "", VERSION_2_FITS), "--image", Release.IMAGE, "--standbys", "1");
        stopControllers();

        List<String> agent = List
                .of(NodeProcesses.agentOf(cluster, release.namespace(), Cluster.name(pods(STANDBY).getFirst())));
        NodeProcesses.signal("STOP", agent);
        try {
            Command.run(update, List.of("kubectl", "apply", "-f", "-", "-n", release.namespace(), "-l", "!" + STANDBY))
                    .succeeded();
            awaitServing(2);
            stopVersion2("app=web,!" + STANDBY);
        } finally {
            NodeProcesses.signal("CONT", agent);
        }
        assertOnlyVersion2Follows();
    }

    @Test
    void anOldPodThatAStalledRolloutHasKeptDoesNotTakeOver() throws IOException {
        release.apply(service("", ""));
        awaitReadyPods(3);
        registry.setStable(2);
        // Only one pod with this port fits on the node, so the rollout replaces two of the three.
        release.apply(service(VERSION_2_FITS, "{containerPort: 8001, hostPort: 18001}"));
        awaitServing(2);
        await("the rollout stalls")
                .until(() -> pods("app=web").stream().anyMatch(pod -> pod.getSpec().getNodeName() == null));

        stopControllers();
        stopVersion2("version-2");
        assertOnlyVersion2Follows();
    }

    /** The next pod of version 2 stays at its scheduling gate, so the rollout keeps a pod of version 1. */
    @Test
    void anOldPodOfADeclaredServiceDoesNotTakeOverIfTheUpdateServesWithoutAController() throws IOException {
        release.apply(service("", ""));
        awaitReadyPods(3);
        awaitServing(1);
        Path delay = Files.createFile(witness.directory().resolve("delay"));
        registry.setStable(2);
        release.apply(service(VERSION_2_FITS, ""));
        awaitStarted("2");
        stopControllers();
        Files.delete(delay);
        awaitServing(2);

        stopVersion2("version-2");
        assertOnlyVersion2Follows();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Deployment  | minReadySeconds: 500                            | {"spec": {"minReadySeconds": 0}}
            StatefulSet | updateStrategy: {rollingUpdate: {partition: 2}} | {"spec": {"updateStrategy": {"rollingUpdate": {"partition": 0}}}}
            """)
    void aReplicaThatTheUpdateHasNotReachedDoesNotTakeOverAndLetsItFinish(String kind, String stall, String resume)
            throws IOException {
        String[] options = {"--image", Release.IMAGE, "--standbys", "2", "--keep-replicas"};
        String object = kind + "/web -n " + release.namespace();
        release.apply(inject(manifest(kind, "", "", ""), options));
        awaitReadyPods(3);
        awaitServing(1);
        registry.setStable(2);
        String update = inject(manifest(kind, stall, VERSION_2_FITS, VERSION_2_FITS), options);
        stopControllers();
        release.apply(update);
        awaitServing(2);

        // It is created again with version 1, and is then younger than the holder.
        cluster.client().resource(pods("app=web,!version-2").getFirst()).withTimeout(1, TimeUnit.MINUTES).delete();
        awaitReadyPods(3);
        stopVersion2("version-2");
        assertOnlyVersion2Follows();

        cluster.kubectl("label nodes --all version-2=fits");
        cluster.kubectl("patch " + object + " --type merge -p", resume);
        await("the update finishes").until(() -> pods("app=web,!version-2").isEmpty());
        awaitServing(2);
        assertThat(versions()).isSorted();
    }

    /** The leader replaces the standby first, and is stopped before it can replace the holder. */
    @Test
    void theOldPodOfAProcessDoesNotTakeOverInAnUpdateThatNoControllerFinishes() throws IOException {
        release.apply(process(""));
        awaitRunningPods(2);
        awaitStarted("1");
        cluster.kubectl("label nodes --all version-2-");
        registry.setStable(2);
        release.apply(process(VERSION_2_FITS));
        await("a standby of version 2").until(() -> !pods("version-2").isEmpty());
        stopControllers();
        cluster.kubectl("label nodes --all version-2=fits");
        awaitRunningPods(2);

        cluster.kubectl("annotate lease/guard.process.web guard.highlander.plexobject.io/switchover=* -n "
                + release.namespace());
        awaitStarted("2");
        await("version 2 runs for a while").during(Duration.ofSeconds(10))
                .until(() -> versions().getLast().equals("2"));
        stopVersion2("version-2");
        assertOnlyVersion2Follows();
    }

    private void assertOnlyVersion2Follows() throws IOException {
        await("no older version starts").during(TAKE_OVER).failFast(() -> assertThat(versions()).isSorted())
                .until(() -> versions().getLast().equals("2"));
        System.out.println("versions " + versions());
        assertThat(witness.overlaps()).isZero();
    }

    private void stopControllers() {
        release.controllers().assertNoCrashOrDenial();
        release.controllers().stop();
    }

    /** Deletes its pods, which get no replacement: it would find no node, or need a controller. */
    private void stopVersion2(String selector) {
        cluster.kubectl("label nodes --all version-2-");
        cluster.kubectl("delete pods -l " + selector + " -n " + release.namespace());
    }

    private void awaitReadyPods(int count) {
        await(count + " ready pods")
                .until(() -> pods("app=web").stream().filter(Readiness::isPodReady).count() == count);
    }

    /** The standby of a process is never ready. */
    private void awaitRunningPods(int count) {
        await(count + " running pods").until(() -> pods("app=web").stream()
                .filter(pod -> pod.getStatus().getPhase().equals("Running")).count() == count);
    }

    private void awaitServing(long version) {
        EpochService web = new EpochService(cluster, release.namespace(), "web");
        await("version " + version + " serves").until(() -> web.request().orElse(0) == version);
    }

    private void awaitStarted(String version) {
        await("version " + version + " starts").ignoreExceptions().until(() -> versions().contains(version));
    }

    private List<String> versions() throws IOException {
        return Files.readAllLines(witness.directory().resolve("versions"));
    }

    private List<Pod> pods(String selector) {
        return cluster.pods(release.namespace(), selector);
    }

    private String inject(String manifest, String... options) {
        return VersionedRegistry.inject(release.controllers(), manifest, options);
    }

    private String deployment(String label) {
        return manifest("Deployment", label, "");
    }

    private String manifest(String kind, String label, String nodeSelector) {
        return manifest(kind, kind.equals("Deployment") ? "strategy: {type: Recreate}" : "", label, nodeSelector);
    }

    private String manifest(String kind, String field, String label, String nodeSelector) {
        return """
                apiVersion: v1
                kind: Service
                metadata: {name: web}
                spec: {selector: {app: web}, ports: [{port: 8000}]}
                ---
                apiVersion: apps/v1
                kind: %s
                metadata: {name: web}
                spec:
                  %s
                  %s
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata:
                      labels: {app: web, %s}
                    spec:
                      terminationGracePeriodSeconds: 2
                      nodeSelector: {%s}
                      volumes: [%s]
                      containers:
                        - name: main
                          image: %sstable
                          args: %s
                          volumeMounts: [%s]
                          readinessProbe: {httpGet: {port: 8000}, periodSeconds: 1, timeoutSeconds: 5}
                """.formatted(kind, kind.equals("Deployment") ? "" : "serviceName: web", field, label,
                nodeSelector, witness.volume(), Testbed.VERSIONED_IMAGE, arguments(), witness.mount());
    }

    private String service(String nodeSelector, String ports) {
        return declared("WorkloadService", nodeSelector, ports) + """
                  replicas: 1
                  guard: {standbys: 2}
                  healthCheckPath: /
                  ports: [{name: http, containerPort: 8000, servicePort: 8000}]
                """;
    }

    private String process(String nodeSelector) {
        return declared("WorkloadProcess", nodeSelector, "") + """
                  restartPolicy: Always
                  guard: {standbys: 1}
                """;
    }

    /** The node selector is also a label of its pods. */
    private String declared(String kind, String nodeSelector, String ports) {
        return """
                apiVersion: highlander.plexobject.io/v1
                kind: %s
                metadata: {name: web, labels: {highlander.plexobject.io/tenant: %s}}
                spec:
                  image: %sstable
                  args: %s
                  gracePeriod: 2s
                  template:
                    metadata: {labels: {%5$s}}
                    spec: {nodeSelector: {%5$s}, volumes: [%6$s], containers: [{name: main, ports: [%7$s], volumeMounts: [%8$s]}]}
                """
                .formatted(kind, release.name(), Testbed.VERSIONED_IMAGE, arguments(), nodeSelector, witness.volume(),
                        ports, witness.mount());
    }

    /** The program does not serve while the file {@code delay} exists. */
    private String arguments() {
        return "[sh, -c, 'eval \"$0\"; echo $VERSION | tee -a /witness/versions >/tmp/index.html;"
                + " while [ -e /witness/delay ]; do sleep 1; done; exec httpd -f -p 8000 -h /tmp', "
                + witness.command() + "]";
    }
}
