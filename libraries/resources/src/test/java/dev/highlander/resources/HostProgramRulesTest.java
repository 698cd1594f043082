package dev.highlander.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostProgramRulesTest {
    private final Problems problems = new Problems();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PROCESS | args: [a]                                                          | image
            SERVICE | command: [a]                                                       | image
            PROCESS | image: a, user: shop                                               | user
            PROCESS | image: a, envFile: /a                                              | envFile
            PROCESS | image: a, failover: true                                           | failover
            PROCESS | image: a, server: one                                              | server
            PROCESS | image: a, startAtBoot: true                                        | startAtBoot
            PROCESS | command: [a], server: One_1                                        | server
            PROCESS | command: [a], failover: true, startAtBoot: true                    | startAtBoot
            PROCESS | command: [a], failover: true, guard: {enabled: false}              | guard.enabled
            PROCESS | command: [a], failover: true, guard: {}, secrets: [a]              | secrets
            PROCESS | command: [a], server: a, template: {spec: {nodeName: b}}           | template.spec.nodeName
            PROCESS | command: [a], user: 33                                             | user
            PROCESS | command: [a], envFile: a.env                                       | envFile
            PROCESS | command: [a], user: shop, securityContext: {runAsUser: 1}          | user
            PROCESS | command: [a], secrets: [a]                                         | secrets
            PROCESS | command: [a], sidecars: [{name: a, image: a}]                      | sidecars
            PROCESS | command: [a], securityContext: {readOnlyRootFilesystem: true}      | securityContext.readOnlyRootFilesystem
            PROCESS | command: [a], template: {spec: {volumes: [{name: a}]}}             | template.spec.volumes
            PROCESS | command: [a], template: {spec: {initContainers: [{name: a, image: a}]}} | template.spec.initContainers
            """)
    void rejectsInvalidSettingAndNamesItsField(WorkloadKind kind, String fields, String field) {
        assertThat(read(kind, fields)).isEmpty();
        assertThat(problems.list()).extracting(Problem::path).containsExactly("entry." + field);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            command: [a]                          | -1
            command: [a], maxRestarts: 5          | 5
            command: [a], image: host             | 5
            command: [a], guard: {}, secrets: [a] | 5
            """)
    void onlyAPlainProcessNeverGivesUpByDefault(String fields, int maxRestarts) {
        assertThat(((ProcessSpec) read(WorkloadKind.PROCESS, fields).orElseThrow()).maxRestarts())
                .isEqualTo(maxRestarts);
    }

    @Test
    void aRunIsNeitherRetriedNorGuardedByDefault() {
        CronJobSpec job = (CronJobSpec) read(WorkloadKind.CRON_JOB, "command: [a], schedule: '@daily'").orElseThrow();
        assertThat(job.limits().backoffLimit()).contains(0);
        assertThat(GuardRules.resolve(job, true).template().guard()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            concurrencyPolicy: Forbid   | false | 60
            guard: {leaseDuration: 30s} | false | 30
            guard: {leaseDuration: 30s} | true  | 0
            concurrencyPolicy: Allow    | false | 0
            """)
    void failoverKeepsTheDefaultsAndHasALeaseWhereCopiesMustBeExcluded(String field, boolean singleServer,
            long leaseSeconds) {
        CronJobSpec job = (CronJobSpec) read(WorkloadKind.CRON_JOB,
                "command: [a], schedule: '@daily', failover: true, " + field).orElseThrow();
        assertThat(problems.list()).isEmpty();
        assertThat(job.limits().backoffLimit()).contains(0);
        assertThat(GuardRules.resolve(job, false, singleServer).template().guard()
                .map(guard -> guard.leaseDuration().toSeconds()).orElse(0L)).isEqualTo(leaseSeconds);
    }

    @Test
    void aGuardWithoutFailoverIsAcceptedWithAWarning() {
        assertThat(read(WorkloadKind.PROCESS, "command: [a], guard: {}")).isPresent();
        assertThat(problems.list()).singleElement().asString().contains("a container", "backoffLimit",
                "failover: true");
    }

    private Optional<WorkloadSpec> read(WorkloadKind kind, String fields) {
        Value entry = YamlDocument.read("test", "{name: a, " + fields + "}", problems).orElseThrow();
        return WorkloadReader.fromConfig(kind, entry, "entry", "default", problems).flatMap(Workload::spec);
    }
}
