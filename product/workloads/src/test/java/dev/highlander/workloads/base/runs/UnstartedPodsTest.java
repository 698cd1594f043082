package dev.highlander.workloads.base.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class UnstartedPodsTest {
    private static final String WAITING = "state: {waiting: {reason: ImagePullBackOff}}";
    private static final String UNKNOWN = "state: {terminated: {reason: ContainerStatusUnknown, exitCode: 137}}";
    private static final String BY_NODE = "conditions: [{type: highlander.plexobject.io/NeverStarted, message: m}]";
    private static final String NOT_READY = "conditions: [{type: ContainersReady, status: 'False', reason: PodFailed}]";

    static Stream<Arguments> lastStatuses() {
        return Stream.of(
                Arguments.of("the embedded node confirms", true, "phase: Failed, " + BY_NODE, WAITING),
                Arguments.of("an init container has succeeded", true,
                        withInit("state: {terminated: {exitCode: 0}}"), WAITING),
                Arguments.of("an init container was waiting", true, withInit(WAITING), WAITING),
                Arguments.of("an init container was stopped", false, withInit("state: {terminated: {exitCode: 143}}"),
                        WAITING),
                Arguments.of("an init container was waiting for its retry", false,
                        withInit(WAITING + ", lastState: {terminated: {exitCode: 1}}"), WAITING),
                Arguments.of("a kubelet cannot find the container", false, "phase: Failed, " + NOT_READY, UNKNOWN),
                Arguments.of("a kubelet cannot find the init container", false,
                        "phase: Failed, initContainerStatuses: [{name: init, " + UNKNOWN + "}]", WAITING),
                Arguments.of("a node that does not claim has no trace of it", false, "phase: Failed, " + NOT_READY,
                        WAITING),
                Arguments.of("the node is silent", false, "phase: Pending", WAITING),
                Arguments.of("the garbage collector has failed it", false, "phase: Failed", WAITING),
                Arguments.of("its last status is yet to come", false, "phase: Pending", UNKNOWN),
                Arguments.of("the node cannot tell", false, "phase: Failed, reason: MayHaveStarted, " + NOT_READY,
                        WAITING),
                Arguments.of("it has started after all", false, "phase: Failed, " + NOT_READY,
                        "state: {terminated: {exitCode: 143}}"));
    }

    private static String withInit(String init) {
        return "phase: Failed, initContainerStatuses: [{name: init, " + init + "}], " + BY_NODE;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lastStatuses")
    void aDeletedPodIsAnAttemptUnlessItsNodeConfirmsThatItNeverStarted(String situation, boolean unstarted,
            String status, String main) {
        Pod pod = deletedPod(status, main);
        assertThat(UnstartedPods.includes(pod)).as(situation).isEqualTo(unstarted);
        assertThat(Attempts.includingUnreported(pod, Optional.empty()).isEmpty()).isEqualTo(unstarted);
    }

    @Test
    void aPodThatSomebodyElseHasDeletedCountsAsOnKubernetes() {
        Pod pod = deletedPod("phase: Failed, " + BY_NODE, WAITING);
        pod.getMetadata().getAnnotations().clear();
        assertThat(UnstartedPods.includes(pod)).isFalse();
        assertThat(Attempts.includingUnreported(pod, Optional.empty())).hasSize(1);
    }

    @Test
    void aPodThatWasEvictedFromADeadNodeIsNoAttemptIfItNeverStarted() {
        Pod pod = deletedPod("phase: Failed, " + BY_NODE, WAITING).edit().editStatus().addNewCondition()
                .withType("DisruptionTarget").withStatus("True").endCondition().endStatus().build();
        pod.getMetadata().getAnnotations().clear();
        assertThat(Attempts.includingUnreported(pod, Optional.empty())).isEmpty();

        PodNotice.NEVER_STARTED.set(pod.getStatus(), "");
        assertThat(Attempts.includingUnreported(pod, Optional.empty())).hasSize(1);
    }

    /** The leader marks a pod before it deletes it, and the deletion may conflict. */
    @Test
    void aPodWithoutANodeMayStillStartUntilItIsDeleted() {
        Pod pod = deletedPod("phase: Pending", WAITING);
        pod.getSpec().setNodeName(null);
        assertThat(UnstartedPods.includes(pod)).isTrue();

        pod.getMetadata().setDeletionTimestamp(null);
        assertThat(UnstartedPods.includes(pod)).isFalse();
    }

    /** Its Job does not count it, so it would hide the failure of another pod. */
    @Test
    void aPodThatIsWithdrawnWithoutAClaimIsLeftOut() {
        Pod pod = deletedPod("phase: Failed, " + BY_NODE, WAITING);
        pod.getMetadata().getAnnotations().put(StartClaim.FAILOVER, "one");
        assertThat(UnstartedPods.includes(pod)).isFalse();
    }

    private static Pod deletedPod(String status, String main) {
        return new KubernetesSerialization().unmarshal("""
                metadata: {name: p, uid: p, deletionTimestamp: "2027-03-01T12:00:00Z", annotations: {%s: "true"}}
                spec: {nodeName: one, initContainers: [{name: init}], containers: [{name: main}]}
                status: {%s, containerStatuses: [{name: main, %s}]}
                """.formatted(UnstartedPods.OUTDATED, status, main), Pod.class);
    }
}
