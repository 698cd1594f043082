package dev.highlander.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.resources.internal.config.WorkloadLists;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopiesTest {
    private final Problems problems = new Problems();

    @Test
    void eachCopyHasItsNumberAndDoesNotChangeWithTheirCount() {
        List<Workload> one = read("processes: [{name: w, copies: 1, command: [a], env: {A: '$(HIGHLANDER_COPY)'}}]");
        List<Workload> three = read("processes: [{name: w, copies: 3, command: [a], env: {A: '$(HIGHLANDER_COPY)'}}]");

        assertThat(problems.list()).isEmpty();
        assertThat(three).extracting(copy -> copy.key().name()).containsExactly("w-1", "w-2", "w-3");
        assertThat(three).extracting(copy -> copy.spec().orElseThrow().template().env().get(Copies.VARIABLE))
                .containsExactly("1", "2", "3");
        assertThat(three).allSatisfy(copy -> assertThat(Copies.entryOf(copy)).contains("w"));
        assertThat(one).containsExactly(three.getFirst());
    }

    /** A tilde stands for a command. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            processes: [{name: w, copies: 0, ~}]                                             | [0].copies: found `0`
            processes: [{name: w, maxUnavailable: 2, ~}]                                     | only for a process with `copies`
            processes: [{name: w, copies: 4, maxUnavailable: 0, ~}]                          | a percentage such as `25%`
            processes: [{name: w, copies: 4, maxUnavailable: 101%, ~}]                       | found `101%`
            processes: [{name: w, restartDelay: 100ms, ~}]                                   | expected at least `1s`
            processes: [{name: w, image: i, restartDelay: 5s, restartPolicy: Always}]        | Kubernetes' own delays
            processes: [{name: w, image: i, stopAsGroup: true}]                              | only for a host program
            processes: [{name: w, image: i, stdin: true}]                                    | only for a host program
            processes: [{name: w, copies: 101, ~}]                                           | [0].copies: found `101`
            processes: [{name: w, copies: 9, ~, workingDir: srv}]                            | [0].workingDir
            processes: [{name: w, copies: 9, ~, env: {HIGHLANDER_COPY: '1'}}]                | remove that from `env`
            processes: [{name: w, copies: 2, workloadCRDRef: {name: w}}]                     | a custom resource is one workload
            processes: [{name: w, copies: 3, ~}, {name: w-2, ~}]                             | [1].name: found `w-2`
            processes: [{name: w-2, ~}, {name: w, copies: 3, ~}]                             | [1].name: found `w-2`
            processes: [{name: w, copies: 3, ~}, {name: w, copies: 3, ~}]                    | [1].name: found `w`
            processes: [{name: w, ~}, {name: w, copies: 3, ~}]                               | [1].name: found `w`
            processes: [{name: w, copies: 3, ~}], cronJobs: [{name: w, schedule: '@daily', ~}] | cronJobs[0].name: found `w`
            cronJobs: [{name: w, copies: 3, schedule: '@daily', ~}]                          | copies: unknown field
            processes: [{name: w, replicas: 3, ~}]                                           | write `copies`
            cronJobs: [{name: w, ~}]                                                         | @manual
            cronJobs: [{name: w, schedule: '@manual', jitter: 1m, ~}]                        | no scheduled time to delay
            processes: [{name: w, ~, livenessProbe: {periodSeconds: 1}}]                     | expected one of exec, httpGet
            processes: [{name: w, ~, startupProbe: {httpGet: {path: /}}}]                    | expected a `port`
            processes: [{name: w, ~, readinessProbe: {httpGet: {prot: 80}}}]                 | did you mean `port`
            processes: [{name: w, ~, lifecycle: {stopSignal: QUIT}}]                         | expected one of SIGHUP
            processes: [{name: w, image: i, lifecycle: {stopSignal: SIGQUIT}}]               | warning: workloads.processes[0].lifecycle.stopSignal
            """)
    void aProblemIsReportedOnceForItsEntry(String lists, String problem) {
        List<Workload> _ = read(lists.replace("~", "command: [a]"));
        assertThat(problems.list()).singleElement().asString().contains(problem);
    }

    @Test
    void eachCopyCountsAgainstTheLimitOfValuesAndOnlyItsEntryIsRefused() {
        String env = IntStream.range(0, 1500).mapToObj(i -> "V" + i + ": x")
                .collect(Collectors.joining(", ", "{", "}"));
        List<Workload> workloads = read("processes: [{name: a, copies: 100, command: [a], env: &env " + env
                + "}, {name: b, copies: 100, command: [b], env: *env}]");

        assertThat(problems.list()).singleElement().asString().contains("[1].copies", "at most 200000 values");
        assertThat(workloads).filteredOn(workload -> !Refusal.of(workload).isEmpty()).hasSize(100);
    }

    @Test
    void limitsApplyToTheExpandedEntries() {
        String name = "w".repeat(61);
        assertThat(read("processes: [{name: " + name + ", copies: 9, command: [a]}]")).hasSize(9);
        assertThat(read("processes: [{name: " + name + ", copies: 10, command: [a]}]")).isEmpty();
        assertThat(read(IntStream.range(0, 201).mapToObj(i -> "{name: w" + i + ", copies: 100, command: [a]}")
                .collect(Collectors.joining(", ", "processes: [", "]")))).hasSize(20_000);
        assertThat(problems.list()).map(Object::toString).satisfiesExactly(
                problem -> assertThat(problem).contains("63 characters together with `-10`"),
                problem -> assertThat(problem).contains("counting each copy"));
    }

    private List<Workload> read(String lists) {
        Value section = YamlDocument.read("test", "{" + lists + "}", problems).orElseThrow();
        return new WorkloadLists("default", problems).read((Value.Mapping) section).stream()
                .map(WorkloadFile.Entry::workload).toList();
    }
}
