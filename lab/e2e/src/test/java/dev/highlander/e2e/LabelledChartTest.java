package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.e2e.generated.Testbed;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A chart that is guarded by the label, under the default install on three nodes. Prints what its client has seen. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.THREE_NODES)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class LabelledChartTest {
    private static final String LABELLED = "podLabels: {highlander.plexobject.io/guard: 'true'}\n";
    private static final Duration MARGIN = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final VersionedRegistry registry;
    private final Release release;
    private final Witness witness;
    private final Path chart;

    LabelledChartTest(Cluster cluster) {
        this.cluster = cluster;
        cluster.reset();
        registry = new VersionedRegistry(cluster);
        release = Release.installWithRegistry(cluster, "labelled");
        witness = new Witness(cluster);
        chart = cluster.newDirectory("chart-");
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void failsOverLikeInjectedTwinAndFollowsValueChanges() throws IOException {
        writeChart("StatefulSet", "serviceName: app");
        scheduleOnlyOn(Cluster.NODE);
        upgrade(LABELLED + "version: 1");
        Witness twinsWitness = new Witness(cluster);
        installTwin(twinsWitness);
        EpochService app = new EpochService(cluster, release.namespace(), "app");
        EpochService twin = new EpochService(cluster, release.namespace(), "twin");
        release.controllers().awaitHealthy("app", "twin");
        pullOnEveryNode();

        registry.setDown(true);
        List<Duration> extra = new ArrayList<>();
        for (int round = 1; round <= 3; round++) {
            extra.add(cut("node-" + round, "node-" + (round % 3 + 1), app, twin));
        }
        registry.setDown(false);
        cluster.kubectl("uncordon -l kubernetes.io/hostname");

        step("new image", app, 2, () -> upgrade(LABELLED + "version: 2"));
        registry.setDown(true);
        assertThatThrownBy(() -> upgrade(LABELLED + "version: 3")).hasMessageContaining("is not known");
        step("rollback without the registry", app, 1,
                () -> Command.run("", List.of("helm", "rollback", "app", "1", "-n", release.namespace())).succeeded());
        assertThat(cluster.kubectl("get pod app-0 -o yaml -n " + release.namespace())).contains("highlander-gate");

        release.controllers().stop();
        step("label removed without a controller", app, 1, () -> upgrade("version: 1"));
        assertThat(cluster.kubectl("get pod app-0 -o yaml -n " + release.namespace()))
                .doesNotContain("highlander-gate");
        assertOnlyLabelledPodsNeedThem();
        System.out.printf("%d starts, %d overlaps%n", witness.starts(), witness.overlaps());
        assertThat(witness.overlaps() + twinsWitness.overlaps()).isZero();
        assertThat(extra.stream().sorted().toList().get(1)).as("the median of %s", extra).isLessThanOrEqualTo(MARGIN);
    }

    @Test
    void aDeploymentIsScaledAndReturnsToRollingUpdates() throws IOException {
        writeChart("Deployment", "strategy: {type: {{ .Values.strategy }} }");
        upgrade("version: 1\nstrategy: Recreate");
        EpochService app = new EpochService(cluster, release.namespace(), "app");
        assertThatThrownBy(() -> upgrade(LABELLED + "version: 1\nstrategy: RollingUpdate"))
                .hasMessageContaining("expected `Recreate`");
        step("label added", app, 1, () -> upgrade(LABELLED + "version: 1\nstrategy: Recreate"));

        scale("deployment/app", 2);
        Cluster.await("a warning")
                .until(() -> cluster.kubectl("get events -n " + release.namespace()).contains("all but one wait"));
        step("scaled to 0 and 1", app, 1, () -> {
            scale("deployment/app", 0);
            Cluster.await("no pod").until(() -> cluster.pods(release.namespace(), "app=app").isEmpty());
            scale("deployment/app", 1);
        });
        step("label removed", app, 2, () -> upgrade("version: 2\nstrategy: RollingUpdate"));
        assertThat(witness.overlaps()).isZero();

        assertThat(cluster.tryKubectl("patch mutatingwebhookconfiguration " + new Webhooks(release).name()
                + " --type=json --as=system:serviceaccount:labelled-system:labelled",
                "--patch=[{\"op\": \"remove\", \"path\": \"/webhooks/0/objectSelector\"}]").errors())
                .contains("only the caBundle");
        release.controllers().assertNoCrashOrDenial();
    }

    @Test
    void onlyTheOrdinalOnALostNodeMoves() throws IOException {
        writeChart("StatefulSet", "replicas: 3\n  serviceName: app\n  podManagementPolicy: Parallel");
        upgrade(LABELLED + "version: 1");
        release.controllers().awaitHealthy("app");
        awaitWitnesses();
        List<Pod> before = cluster.pods(release.namespace(), "app=app");
        String node = before.getLast().getSpec().getNodeName();
        long lost = before.stream().filter(pod -> pod.getSpec().getNodeName().equals(node)).count();

        cluster.script("cut", List.of(node));
        try {
            Cluster.await("the lost ordinals run again").until(() -> witness.starts() >= 3 + lost);
        } finally {
            cluster.script("reconnect", List.of(node));
        }
        release.controllers().awaitHealthy("app");
        assertThat(witness.starts()).isEqualTo(3 + lost);
        System.out.print(release.controllers().highlander("describe app"));
    }

    @Test
    void aRollbackAndTheRemovalOfAPinNeedNoControllerAfterATagHasMoved() throws IOException {
        writeChart("StatefulSet", "serviceName: app");
        scheduleOnlyOn(Cluster.NODE);
        upgrade("version: stable");
        EpochService app = new EpochService(cluster, release.namespace(), "app");
        app.awaitEpochAbove(0);
        Controllers controllers = release.controllers();
        Supplier<String> inject = () -> VersionedRegistry.inject(controllers,
                manifest("twin", "StatefulSet", "serviceName: twin", "", "stable", new Witness(cluster)), "--image",
                Release.IMAGE);
        String first = inject.get();
        release.apply(first);

        registry.setStable(2);
        step("label added after the tag has moved", app, 2, () -> {
            cluster.kubectl("annotate statefulset/app inject.highlander.plexobject.io/pin-image=true -n "
                    + release.namespace());
            upgrade(LABELLED + "version: stable");
        });
        release.apply(inject.get());
        EpochService twin = new EpochService(cluster, release.namespace(), "twin");
        twin.awaitEpochAbove(1);
        controllers.assertNoCrashOrDenial();

        controllers.stop();
        release.apply(first);
        Cluster.await("the injected twin is rolled back").until(() -> twin.request().orElse(0) == 1);
        step("label removed, so the node's cached tag runs", app, 1, () -> upgrade("version: stable"));
        cluster.kubectl("uncordon -l kubernetes.io/hostname");
    }

    /** Returns how much longer than its twin the labelled workload was down. */
    private Duration cut(String node, String next, EpochService app, EpochService twin) {
        Cluster.await(node + " serves the webhook").until(() -> new Webhooks(release).serving().stream()
                .anyMatch(pod -> pod.getSpec().getNodeName().equals(node)));
        awaitWitnesses();
        scheduleOnlyOn(next);
        assertThat(cluster.pods(release.namespace(), "app")).extracting(pod -> pod.getSpec().getNodeName())
                .containsOnly(node);
        try (ServiceClient ofApp = new ServiceClient(app); ServiceClient ofTwin = new ServiceClient(twin)) {
            awaitResponse(ofApp);
            awaitResponse(ofTwin);
            int starts = witness.starts();
            cluster.script("cut", List.of(node));
            try {
                Cluster.await("a successor").until(() -> witness.starts() > starts);
                awaitResponse(ofApp);
                awaitResponse(ofTwin);
            } finally {
                cluster.script("reconnect", List.of(node));
            }
            System.out.printf("%s cut off: down for %s, the injected twin for %s%n", node, seconds(ofApp),
                    seconds(ofTwin));
            return ofApp.longestGap().minus(ofTwin.longestGap());
        }
    }

    private void step(String what, EpochService app, long version, Runnable change) {
        try (ServiceClient client = new ServiceClient(app)) {
            awaitResponse(client);
            int starts = witness.starts();
            change.run();
            Cluster.await(what).until(() -> witness.starts() > starts);
            awaitResponse(client);
            System.out.printf("%s: down for %s, versions %s%n", what, seconds(client), client.epochs());
            assertThat(client.epochs()).last().isEqualTo(version);
        }
    }

    private void assertOnlyLabelledPodsNeedThem() {
        String run = "run other --image=busybox:1.36 --dry-run=server -n " + release.namespace();
        List<String> calls = webhookCalls();
        cluster.kubectl(run);
        cluster.kubectl("create deployment other --image=busybox:1.36 --dry-run=server -n " + release.namespace());
        assertThat(webhookCalls()).isNotEmpty().isEqualTo(calls);

        String labelled = run + " -l highlander.plexobject.io/guard=true";
        assertThat(cluster.tryKubectl(labelled).errors()).contains("failed calling webhook");
        cluster.kubectl("delete mutatingwebhookconfiguration " + new Webhooks(release).name());
        Cluster.await("the policy's rejection")
                .until(() -> cluster.tryKubectl(labelled).errors().contains("must be guarded"));
    }

    private List<String> webhookCalls() {
        return cluster.kubectl("get --raw /metrics").lines()
                .filter(line -> line.startsWith("apiserver_admission_webhook_request_total")).toList();
    }

    private void awaitWitnesses() {
        cluster.kubectl("wait --for=condition=Ready --timeout=3m nodes --all");
        cluster.awaitWitnesses(release.namespace(), 3);
    }

    private void installTwin(Witness twinsWitness) {
        Controllers controllers = release.controllers();
        release.apply(Command.run(manifest("twin", "StatefulSet", "serviceName: twin", "", "1", twinsWitness),
                List.of("kubectl", "exec", "--stdin", "-n", controllers.namespace(), controllers.leader(), "--",
                        "highlander", "inject",
                        "--image", Release.IMAGE, "--entrypoint", "main=[\"env\", \"VERSION=1\"]"))
                .succeeded());
    }

    private void pullOnEveryNode() {
        for (String node : cluster.nodes()) {
            release.apply("""
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: pull-%1$s, labels: {pull: 'true'}}
                    spec: {nodeName: %1$s, restartPolicy: Never, containers: [{name: main, image: '%2$s1'}]}
                    """.formatted(node, Testbed.VERSIONED_IMAGE));
        }
        cluster.kubectl(
                "wait pods -l pull --for=jsonpath={.status.phase}=Succeeded --timeout=2m -n " + release.namespace());
    }

    private void scheduleOnlyOn(String node) {
        cluster.kubectl("cordon -l kubernetes.io/hostname!=" + node);
        cluster.kubectl("uncordon " + node);
    }

    private void scale(String object, int replicas) {
        cluster.kubectl("scale " + object + " --replicas=" + replicas + " -n " + release.namespace());
    }

    private void upgrade(String values) {
        cluster.helm("upgrade --install app " + chart + " -n " + release.namespace(), values);
    }

    private void writeChart(String kind, String fields) throws IOException {
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: app, version: 1.0.0}");
        Files.writeString(Files.createDirectory(chart.resolve("templates")).resolve("all.yaml"),
                manifest("app", kind, fields, "{{ with .Values.podLabels }}{{ toYaml . }}{{ end }}",
                        "{{ .Values.version }}", witness));
    }

    /** The container has no command, and serves the version that its image's entry point sets. */
    private static String manifest(String name, String kind, String fields, String label, String version,
            Witness beats) {
        return """
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s}
                spec: {selector: {app: %1$s}, ports: [{port: 8000}]}
                ---
                apiVersion: apps/v1
                kind: %2$s
                metadata: {name: %1$s}
                spec:
                  %3$s
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata:
                      labels:
                        app: %1$s
                        %4$s
                    spec:
                      terminationGracePeriodSeconds: 2
                      volumes: [%5$s]
                      containers:
                        - name: main
                          image: %6$s
                          args: [sh, -c, 'eval "$0"; echo $VERSION >/tmp/index.html; exec httpd -f -p 8000 -h /tmp', %7$s]
                          volumeMounts: [%8$s]
                          readinessProbe: {httpGet: {port: 8000}, periodSeconds: 1, timeoutSeconds: 5}
                """
                .formatted(name, kind, fields, label, beats.volume(), Testbed.VERSIONED_IMAGE + version,
                        beats.command(), beats.mount());
    }

    private static void awaitResponse(ServiceClient client) {
        int before = client.responses();
        Cluster.await("a response").until(() -> client.responses() > before);
    }

    private static String seconds(ServiceClient client) {
        return String.format(Locale.ROOT, "%.1f s", client.longestGap().toMillis() / 1000.0);
    }
}
