package dev.highlander.resources.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Script;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpecWarningsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            PROCESS    | resources: {memoryLimit: 512m}                       | memoryLimit: `512m` is only 0.512 bytes
            PROCESS    | resources: {memoryRequest: '512'}                    | `512Mi`
            PROCESS    | resources: {cpuRequest: '500'}                       | `500m`
            PROCESS    | resources: {cpuLimit: '2', memoryLimit: 16Mi}        |
            PROCESS    | template: {spec: {containers: [{name: main, resources: {limits: {memory: 64m}}}]}} | limits.memory
            PROCESS    | restartPolicy: OnFailure                             |
            PROCESS    | maxRestarts: 0, guard: {standbys: 1}                 | allows only 0 of 1
            PROCESS    | command: [celery -A shop worker]                     | its only word contains a space
            PROCESS    | command: [sh, -c, 'celery worker']                   |
            PROCESS    | env: {PATH: '/venv/bin:$(PATH)'}                     | env.PATH: `$(PATH)` stays as it is
            PROCESS    | env: {A: '$(B)', B: b}                               | env.A: `$(B)` stays as it is
            PROCESS    | env: {A: a, B: '$(A) $$(B) $(DB_SERVICE_HOST)'}      |
            CRON_JOB   | schedule: '0 0 31 4 *'                               | never runs
            CRON_JOB   | schedule: '0 0 * * 7'                                |
            CRON_JOB   | schedule: '@daily', restartOnChange: true            | has no effect
            CRON_JOB   | schedule: '@daily', template: {spec: {volumes: [{name: v, emptyDir: {}}]}} | restart in place
            CRON_JOB   | schedule: '@daily', backoffLimit: 0, template: {spec: {volumes: [{name: v, emptyDir: {}}]}} |
            PERSISTENT | persistentVolumes: [{name: v, mountPath: /v, size: 500m}] | `500Mi`
            """)
    void aSettingThatCannotWorkIsAcceptedWithAWarning(WorkloadKind kind, String fields, @Nullable String warning) {
        Problems problems = new Problems();
        Value entry = YamlDocument.readAll("file", "{name: a, image: b, " + fields + "}", problems).getFirst();

        assertThat(WorkloadReader.fromConfig(kind, entry, "entry", "default", problems)).isPresent();
        assertOnly(problems.list(), warning);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
            command: [/usr/bin/docker], args: [exec, db, dump]                    => docker exec
            command: [sh, -c, "cd /app && docker compose -f a.yml exec db dump"]  => docker exec
            script: {commands: [flock /lock podman exec db dump]}                 => docker exec
            command: [docker, exec, db, flock, -n, /lock, dump]                   =>
            command: [docker, run, app, bundle, exec, rake]                       =>
            command: [sh, -c, "docker ps; exec dump"]                             =>
            """)
    void aCommandInAnotherContainerNeedsALockThere(String fields, @Nullable String warning) {
        Problems problems = new Problems();
        Value entry = YamlDocument.readAll("file", "{name: a, schedule: '@daily', " + fields + "}", problems)
                .getFirst();

        assertThat(WorkloadReader.fromConfig(WorkloadKind.CRON_JOB, entry, "entry", "default", problems)).isPresent();
        assertOnly(problems.list(), warning);
    }

    @Test
    void anyTextIsSplitIntoCommandsWithinIt() {
        List<String> tokens = List.of("$(", "${", "((", ")", "}", "`", "'", "\"", "\\", "<<", "\n", " ", "a", "|", "&",
                ";", "#", "case a in ", "esac", "\0");
        Random random = new Random(1);
        Stream<String> scripts = Stream
                .generate(() -> random.ints(12, 0, tokens.size()).mapToObj(tokens::get).collect(Collectors.joining()));
        Stream.concat(scripts.limit(5000), tokens.stream().map(token -> token.repeat(20_000))).forEach(script -> {
            assertThat(new ShellCommands(script).lists().stream().flatMap(List::stream)).as("%s", script)
                    .allMatch(command -> script.startsWith(command.operator(), command.offset()));
            assertThat(new HiddenFailures(new Script(List.of("a &&", script, "b"), "sh", Optional.empty())).args())
                    .hasSize(2);
        });
    }

    private static void assertOnly(List<?> warnings, @Nullable String expected) {
        if (expected == null) {
            assertThat(warnings).isEmpty();
        } else {
            assertThat(warnings).singleElement().asString().contains(expected);
        }
    }
}
