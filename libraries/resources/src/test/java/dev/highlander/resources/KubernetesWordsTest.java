package dev.highlander.resources;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.schema.RecordWriter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is written in Kubernetes' own words and shape. */
class KubernetesWordsTest {
    private static final String PLACED = """
            tolerations:
              - {key: dedicated, operator: Equal, value: batch, effect: NoExecute, tolerationSeconds: 20}
              - {operator: Exists}
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a, b]}]}]
                preferredDuringSchedulingIgnoredDuringExecution:
                  - {weight: 5, preference: {matchExpressions: [{key: disk, operator: Exists}]}}
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - {labelSelector: {}, topologyKey: kubernetes.io/hostname, namespaces: [other]}
            envFrom:
              - {prefix: DB_, secretRef: {name: login, optional: true}}
              - {configMapRef: {name: settings}}
            securityContext:
              runAsNonRoot: true
              allowPrivilegeEscalation: false
              capabilities: {drop: [ALL]}
              seccompProfile: {type: RuntimeDefault}
            imagePullSecrets: [{name: registry}]
            serviceAccountName: robot
            """;

    @Test
    void templateSurvivesReadingAndWriting() throws IOException {
        JsonNode written = RecordWriter.write(template(PLACED).orElseThrow().template());
        JsonNode asked = new ObjectMapper(new com.fasterxml.jackson.dataformat.yaml.YAMLFactory()).readTree(PLACED);
        asked.properties().forEach(field -> assertThat(written.path(field.getKey())).as(field.getKey())
                .hasToString(field.getValue().toString()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tolerations: [{key: a, operator: Exists, value: b}] | entry.tolerations[0].value: found `b`, expected none with operator Exists
            tolerations: [{value: b}] | entry.tolerations[0].operator: found ``, expected Exists where there is no key
            tolerations: [{key: a, tolerationSeconds: 3}] | entry.tolerations[0].effect: found ``, expected NoExecute, as there are tolerationSeconds
            envFrom: [{prefix: A_}] | entry.envFrom[0]: found `neither`, expected one of configMapRef and secretRef
            securityContext: {runAsNonRoot: true, runAsUser: 0} | entry.securityContext.runAsUser: found `0`, expected another user: runAsNonRoot is true
            securityContext: {seccompProfile: {type: Localhost}} | entry.securityContext.seccompProfile.localhostProfile: found ``, expected a file, as type is Localhost
            nodeLossPolicy: retry | entry.nodeLossPolicy: found `retry`, expected one of wait, replace
            tolerations: [{kee: a}] | entry.tolerations[0].kee: unknown field; did you mean `key`?
            """)
    void reportsInvalidFieldWithItsPath(String field, String message) {
        assertThat(problems(WorkloadKind.PROCESS, field)).anyMatch(problem -> problem.endsWith(message));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CRON_JOB | {schedule: '@daily', timeZone: Europe/Berln} | expected a time zone such as `Europe/Berlin` or `Etc/UTC`
            CRON_JOB | {schedule: '@daily', concurrencyPolicy: forbid} | expected one of Allow, Forbid, Replace; did you mean `Forbid`?
            CRON_JOB | {schedule: '@daily', restartPolicy: Always} | expected OnFailure or Never, which are what a job can have
            SERVICE | {updateStrategy: RollingUpdate} | with RollingUpdate two pods run at once while the service is updated
            SERVICE | {healthCheckPath: /healthz} | expected healthCheckPort or a port beside it
            PERSISTENT | {persistentVolumes: [{name: config-0, mountPath: /a, size: 1Gi}]} | expected another name: those of this form are for configMaps and secrets
            """)
    void eachKindHasItsOwnRules(WorkloadKind kind, String fields, String message) {
        assertThat(problems(kind, fields.substring(1, fields.length() - 1).replaceAll(", (?=[a-zA-Z]+: )(?![^\\[]*\\])",
                "\n"))).anyMatch(problem -> problem.endsWith(message));
    }

    private static Optional<WorkloadSpec> template(String fields) {
        Problems problems = new Problems();
        Optional<Workload> workload = read(WorkloadKind.PROCESS, fields, problems);
        assertThat(problems.list()).isEmpty();
        return workload.flatMap(Workload::spec);
    }

    private static List<String> problems(WorkloadKind kind, String fields) {
        Problems problems = new Problems();
        read(kind, fields, problems);
        return problems.list().stream().map(Problem::toString).toList();
    }

    private static Optional<Workload> read(WorkloadKind kind, String fields, Problems problems) {
        Value entry = YamlDocument.read("test.yaml", "name: p\nimage: busybox\n" + fields, problems).orElseThrow();
        return WorkloadReader.fromConfig(kind, entry, "entry", "default", problems);
    }
}
