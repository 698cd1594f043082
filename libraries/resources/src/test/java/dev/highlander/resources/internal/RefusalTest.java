package dev.highlander.resources.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.highlander.resources.Script;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalTest {
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = """
            PROCESS  => command: [a], replicas: 0                                   => replicas: found `0`
            PROCESS  => command: [a], replicas: 2, copies: 2                        => replicas: found `2`
            PROCESS  => command: [a], replicas: 1                                   =>
            CRON_JOB => command: [a], schedule: '@daily', replicas: 0               => replicas: found `0`
            PROCESS  => command: [a], script: {commands: [b]}                       => command: found `a list`
            PROCESS  => args: [a], script: {commands: [b]}                          => args: found `a list`
            PROCESS  => script: {strict: false, commands: ['#!/bin/bash', a]}       => but /bin/sh runs the script
            PROCESS  => script: {commands: ['#!/bin/sh -u', a]}                     => write `set -u`
            PROCESS  => script: {commands: ['#!/bin/sh -e', a]}                     =>
            PROCESS  => script: {shell: /bin/bash, commands: ['#!/usr/bin/env bash', a]} =>
            PROCESS  => command: [a], env: {P: secret$$word}                        => env.P: found `$$`
            PROCESS  => command: [a, tmp.$$]                                        => command[1]: found `$$`
            PROCESS  => command: [a], args: [$$$(A)]                                => args[0]: found `$$`
            PROCESS  => template: {spec: {containers: [{name: main, command: [$$]}]}} => containers[0].command[0]
            PROCESS  => command: [a, $$(A), $B]                                     =>
            PROCESS  => script: {commands: [kill $$]}                               =>
            PROCESS  => command: [a], failover: true, guard: {standbys: 1}          => guard.standbys: found `1`
            PROCESS  => command: [a], failover: true, guard: {prePull: true}        => guard.prePull: found `true`
            PROCESS  => command: [a], failover: true, guard: {leaseDuration: 5s}    =>
            PROCESS  => image: b, command: [a, $$]                                  =>
            PROCESS  => image: b, restartPolicy: OnFailure, maxRestarts: 5          => maxRestarts: found `5`
            PROCESS  => image: b, restartPolicy: OnFailure                          =>
            PROCESS  => image: b, ports: [{name: a, containerPort: 1, servicePort: 2}] => servicePort: found `2`
            CRON_JOB => command: [a], schedule: '@daily', retryDelay: 1m            => set `backoffLimit`
            SERVICE  => image: b, restartPolicy: Never                              => restartPolicy: found `Never`
            SERVICE  => image: b, healthCheckPort: 80                               => without `healthCheckPath`
            """)
    void whatWouldNotBeDoneRefusesOnlyItsWorkload(WorkloadKind kind, String fields, @Nullable String refusal) {
        Problems problems = new Problems();
        Value entry = YamlDocument.readAll("file", "{name: a, " + fields + "}", problems).getFirst();

        Workload workload = WorkloadReader.allFromConfig(kind, entry, "entry", "default", problems).getLast();

        assertThat(problems.hasErrors()).as("a start goes on").isFalse();
        if (refusal == null) {
            assertThat(problems.list()).isEmpty();
            assertThat(Refusal.of(workload)).isEmpty();
        } else {
            assertThat(Refusal.of(workload)).contains(refusal).doesNotContain("secret");
            assertThat(problems.list()).singleElement().satisfies(problem -> {
                assertThat(problem.severity()).isEqualTo(Problem.Severity.WORKLOAD_ERROR);
                assertThat(problem.toString()).contains(refusal);
                assertThat(problem.toString().contains("can run it again")).isEqualTo(kind == WorkloadKind.PROCESS);
            });
        }
    }

    @Test
    void theDefaultThatTheApiServerFillsInIsNotRefused() {
        Workload workload = WorkloadReader.fromResource(new WorkloadKey(WorkloadKind.PROCESS, "default", "a"), "uid", 1,
                JsonNodeFactory.instance.objectNode().put("image", "b").put("restartPolicy", "OnFailure")
                        .put("maxRestarts", 5),
                new Problems()).orElseThrow();

        assertThat(Refusal.of(workload)).isEmpty();
    }

    /** A slash between spaces separates entries, and a tilde is a line break. */
    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '^', textBlock = """
            dump && pack / prune                       =>       => checked
            dump && pack / prune                       => true  => unchanged
            dump && pack / prune                       => false => unchanged
            true~dump && pack~prune                    =>       => [0]: found `&&`, in line 2
            dump && pack; prune                        => true  => [0]: found `&&`, in line 1
            for a in b; do c && d; done                =>       => found `&&`
            x=$(a && b; c)                             =>       => found `&&`
            if a; then b && c; else / d / fi           =>       => found `&&`
            if a; then b && c; fi / d                  =>       => checked
            if a; then b && c; fi                      =>       => unchanged
            (cd a && b) / c                            =>       => unchanged
            true / dump && pack                        =>       => unchanged
            a && b || exit 1 / [ -f x ] && rm x / c    =>       => unchanged
            [ -f x ] && a && b~c                       =>       => unchanged
            if a && b | c; then d; fi / e              =>       => unchanged
            true / dump | pack                         =>       => checked
            x="$(dump | pack)"                         =>       => checked
            x=`dump | pack`                            =>       => checked
            (a; b) | pack                              =>       => checked
            cat <<E | psql~a~E                         =>       => checked
            set -o pipefail / dump | pack              =>       => unchanged
            a 'b|c' "d&&e" f\\|g $((1|2)) 2>&1 # h | i =>       => unchanged
            cat <<'E'~a | b &~E / c                    =>       => unchanged
            case $a in b|c) d;; (e|f) g;; esac         =>       => unchanged
            upload &                                   =>       => wait for it with `wait $!`
            upload &                                   => false => unchanged
            upload & / wait                            => true  => plain `wait`
            upload & / wait $!                         =>       => unchanged
            while true; do / a / done                  => true  => checked
            while true; do / a / done                  =>       => unchanged
            """)
    void aHiddenFailureIsCaughtOrRefused(String entries, @Nullable Boolean strict, String expected) {
        Script script = new Script(List.of(entries.replace('~', '\n').split(" / ", -1)), "/bin/sh",
                Optional.ofNullable(strict));

        HiddenFailures found = new HiddenFailures(script);

        if (expected.equals("checked") || expected.equals("unchanged")) {
            assertThat(found.refusals()).isEmpty();
            assertThat(found.args().equals(script.args())).isEqualTo(expected.equals("unchanged"));
        } else {
            assertThat(found.refusals()).singleElement().asString().contains(expected);
        }
    }
}
