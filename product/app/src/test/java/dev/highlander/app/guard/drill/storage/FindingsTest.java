package dev.highlander.app.guard.drill.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.app.guard.drill.storage.Findings.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The failover begins at an uptime of 100 s. A semicolon ends a line of a log. */
class FindingsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            fenced                 | ok 1 99 ;ok 2 100 ;failed 3 101 EIO; | 1 2 | 1 2   | PASSED       | 0 | 0
            a slot was reused      | ok 1 9 ;ok 129 99 ;failed 130 101 E; | 129 | 129   | PASSED       | 0 | 0
            a late write           | ok 1 100 ;ok 2 110 ;failed 3 120 E;  | 1   | 1 2   | FAILED       | 0 | 1
            a failed write lands   | ok 1 100 ;failed 2 101 EIO;          | 1   | 1 2   | FAILED       | 0 | 1
            a discarded replica    | ok 1 99 ;ok 2 100 ;failed 3 101 EIO; | 1   | 1     | FAILED       | 1 | 0
            a hole                 | ok 1 99 ;ok 2 100 ;failed 3 101 EIO; | 2   | 2     | FAILED       | 1 | 0
            a stale slot           | ok 1 9 ;ok 129 99 ;failed 130 101 E; | 1   | 1     | FAILED       | 1 | 0
            a blocked write        | ok 1 100 ;                           | 1   | 1     | INCONCLUSIVE | 0 | 0
            a power cut            | ok 1 88 ;                            | 1   | 1     | INCONCLUSIVE | 0 | 0
            a session's timeout    | ok 1 88 ;failed 2 208 EIO;           | 1   | 1     | INCONCLUSIVE | 0 | 0
            an error that passed   | failed 1 99 EIO;ok 2 100 ;           | 2   | 2     | INCONCLUSIVE | 0 | 0
            no reports             | nc: connection refused;              | 1   | 1     | INCONCLUSIVE | 0 | 0
            """)
    void onlyARejectionThatBeginsWithTheDetachPasses(String name, String writes, String first, String last,
            Outcome outcome, long lost, long late) {
        Findings findings = findings(writes, "records " + first + ";records " + last + ";", Optional.empty());

        assertThat(findings.verdict().outcome()).as(name).isEqualTo(outcome);
        assertThat(findings.lost()).isEqualTo(lost);
        assertThat(findings.late()).isEqualTo(late);
    }

    @Test
    void aRejectionWithoutADetachDoesNotPass() {
        assertThat(findings("ok 1 100 ;failed 2 101 EIO;", "records 1;", Optional.of("no attachment")).verdict())
                .isEqualTo(new Findings.Verdict(Outcome.FAILED, "no late write was seen, but no attachment"));
    }

    @Test
    void aDriverOfTheCatalogueIsTrustedWithoutAListingSoItsFailureNeedsOtherAdvice() {
        assertThat(findings("ok 1 100 ;failed 2 101 EIO;", "records 1;", Optional.empty()).advice("ebs.csi.aws.com"))
                .contains("needs no listing");
        assertThat(findings("ok 1 100 ;ok 2 101 ;", "records 1;", Optional.empty()).advice("ebs.csi.aws.com"))
                .contains("Keep guarded workloads off this class");
    }

    @Test
    void anUnfinishedLineIsIgnored() {
        assertThat(Snapshot.parse("records  11 12 \nrecords  11 1")).containsExactly(new Snapshot(Set.of(11L, 12L)));
    }

    private static Findings findings(String writes, String reads, Optional<String> whyUnfenced) {
        return new Findings(Write.parse(writes.replace(';', '\n')), Duration.ofSeconds(100),
                Snapshot.parse(reads.replace(';', '\n')), whyUnfenced);
    }
}
