package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.testkit.ManualTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrowdedNamespacesTest {
    @Test
    void aSmallNamespaceDoesNotWaitBehindALargeOne() {
        List<String> order = new ArrayList<>();
        try (Controller<WorkloadKey> queue = Controller.named("test").<WorkloadKey>reconciler(key -> {
            order.add(key.namespace());
            return Outcome.done();
        }).lowPriority(new CrowdedNamespaces()::add).time(new ManualTime()).build()) {
            for (int i = 0; i < 1000; i++) {
                queue.enqueue(new WorkloadKey(WorkloadKind.CRON_JOB, "large", "job-" + i));
            }
            queue.enqueue(new WorkloadKey(WorkloadKind.CRON_JOB, "small", "job"));
            for (int i = 0; i < 2 * CrowdedNamespaces.MAX_WORKLOADS; i++) {
                assertThat(queue.turn()).isTrue();
            }
        }
        assertThat(order).contains("small");
    }
}
