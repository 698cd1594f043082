package dev.highlander.workloads.pipeline.render;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.controller.Workloads;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS    | command: [a], guard: {leaseDuration: 1s}                             | entry.guard.leaseDuration         | 3s to 1h
            PROCESS    | command: [a], guard: {outageTolerance: 20s}                          | entry.guard.outageTolerance       | 30s (two leases) to 24h
            PROCESS    | command: [a], guard: {outageTolerance: 25h}                          | entry.guard.outageTolerance       | 0s for no witnesses
            PROCESS    | command: [a], guard: {}, template: {spec: {hostPID: true}}           | entry.template.spec.hostPID       | PID 1
            SERVICE    | command: [a], guard: {}, template: {spec: {shareProcessNamespace: y}} | spec.shareProcessNamespace       | PID 1
            SERVICE    | command: [a], guard: {}, replicas: 2                                 | entry.replicas                    | `guard.standbys`
            PERSISTENT | command: [a], guard: {standbys: 1}                                   | entry.guard.standbys              | processes and services
            CRON_JOB   | command: [a], guard: {}, schedule: 0 0 * * *, concurrencyPolicy: Allow | entry.concurrencyPolicy         | `Forbid` or `Replace`
            PROCESS    | command: [a], guard: {passive: [proxi]}, sidecars: [{name: proxy, image: p}] | entry.guard.passive[0]    | init container: proxy
            SERVICE    | command: [a], guard: {passive: [main]}                               | entry.guard.passive[0]            | main container is always guarded
            PERSISTENT | guard: {passive: [a, db]}, template: {spec: {initContainers: [{name: a, image: a}], containers: [{name: db}]}} | passive[1] | always guarded
            """)
    void anUnguardableWorkloadIsRejectedWithFieldAndRemedy(WorkloadKind kind, String fields, String field,
            String remedy) {
        assertThatThrownBy(() -> Workloads.of(kind, "{name: w, image: app, " + fields + "}"))
                .hasMessageContaining(field).hasMessageContaining(remedy);
    }
}
