package dev.highlander.workloads.guard.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaExcessTest {
    private static final Pod OLD = new KubernetesSerialization().unmarshal("""
            spec:
              initContainers: [{name: sidecar, restartPolicy: Always, resources: {limits: {cpu: 100m}}}]
              containers: [{name: main, resources: {limits: {cpu: 200m}, requests: {memory: 1Gi}}}]
            """, Pod.class);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            exceeded quota: a, requested: limits.cpu=400m, used: limits.cpu=900m, limited: limits.cpu=1                  | true
            exceeded quota: a, requested: limits.cpu=401m, used: limits.cpu=900m, limited: limits.cpu=1                  | false
            exceeded quota: a, requested: memory=1Gi,pods=1, used: memory=2Gi,pods=2, limited: memory=2Gi,pods=2         | true
            exceeded quota: a, requested: memory=1088Mi,pods=1, used: memory=2Gi,pods=2, limited: memory=2Gi,pods=2      | false
            failed quota: a: must specify limits.cpu for: highlander-guard                                               | false
            """)
    void theOldPodsShareOfAQuotaCountsAsFree(String rejection, boolean fits) {
        assertThat(QuotaExcess.endsWith(OLD, "pods \"p\" is forbidden: " + rejection)).isEqualTo(fits);
    }
}
