package dev.highlander.workloads.injected.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.guard.storage.LateWrites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageWarningsTest {
    private static final String CLAIM = "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [%s], volumeName: disk}}],";

    private final Manifests manifests = new Manifests();

    @ParameterizedTest
    @CsvSource({"readinessProbe,1", "startupProbe,1", "readinessProbe,2", "startupProbe,2"})
    void aLongInitialDelayIsNamedWithOrWithoutAStandby(String probe, int replicas) {
        inject("Deployment", "replicas: " + replicas + ",", probe + ": {httpGet: {port: 80}, initialDelaySeconds: 30}",
                "");
        assertThat(manifests.warnings).last().asString().contains("a failover takes 30 s longer",
                "container app", "initialDelaySeconds", "failureThreshold");
    }

    @Test
    void shortDelaysGetNoOutageWarning() {
        inject("StatefulSet", "", "imagePullPolicy: Always,"
                + " readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 5},"
                + " livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 60}", "");
        assertThat(manifests.warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ReadWriteOnce", "ReadWriteMany"})
    void theClassOfAClaimIsNotKnownYet(String mode) {
        inject("StatefulSet", CLAIM.formatted(mode), "", "");
        assertThat(manifests.warnings).singleElement().asString().contains("the class of claim data is not known yet",
                "doctor --failover");
    }

    @ParameterizedTest
    @CsvSource({"1, '', a lost pod is left alone", "2, '', a standby takes over", "2, share, ''"})
    void anInlineShareGetsAWarningUntilItIsAccepted(int replicas, String accepted, String expected) {
        String _ = manifests.inject("""
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: app, annotations: {%s: '%s', inject.highlander.plexobject.io/standbys: '%s'}}
                spec:
                  selector: {matchLabels: {app: app}}
                  template:
                    metadata: {labels: {app: app}}
                    spec:
                      volumes: [{name: share, nfs: {server: files, path: /}}]
                      containers: [{name: app, image: app, command: [serve]}]
                """.formatted(LateWrites.ANNOTATION, accepted, replicas - 1));
        assertThat(manifests.warnings).filteredOn(warning -> warning.contains("volume share is unfenced"))
                .hasSize(expected.isEmpty() ? 0 : 1).allMatch(warning -> warning.contains(expected))
                .noneMatch(warning -> warning.contains("longer"));
    }

    @Test
    void aLocalVolumeInTheManifestTiesThePod() {
        inject("StatefulSet", CLAIM.formatted("ReadWriteOnce"), "",
                """
                        ---
                        {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {local: {path: /data}, nodeAffinity: {required:
                          {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a]}]}]}}}}
                        """);
        assertThat(manifests.warnings).singleElement().asString().contains("claim data ties the pod to its node");
    }

    private void inject(String kind, String spec, String container, String more) {
        String _ = manifests.inject(Manifests.workload(kind, "app", spec, container) + more);
    }
}
