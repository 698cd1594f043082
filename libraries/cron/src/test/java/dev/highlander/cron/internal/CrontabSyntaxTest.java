package dev.highlander.cron.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrontabSyntaxTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', value = {"7 0", "5-7 0,5,6", "1-7/2 0,1,3,5", "2-7/2 2,4,6", "3,7 3,0", "fri-7 0,5,6",
        "0-7 0,1,2,3,4,5,6", "*/7 */7"})
    void sevenIsSunday(String written, String meant) {
        assertThat(CrontabSyntax.forKubernetes("7 7 7 7 " + written)).isEqualTo("7 7 7 7 " + meant);
        assertThat(CrontabSyntax.isValid("7 7 7 7 " + written)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @reboot                   | declare a process
            @Daily                    | write `@daily`
            @nightly                  | @midnight
            @every 1d                 | `24h`
            CRON_TZ=Etc/UTC 0 4 * * * | `timeZone: Etc/UTC`
            0 30 4 * * ?              | it is `30 4 * * ?`
            30 4 * * * root backup    | write `30 4 * * *`
            30 4 * *                  | not 4
            0 0 L * *                 | `28-31`
            0 0 * * 1#2               | check the date
            H 0 * * *                 | write a number
            */0 * * * *               | step of at least 1
            0 24 * * *                | the hour `24` is invalid; expected 0 to 23
            0 0 * * 8                 | 0 to 7 or SUN to SAT
            0 0 * * Monday            | SUN to SAT
            """)
    void eachRefusalHasItsOwnReason(String schedule, String reason) {
        assertThat(CrontabSyntax.isValid(schedule)).isFalse();
        assertThat(CrontabSyntax.explain(schedule)).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0 0 * * %s | SAT-SUN | SAT,SUN", "0 0 * * %s | FRI-MON | FRI-SAT,SUN-MON",
        "0 %s * * * | 22-2 | 22-23,0-2", "0 0 1 %s * | NOV-FEB | NOV-DEC,JAN-FEB"})
    void aRangeThatWrapsAroundGetsASpellingThatWorks(String schedule, String range, String spelling) {
        assertThat(CrontabSyntax.explain(schedule.formatted(range))).endsWith("write `" + spelling + "`");
        assertThat(CrontabSyntax.isValid(schedule.formatted(spelling))).isTrue();
    }

    @Test
    void aDateThatNeverComesAndAStepBeyondItsFieldAreWarnedOf() {
        assertThat(CrontabSyntax.warnings("0 0 31 4 *")).singleElement().asString().contains("never runs");
        assertThat(CrontabSyntax.warnings("*/90 * * * *")).singleElement().asString().contains("`*/90`");
        assertThat(List.of("0 0 29 2 *", "0 0 31 4 1", "*/60 */24 * * 7", "@daily", "@every 1s"))
                .flatMap(CrontabSyntax::warnings).isEmpty();
    }
}
