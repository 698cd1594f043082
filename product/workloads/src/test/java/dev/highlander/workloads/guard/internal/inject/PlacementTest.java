package dev.highlander.workloads.guard.internal.inject;

import static dev.highlander.workloads.guard.internal.inject.Manifests.object;
import static dev.highlander.workloads.guard.internal.inject.Manifests.workload;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | ''                                                | volumes: [{name: data, emptyDir: {}}]
            0 | ''                                                | volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            0 | volumeClaimTemplates: [{metadata: {name: data}}], | volumes: []
            0 | ''                                                | nodeName: a
            0 | ''                                                | nodeSelector: {kubernetes.io/hostname: a}
            2 | ''                                                | nodeSelector: {disk: fast}
            """)
    void onlyAPodThatCanRunElsewhereIsEvictedEarly(int expected, String spec, String pod) {
        assertThat(tolerations(spec, pod)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a]}]}
            0 | {matchFields: [{key: metadata.name, operator: In, values: [a]}]}
            2 | {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a, b]}]}
            2 | {matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [a]}]}
            2 | {matchFields: [{key: metadata.name, operator: In, values: [a]}]}, {matchFields: [{key: metadata.name, operator: In, values: [b]}]}
            """)
    void nodeAffinityPinsAPodOnlyIfItAllowsOneNode(int expected, String terms) {
        assertThat(tolerations("",
                "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: ["
                        + terms
                        + "]}}}"))
                .isEqualTo(expected);
    }

    private static int tolerations(String spec, String pod) {
        String plain = workload("StatefulSet", "db", spec, "").replace("containers:", pod + ", containers:");
        return object(new Manifests().inject(plain), "StatefulSet").at("/spec/template/spec/tolerations").size();
    }
}
