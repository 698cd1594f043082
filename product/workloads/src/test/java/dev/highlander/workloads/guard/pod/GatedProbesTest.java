package dev.highlander.workloads.guard.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ExecAction;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatedProbesTest {
    @Test
    void theStartupProbeBlocksInAStandbyAndKeepsItsPeriodAndThreshold() {
        Container main = gated(false,
                "startupProbe: {grpc: {port: 9, service: q}, initialDelaySeconds: 4, periodSeconds: 7, failureThreshold: 5, timeoutSeconds: 3}");
        assertThat(arguments(main.getStartupProbe().getExec())).containsExactly("startup", "4", "3", "grpc", "", "9",
                "q");
        assertThat(main.getStartupProbe().getGrpc()).isNull();
        assertThat(main.getStartupProbe().getPeriodSeconds()).isEqualTo(7);
        assertThat(main.getStartupProbe().getFailureThreshold()).isEqualTo(5);
        assertThat(Duration.ofSeconds(main.getStartupProbe().getTimeoutSeconds())).isGreaterThan(Duration.ofDays(3000));
    }

    @Test
    void aLivenessDelayCountsFromTheProgramsStartAndDoesNotDelayReadiness() {
        Container main = gated(false,
                "livenessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 60}, readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 5}");
        assertThat(arguments(main.getStartupProbe().getExec())).containsExactly("startup", "5", "1");
        assertThat(arguments(main.getLivenessProbe().getExec())).startsWith("liveness", "60");
        assertThat(main.getReadinessProbe().getTcpSocket()).isNotNull();
        assertThat(gated(false, "livenessProbe: {tcpSocket: {port: 1}}").getLivenessProbe().getTcpSocket()).isNotNull();
    }

    @Test
    void aReadyStandbysProbesKeepTheirSchemeAndTheirText() {
        Container main = gated(true,
                "ports: [{name: web, containerPort: 443}], readinessProbe: {httpGet: {scheme: HTTPS, port: web, path: '/$(A)$b', httpHeaders: [{name: X, value: $$}]}}");
        assertThat(arguments(main.getReadinessProbe().getExec())).containsExactly("readiness", "0", "1", "https", "",
                "443", "/$$(A)$b", "X: $$$");
        assertThat(main.getStartupProbe()).isNull();
    }

    @Test
    void hooksOfEveryKindGoThroughTheGate() {
        Container main = gated(false,
                "lifecycle: {postStart: {httpGet: {scheme: HTTPS, port: 1, path: /up}}, preStop: {sleep: {seconds: 5}}}");
        assertThat(arguments(main.getLifecycle().getPostStart().getExec())).containsExactly("post-start", "0", "0",
                "https", "", "1", "/up");
        assertThat(arguments(main.getLifecycle().getPreStop().getExec())).containsExactly("pre-stop", "0", "0", "sleep",
                "5");
    }

    private static Container gated(boolean readyStandbys, String fields) {
        Container main = new KubernetesSerialization().unmarshal("---\n{name: main, " + fields + "}", Container.class);
        GatedProbes.applyTo(main, readyStandbys);
        return main;
    }

    private static List<String> arguments(ExecAction exec) {
        assertThat(exec.getCommand()).startsWith("/.highlander/bin/highlander-gate", "probe");
        return exec.getCommand().subList(3, exec.getCommand().size());
    }
}
