package dev.highlander.workloads.guard.internal.inject;

import static org.assertj.core.api.Assertions.assertThat;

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
    void smallPartsGetNoWarning() {
        inject("StatefulSet", CLAIM.formatted("ReadWriteMany"), "imagePullPolicy: Always,"
                + " readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 5},"
                + " livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 60}", "");
        assertThat(manifests.warnings).isEmpty();
    }

    @Test
    void anExclusiveClaimNeedsAListedDriver() {
        inject("StatefulSet", CLAIM.formatted("ReadWriteOnce"), "", "");
        assertThat(manifests.warnings).singleElement().asString().contains("claim data is ReadWriteOnce",
                "six minutes or more", "guard.fencingDrivers");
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
