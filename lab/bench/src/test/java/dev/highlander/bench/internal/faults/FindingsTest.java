package dev.highlander.bench.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.bench.internal.faults.Findings.Rule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test plants one fault in the evidence of a flawless run, from second 1000 to 2000. */
class FindingsTest {
    private final List<String> lines = new ArrayList<>(List.of("worker roaming failover", "worker tied tied",
            "job report failover 100 1", "began 1000", "settled 1800 2", "ended 2000"));

    FindingsTest() {
        worker("roaming", "a", 900, 2000, "alive");
        worker("tied", "b", 900, 2000, "alive");
        for (int time = 1000; time < 2000; time += 100) {
            attempt(time, time + 1, "exited 0");
            lines.add("history report " + at(time) + " Succeeded 1");
        }
        for (String server : List.of("one", "two", "three")) {
            for (String program : List.of("roaming", "tied", "report")) {
                lines.add("healthy " + server + " " + program + " true");
                lines.add("placed " + server + " " + program + " one");
            }
        }
    }

    @Test
    void aFlawlessRunBreaksNoRule() {
        assertThat(brokenRules()).isEmpty();
        assertThat(Findings.of(Evidence.parse(lines)).summary()).contains("10  due times: ran");
    }

    @Test
    void twoCopiesShowInTheirTimes() {
        worker("roaming", "second", 1200, 1210, "exited 0");

        assertThat(brokenRules()).containsExactly(Rule.SECOND_COPY);
    }

    @Test
    void twoCopiesShowInTheLockWhenTheFirstIsSilent() {
        lines.add("record 900 one roaming a overlap");

        assertThat(brokenRules()).containsExactly(Rule.SECOND_COPY);
    }

    @Test
    void theRetriesAreLimited() {
        replace("history report " + at(1200), "history report " + at(1200) + " Succeeded 3");
        attempt(1200, 1220, "exited 0");
        assertThat(brokenRules()).isEmpty();

        attempt(1200, 1240, "exited 0");
        assertThat(brokenRules()).containsExactly(Rule.TOO_MANY_ATTEMPTS);
    }

    @ParameterizedTest
    @CsvSource({"missed report 1970-01-01T00:21:40Z and-earlier, true",
        "command 1190 1310 suspend report, true",
        "missed report 1970-01-01T00:21:40Z only, false",
        "missed report 1970-01-01T00:25:00Z and-earlier, false",
        "missed other 1970-01-01T00:21:40Z and-earlier, false",
        "command 1250 1310 suspend report, false"})
    void timesThatDidNotRunNeedAReport(String report, boolean explains) {
        for (int time : List.of(1200, 1300, 1500)) {
            lines.removeIf(line -> line.contains(at(time)) || line.contains(" run-" + time));
        }
        lines.add("history report " + at(1500) + " Interrupted 1");
        lines.add(report);

        assertThat(brokenRules()).isEqualTo(explains ? List.of() : List.of(Rule.LOST_TIME));
    }

    @Test
    void aTimeThatRanIsNotMissed() {
        lines.add("missed report " + at(1200) + " only");

        assertThat(brokenRules()).containsExactly(Rule.RAN_BUT_REPORTED_MISSED);
    }

    @ParameterizedTest
    @CsvSource({"history other 1970-01-01T00:20:00Z Succeeded 1", "history report 1970-01-01T00:20:00Z Running 1",
        "history report 1970-01-01T00:20:00Z Interrupted 0"})
    void theHistoryHasEachFinishedRun(String entry) {
        replace("history report " + at(1200), entry);

        assertThat(brokenRules()).containsExactly(Rule.WRONG_HISTORY);
    }

    @Test
    void theHistoryInventsNoSuccess() {
        lines.add("history report manual-7 Succeeded 1");

        assertThat(brokenRules()).containsExactly(Rule.WRONG_HISTORY);
    }

