package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.e2e.generated.Testbed;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby has version 1 of a tag that has moved. Version 2 has run and is down now, and no controller runs. */
@ExtendWith(EndToEnd.class)
class OutdatedStandbyTest {
    private static final String IMAGE_0_5_0 = "k8-highlander:released-945ba73a";
    private static final String STANDBY = "highlander.plexobject.io/standby";
    private static final String LABEL = "highlander.plexobject.io/guard: 'true'";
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
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {Release.IMAGE, IMAGE_0_5_0})
    void aStandbyThatIsLeftBehindInAMoveToTheLabelDoesNotTakeOver(String agent) throws IOException {
        release.apply(inject(manifest("", ""), "--image", agent, "--standbys", "1"));
        await("a holder and a standby")
                .until(() -> pods("app=web").stream().filter(Readiness::isPodReady).count() == 2);

        registry.setStable(2);
        release.apply(manifest(LABEL, ""));
        awaitServing(2);
        release.controllers().assertNoCrashOrDenial();
        release.controllers().stop();
        assertOnlyVersion2Follows();
    }

    @Test
    void aStandbyThatARejectedManifestHasCreatedDoesNotTakeOver() throws IOException {
        String old = inject(manifest("", ""), "--image", Release.IMAGE, "--standbys", "1");
        release.apply(inject(manifest("", ""), "--image", Release.IMAGE));
        awaitServing(1);
        registry.setStable(2);
        cluster.kubectl("label nodes --all version-2=fits");
        release.apply(inject(manifest("", "version-2: fits"), "--image", Release.IMAGE));
        awaitServing(2);

        release.controllers().stop();
        cluster.kubectl("label nodes --all version-2-");
        deletePrimaryPod();
        assertThatThrownBy(() -> release.apply(old)).hasMessageContaining("failed calling webhook");
        await("the standby has started")
                .until(() -> pods(STANDBY).stream().anyMatch(pod -> pod.getStatus().getPhase().equals("Running")));
        assertOnlyVersion2Follows();
    }

    private void assertOnlyVersion2Follows() throws IOException {
        deletePrimaryPod();
        await("no older version starts").during(TAKE_OVER).failFast(() -> assertThat(versions()).isSorted())
                .until(() -> versions().getLast().equals("2"));
        System.out.println("versions " + versions());
        assertThat(witness.overlaps()).isZero();
    }

    private void deletePrimaryPod() {
        cluster.kubectl("delete pods -l app=web,!" + STANDBY + " -n " + release.namespace());
    }

    private void awaitServing(long version) {
        EpochService web = new EpochService(cluster, release.namespace(), "web");
        await("version " + version + " serves").until(() -> web.request().orElse(0) == version);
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

    private String manifest(String label, String nodeSelector) {
        return """
                apiVersion: v1
                kind: Service
                metadata: {name: web}
                spec: {selector: {app: web}, ports: [{port: 8000}]}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  strategy: {type: Recreate}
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
                          args: [sh, -c, 'eval "$0"; echo $VERSION | tee -a /witness/versions >/tmp/index.html; exec httpd -f -p 8000 -h /tmp', %s]
                          volumeMounts: [%s]
                          readinessProbe: {httpGet: {port: 8000}, periodSeconds: 1, timeoutSeconds: 5}
                """
                .formatted(label, nodeSelector, witness.volume(), Testbed.VERSIONED_IMAGE, witness.command(),
                        witness.mount());
    }
}
