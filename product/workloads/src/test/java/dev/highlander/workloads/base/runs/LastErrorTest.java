package dev.highlander.workloads.base.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastErrorTest {
    @ParameterizedTest
    @CsvSource({"ErrImageNeverPull, the remedy", "CreateContainerConfigError, the remedy",
        "CrashLoopBackOff, its node shut down"})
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
}
