package dev.highlander.resources.custom;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.YamlDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestsTest {
    private static final String VALID = """
            apiVersion: v1
            kind: List
            items:
              - {apiVersion: v1, kind: ConfigMap, metadata: {name: other}}
              - {apiVersion: highlander.plexobject.io/v1, kind: WorkloadService, metadata: {name: s}, spec: {image: b, replicas: 1}}
              - {apiVersion: highlander.plexobject.io/v1, kind: WorkloadPersistent, metadata: {name: t}, spec: {image: b, replicas: 2}}
            ---
            apiVersion: highlander.plexobject.io/v1
            kind: WorkloadProcess
            metadata: {name: p, labels: {team: blue}}
            spec:
              env: {PORT: "80"}
              template: {spec: {containers: [{name: main, image: b, resources: {limits: {cpu: 0.5}}}]}}
            ---
            {apiVersion: highlander.plexobject.io/v1, kind: WorkloadCronJob, metadata: {name: c}, spec: {image: b, schedule: '@daily'}}
            ---
            {apiVersion: shard.io/v1, kind: ShardConfig, metadata: {name: d}, spec: {minShards: 1, maxShards: 3}}
            ---
            """;

    private final Problems problems = new Problems();

    @Test
    void everyDocumentAndListItemIsChecked() {
        Manifests.Summary summary = check(VALID);
        assertThat(problems.list()).isEmpty();
        assertThat(summary.checked()).containsExactly("WorkloadService s", "WorkloadPersistent t", "WorkloadProcess p",
                "WorkloadCronJob c", "ShardConfig d");
        assertThat(summary.skipped()).containsExactly("ConfigMap other");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', value = {
        "resources: | resurces: | f.yaml:13:57: spec.template.spec.containers[0].resurces: unknown field; did you mean `resources`?",
        "\"80\" | 80 | spec.env.PORT: found `80`, expected a string; put it in quotes",
        "replicas: 2 | replicas: '2' | spec.replicas: found `2`, expected type integer",
        "team: blue | team: yes | metadata.labels.team: found `yes`, expected a string",
        "labels: | lables: | metadata.lables: unknown field; did you mean `labels`?",
        "{name: c} | {} | metadata.name: required", "{name: c} | {name: C_} | metadata.name: found `C_`",
        "'@daily' | '61 * * * *' | spec.schedule: found `61 * * * *`",
        "WorkloadCronJob | WorkloadCronjob | did you mean `WorkloadCronJob`?",
        "shard.io/v1 | shard.io/v2 | expected shard.io/v1", "minShards: 1 | minShards: 4 | expected at most maxShards"})
    void aMistakeIsReportedWithItsPath(String right, String wrong, String expected) {
        check(VALID.replace(right, wrong));
        assertThat(problems.hasErrors()).isTrue();
        assertThat(problems.list()).singleElement().asString().contains(expected);
    }

    private Manifests.Summary check(String text) {
        return Manifests.check(YamlDocument.readAll("f.yaml", text, problems), problems);
    }
}
