package dev.highlander.workloads.base.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastErrorTest {
    @ParameterizedTest
    @CsvSource({"ErrImageNeverPull, the remedy", "CreateContainerConfigError, the remedy",
        "InvalidImageName, the remedy", "CreateContainerError, the remedy", "ErrImagePull, the remedy",
        "CrashLoopBackOff, its node shut down", "RunContainerError, its node shut down"})
    void whatKeepsAProgramFromStartingAgainMattersMoreThanItsLastExit(String reason, String expected) {
        Pod pod = new KubernetesSerialization().unmarshal("""
                metadata: {name: worker, uid: u}
                spec: {restartPolicy: Always, containers: [{name: main, image: app}]}
                status:
                  phase: Running
                  containerStatuses:
                    - name: main
                      state: {waiting: {reason: %s, message: the remedy}}
                      lastState: {terminated: {exitCode: 143, reason: NodeShutdown}}
                """.formatted(reason), Pod.class);

        assertThat(new PodFacts(pod).lastError()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ContainerCreating | false | false
            WaitingForLease   | false | false
            RestartDelay      | false | false
            ErrImagePull      | true  | false
            RunContainerError | true  | false
            ImagePullBackOff  | true  | true
            InvalidImageName  | true  | true
            CrashLoopBackOff  | true  | true
            """)
    void aWaitIsAnErrorUnlessItIsRoutineAndFailsADeploymentIfItLasts(String reason, boolean error, boolean fails) {
        PodFacts pod = new PodFacts(new KubernetesSerialization().unmarshal("""
                metadata: {name: worker, uid: u}
                spec: {restartPolicy: Always, containers: [{name: main, image: app}]}
                status: {phase: Pending, containerStatuses: [{name: main, state: {waiting: {reason: %s}}}]}
                """.formatted(reason), Pod.class));

        assertThat(pod.lastError()).isEqualTo(error ? "main waits: " + reason : "");
        assertThat(pod.mainWait().failsDeployment()).isEqualTo(fails);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            deletionTimestamp: '2027-01-01T00:00:00Z' | Error                  | the program was stopped
            namespace: default                        | NodeShutdown           | its server shut down
            namespace: default                        | ContainerStatusUnknown | its server no longer has the process, as after a reboot
            """)
    void theInterruptionOfAHostProgramNamesNeitherPodNorNode(String metadata, String reason, String expected) {
        Pod pod = new KubernetesSerialization().unmarshal("""
                metadata: {name: worker, uid: u, %s}
                spec: {nodeSelector: {%s: 'true'}, containers: [{name: main}]}
                status:
                  phase: Failed
                  containerStatuses: [{name: main, state: {terminated: {exitCode: 143, reason: %s}}}]
                """.formatted(metadata, HostProgram.NODE_LABEL, reason), Pod.class);

        assertThat(Attempts.current(pod).orElseThrow().message()).isEqualTo(expected);
    }
}