    @ParameterizedTest
    @CsvSource({"roaming, fault 1500 1520 power one, true", "tied, fault 1500 1520 power one, true",
        "tied, fault 1500 1501 kill_program tied, true", "roaming, fault 1490 1520 cut one, true",
        "roaming, fault 1490 1520 database database;fault 1480 1495 cut two, true",
        "tied, command 1495 1496 restart tied, true", "tied, command 1495 1496 deploy two, true",
        "roaming, command 1495 1520 drain one, true",
        "tied, fault 1490 1530 freeze_program tied;fault 1520 1540 power one, true",
        "roaming, fault 1470 1485 cut one, true", "roaming, lease 5;fault 1470 1485 cut one, false",
        "roaming, lease 5;fault 1495 1496 kill_up one, true", "roaming, fault 1495 1496 kill_up one, false",
        "roaming, fault 1490 1520 freeze_up one, true", "tied, fault 1490 1520 freeze_up one, false",
        "roaming, command 1495 1496 force_delete roaming, true",
        "tied, fault 1490 1520 clone one, true", "roaming, fault 1490 1520 clone two, false",
        "roaming, command 1000 1520 upgrade three, true", "tied, command 1000 1520 upgrade three, false",
        "roaming, fault 1490 1520 database database;fault 1440 1455 cut two, true",
        "roaming, lease 5;fault 1490 1520 database database;fault 1440 1455 cut two, false",
        "roaming, fault 1500 1520 power two, false", "roaming, fault 1200 1220 power one, false",
        "roaming, fault 1490 1520 database database, false", "roaming, fault 1490 1520 freeze_up two, false",
        "roaming, fault 1490 1520 database database;fault 1300 1320 cut two, false",
        "roaming, fault 1490 1520 database database;fault 1495 1496 kill_program tied, false",
        "tied, fault 1490 1520 cut one;fault 1490 1520 database database, false",
        "tied, command 1495 1520 drain one, false", "tied, command 1495 1496 restart roaming, false",
        "tied, command 1510 1511 restart tied, false"})
    void aStopNeedsACause(String worker, String actions, boolean explains) {
        lines.removeIf(line -> line.startsWith("record") && line.contains(" " + worker + " "));
        worker(worker, "old", 900, 1500, "alive");
        worker(worker, "new", 1550, 2000, "alive");
        lines.addAll(List.of(actions.split(";", -1)));

        assertThat(brokenRules()).isEqualTo(explains ? List.of() : List.of(Rule.STOP_WITHOUT_CAUSE));
    }

    @Test
    void oneOrderExplainsOneStop() {
        lines.removeIf(line -> line.contains(" tied b "));
        lines.add("command 1495 1496 restart tied");
        worker("tied", "first", 900, 1500, "terminated");
        worker("tied", "second", 1501, 1510, "terminated");
        worker("tied", "third", 1511, 2000, "alive");

        assertThat(brokenRules()).containsExactly(Rule.STOP_WITHOUT_CAUSE);
    }

    @Test
    void anOldReleaseMustNotRunAfterTheHealing() {
        replace("record 900 one tied b started", "record 900 one tied b started 1 -");

        assertThat(brokenRules()).containsExactly(Rule.NOT_RECOVERED);
    }

    @Test
    void aWorkerMustComeBack() {
        lines.add("fault 1500 1520 power one");
        replace("record 2000 one tied b", "record 1500 one tied b alive");

        assertThat(brokenRules()).containsExactly(Rule.NOT_RECOVERED);
    }

    @ParameterizedTest
    @CsvSource({"placed two tied, placed two tied three", "healthy two report, healthy two report false",
        "healthy three tied, healthy three other true"})
    void everyServerTellsTheTruth(String truth, String lie) {
        replace(truth, lie);

        assertThat(brokenRules()).containsExactly(Rule.WRONG_STATUS);
    }

    @Test
    void evidenceThatIsIncompleteOrMalformedIsNoPass() {
        assertThatIllegalArgumentException().isThrownBy(() -> Evidence.parse(lines.subList(0, 5)));
        lines.add("record 1000 one tied");
        assertThatIllegalArgumentException().isThrownBy(() -> Evidence.parse(lines))
                .withMessageContaining("record 1000 one tied");
    }

    private List<Rule> brokenRules() {
        return Findings.of(Evidence.parse(lines)).violations().stream().map(Findings.Violation::rule).distinct()
                .toList();
    }

    private void worker(String name, String copy, int start, int end, String lastEvent) {
        lines.add("record " + start + " one " + name + " " + copy + " started 2 -");
        lines.add("record " + end + " one " + name + " " + copy + " " + lastEvent);
    }

    private void attempt(int time, int start, String lastEvent) {
        String copy = " one report run-" + time + "-" + start + " ";
        lines.add("record " + start + copy + "started 2 " + at(time));
        lines.add("record " + (start + 3) + copy + lastEvent);
    }

    private void replace(String prefix, String replacement) {
        lines.replaceAll(line -> line.startsWith(prefix) ? replacement : line);
    }

    private static String at(int second) {
        return Instant.ofEpochSecond(second).toString();
    }
}
