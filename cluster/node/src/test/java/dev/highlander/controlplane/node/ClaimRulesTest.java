package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.StartClaim;
import dev.highlander.reconcile.Events;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link StartClaims} against an API server. Each {@link PodState} stands for one life of the node's process. */
class ClaimRulesTest {
    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final KubernetesClient client = cluster.client();
    private final ManualTime time = new ManualTime();
    @AutoClose
    private final Events events = new Events(client, "test", null, time.clock(), time);
    private final PodReports reports = new PodReports(client, events);
    private final PodState work = new PodState();

    /** Not in the field's initializer, because PIT runs a class many times in one JVM. */
    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.start();
        cluster.client()
                .resource(new ServiceAccountBuilder().withNewMetadata().withName("default").endMetadata().build())
                .create();
    }

    @ParameterizedTest
    @CsvSource({"Job, true", "ReplicaSet, false"})
    void onlyTheProcessThatClaimedARunMayStartIt(String owner, boolean refusedAfterRestart) {
        Pod pod = create(owner, StartClaim.FAILOVER);
        assertThat(StartClaims.refusal(pod, work)).isEmpty();
        assertThat(StartClaims.claim(pod, work, reports)).isPresent();
        Pod claimed = client.resource(pod).get();
        assertThat(claimed).matches(StartClaim::isMade);
        assertThat(StartClaims.refusal(claimed, work)).isEmpty();

        PodState restarted = new PodState();
        assertThat(StartClaims.claim(claimed, restarted, reports)).isPresent();
        assertThat(StartClaims.refusal(claimed, restarted).isPresent()).isEqualTo(refusedAfterRestart);
    }

    @Test
    void aWithdrawnPodIsNotClaimedWhetherOrNotTheNodeHasSeenItsDeletion() {
        Pod pod = create("Job", StartClaim.FAILOVER);
        client.resource(pod).delete();

        assertThat(StartClaims.claim(pod, work, reports)).isEmpty();
        assertThat(StartClaims.claim(client.resource(pod).get(), work, reports)).get().matches(StartClaim::isWithdrawn);
    }

    @Test
    void aRunInDoubtIsRefused() {
        assertThat(StartClaims.refusal(create("Job", StartClaim.IN_DOUBT), work)).isPresent();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # asked, restarted, spawned, fault, given back
            true,  false, false, disk full, true
            false, false, false, disk full, false
            true,  true,  false, disk full, false
            true,  false, true,  disk full, false
            true,  false, false, '',        false
            """)
    void aClaimIsGivenBackOnlyIfItsProgramCannotHaveRun(boolean asked, boolean restarted, boolean spawned, String fault,
            boolean givenBack) {
        Pod pod = StartClaims.claim(create("Job", StartClaim.FAILOVER), work, reports).orElseThrow();
        if (asked) {
            pod.getMetadata().getAnnotations().put(StartClaim.GIVE_BACK, "true");
        }
        PodState process = restarted ? new PodState() : work;
        process.programSpawned = spawned;
        process.machineFault = fault;

        assertThat(StartClaims.giveBack(pod, process, reports)).isEqualTo(givenBack);
        Pod stored = client.resource(pod).get();
        assertThat(StartClaim.isMade(stored)).isEqualTo(!givenBack);
        assertThat(StartClaims.giveBack(stored, new PodState(), reports)).as("for the next process")
                .isEqualTo(givenBack);
    }

    private Pod create(String owner, String annotation) {
        return client.resource(NodeFixture.pod("", "true").editMetadata().withName(null).withGenerateName("pod-")
                .addToAnnotations(annotation, "*").addNewOwnerReference().withApiVersion("v1").withKind(owner)
                .withName("owner").withUid("owner").endOwnerReference().endMetadata().build()).create();
    }
}
