package dev.highlander.workloads.injected.manifest;

import static dev.highlander.workloads.injected.manifest.Manifests.object;
import static dev.highlander.workloads.injected.manifest.Manifests.workload;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
    /** A short toleration would evict a holder that renews, whether a successor can run or not. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | volumes: [{name: data, emptyDir: {}}]
            0 | volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            0 | nodeSelector: {kubernetes.io/hostname: a}
            1 | tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 15}]
            """)
    void aPodHasOnlyItsOwnTolerations(int expected, String pod) {
        String plain = workload("StatefulSet", "db", "", "").replace("containers:", pod + ", containers:");
        assertThat(object(new Manifests().inject(plain), "StatefulSet").at("/spec/template/spec/tolerations").size())
                .isEqualTo(expected);
    }
}
