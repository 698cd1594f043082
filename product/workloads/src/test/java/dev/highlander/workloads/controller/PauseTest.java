package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.SchedulingGate;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a pause does to the objects of declared workloads. {@link GuardContractTest} has the guard's part. */
@Tag("integration")
class PauseTest {
    private final WorkloadCluster cluster = new WorkloadCluster();

    PauseTest() throws InterruptedException {}

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"PROCESS, ''", "SERVICE, ', replicas: 1'"})
    void aChangeWaitsForTheEndOfAPauseAlsoUnderANewLeader(WorkloadKind kind, String more) {
        WorkloadKey key = start(kind, more);
        cluster.apply(kind, "job", "image: app, args: [two]" + more);
        cluster.until("it waits", () -> cluster.reason("job").equals("Paused"));
        cluster.stopLeader();
        cluster.lead();
        cluster.idle();
        cluster.until("it still waits", () -> cluster.reason("job").equals("Paused"));
        assertThat(cluster.status("job").active()).isTrue();
        assertThat(cluster.kubelet.running("one")).hasSize(1);
        assertThat(cluster.all(Pod.class)).singleElement().matches(pod -> !pod.isMarkedForDeletion());

        String _ = cluster.leader().orders().unpause(key);
        cluster.until("it is changed",
                () -> cluster.kubelet.running("two").size() == 1 && cluster.status("job").healthy());
        assertThat(cluster.status("job").condition(Condition.PAUSED)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"PROCESS, ''", "SERVICE, ', replicas: 1'"})
    void aPausedWorkloadCanBeSuspendedAndResumed(WorkloadKind kind, String more) {
        start(kind, more);
        cluster.apply(kind, "job", "image: app, args: [one], suspend: true" + more);
        cluster.until("it is suspended", () -> cluster.status("job").phase() == Phase.Suspended);
        cluster.apply(kind, "job", "image: app, args: [one]" + more);
        cluster.until("it runs", () -> cluster.kubelet.running("one").size() == 1);
    }

    @Test
    void scalingUpAPausedSingletonDirectlyStartsNoReplica() {
        start(WorkloadKind.SERVICE, ", replicas: 1");
        cluster.client.apps().deployments().inNamespace("default").withName("job")
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"replicas\": 3}}");
        cluster.until("they exist", () -> cluster.all(Pod.class).size() == 3 && cluster.status("job")
                .condition(Condition.READY).filter(ready -> ready.reason().equals("Paused")).isPresent());
        cluster.idle();
        assertThat(cluster.all(Pod.class)).filteredOn(SchedulingGate::isClosed).hasSize(2);
        assertThat(cluster.kubelet.running("one")).hasSize(1);
    }

    private WorkloadKey start(WorkloadKind kind, String more) {
        WorkloadKey key = new WorkloadKey(kind, "default", "job");
        cluster.apply(kind, "job", "image: app, args: [one]" + more);
        cluster.lead();
        cluster.until("it runs", () -> cluster.kubelet.running("one").size() == 1 && cluster.status("job").healthy());
        String _ = cluster.leader().orders().pause(key, "disk check");
        cluster.until("it is paused", () -> cluster.status("job").condition(Condition.PAUSED)
                .filter(paused -> paused.message().endsWith(": disk check")).isPresent());
        return key;
    }
}
