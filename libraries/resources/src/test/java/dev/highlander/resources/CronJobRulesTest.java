package dev.highlander.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronJobRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            image: a, retryDelay: 1m | true |
            command: [a], retryDelay: 1m | true | set `backoffLimit`
            image: a, retryDelay: 1m, activeDeadlineSeconds: 60 | true | no time for a retry
            image: a, retryDelay: 1m, template: {spec: {volumes: [{name: v, emptyDir: {}}]}} | false | restarts in place
            command: [a, -c, '$(A)'], parameters: {A: ''} | true |
            command: [sh, -c, 'a "$0"', '$(A)'], parameters: {A: b} | true |
            command: [/bin/bash, -ec], args: ['a $(A)'], parameters: {A: b} | false | shell code
            script: {commands: ['a $(A)']}, parameters: {A: b} | false | shell code
            image: a, env: {A: b}, parameters: {A: c} | false | `env` has this variable too
            command: [a], parameters: {HIGHLANDER_HOST_USER: b} | false | reserved
            image: a, parameters: {A: "b\\nc"} | false | one line
            """)
    void aSpecIsAcceptedWarnedOfOrRejected(String fields, boolean valid, @Nullable String problem) {
        Problems problems = new Problems();
        Value entry = YamlDocument.read("test", "{name: a, schedule: '@daily', " + fields + "}", problems)
                .orElseThrow();
        assertThat(WorkloadReader.fromConfig(WorkloadKind.CRON_JOB, entry, "entry", "default", problems).isPresent())
                .isEqualTo(valid);
        if (problem == null) {
            assertThat(problems.list()).isEmpty();
        } else {
            assertThat(problems.list()).singleElement().asString().contains(problem);
        }
    }
}
