package dev.highlander.workloads.guard.outage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OutageEstimatesTest {
    @Test
    void aClusterIsAskedOnlyOnDemandAndNotAgainForAWhile() {
        ManualTime time = new ManualTime();
        AtomicInteger reads = new AtomicInteger();
        OutageEstimates estimates = new OutageEstimates(_ -> {
            throw new KubernetesClientException("failure " + reads.incrementAndGet());
        }, time);
        WorkloadKey key = new WorkloadKey(WorkloadKind.PROCESS, "default", "job");
        assertThat(reads).hasValue(0);
        assertThat(estimates.of(key)).containsEntry("summary", "unknown: the cluster cannot be read: failure 1");
        time.advance(Duration.ofSeconds(9));
        assertThat(estimates.of(key)).extractingByKey("summary").asString().endsWith("failure 1");
        time.advance(Duration.ofSeconds(1));
        assertThat(estimates.of(key)).extractingByKey("summary").asString().endsWith("failure 2");
    }
}
