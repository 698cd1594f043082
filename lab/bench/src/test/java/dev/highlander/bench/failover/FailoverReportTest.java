package dev.highlander.bench.failover;

import static dev.highlander.bench.failover.HistoryTest.beat;
import static dev.highlander.bench.failover.HistoryTest.trial;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.failover.Trial.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverReportTest {
    private final Measurements run = new Measurements();
    private final FailoverReport report = new FailoverReport(run);

    @Test
    void theSlowestTakeoverIsJudgedAgainstTheLeaseAndTheDeployment() {
        run.trials.add(trial(Subject.STANDBY, "node-cut-off", Expected.RESTARTS, beat("a", 0), beat("a", 22),
                beat("b", 23), beat("b", 30)));
        run.trials.add(trial(Subject.STANDBY, "node-killed", Expected.RESTARTS, beat("a", 0), beat("a", 10),
                beat("b", 27), beat("b", 30)));
        run.trials.add(trial(Subject.DEPLOYMENT, "node-cut-off", Expected.EITHER, beat("a", 0), beat("b", 360),
                beat("a", 365), beat("b", 365)));

        assertThat(Target.of(run)).extracting(Target::measured, Target::limit, Target::met)
                .extracting(Object::toString)
                .containsExactly("(0.0, 0.0, true)", "(17.0, 16.5, false)", "(17.0, 17.5, true)");
        assertThat(report.passed()).as("neither speed nor the Deployment's overlap counts").isTrue();
    }

    @Test
    void anOverlapOfOursFailsTheRunAndShowsInTheTimeline() {
        Trial trial = trial(Subject.LOCK, "lock-killed", Expected.RESTARTS, beat("a", 0), beat("b", 11.1),
                beat("a", 11.11), beat("b", 12), beat("c", 13), beat("c", 30));
        run.trials.add(trial);

        assertThat(report.passed()).isFalse();
        assertThat(Timeline.cells(trial)).startsWith("======X#..####");
        assertThat(report.text()).containsPattern("overlap +0.01 s +0.00 s +MISSED");
    }

    @Test
    void theReportLeadsWithTheTimeUntilTheSuccessorRunsAndIsReady() {
        run.trials.add(trial(Subject.NO_STANDBY, "node-cut-off", Expected.RESTARTS, beat("a", 0), beat("a", 22),
                beat("b", 27), beat("b", 30)));
        assertThat(report.text()).doesNotContain("Ready again");

        run.ready.observe("pod", true, Duration.ofSeconds(25));
        assertThat(report.json()).as("ready at its gate").contains("\"ready\" : 17.0");

        run.ready.observe("pod", false, Duration.ofSeconds(26));
        run.ready.observe("pod", true, Duration.ofSeconds(391));
        assertThat(report.text())
                .containsPattern(
                        "^\\s*Ready again after .*\nnode-cut-off +guard, no standby +6 min 21 s +6 min 21 s\n");
        assertThat(report.json()).contains("\"ready\" : 381.0", "\"takeover\" : 17.0");
    }

    @Test
    void aStopWithoutCauseFailsTheRun() {
        run.trials.add(trial(Subject.STANDBY, Trial.BUSY, Expected.KEEPS_RUNNING, beat("a", 0), beat("a", 20),
                beat("b", 21), beat("b", 30)));

        assertThat(report.passed()).isFalse();
        assertThat(Target.of(run)).contains(new Target("false stops", 1, 0, ""));
    }

    @Test
    void aHandOverIsJudgedAgainstTheStatefulSetWithoutTheProgramsOwnStop() {
        run.trials.add(trial(Subject.STANDBY, Trial.HAND_OVER, Expected.RESTARTS, beat("a", 0), beat("a", 15),
                beat("b", 15.1), beat("b", 20)));
        run.trials.add(trial(Subject.STATEFUL_SET, Trial.HAND_OVER, Expected.RESTARTS, beat("a", 0), beat("a", 11),
                beat("b", 13), beat("b", 20)));

        assertThat(Target.of(run)).contains(new Target("hand-over alone <= StatefulSet / 10", 0.1, 0.2, "s"));
    }

    @Test
    void eachHostileProgramHasARowOfItsOwn() {
        Trial seen = trial(Subject.HOSTILE, "drain", Expected.RESTARTS, beat("a", 0), beat("a", 15), beat("a", 14),
                beat("b", 16), beat("b", 30));
        for (String name : List.of("busy-1", "slow-sigint-1", "busy-2")) {
            run.trials.add(new Trial(seen.subject(), seen.fault(), name, seen.expected(), seen.at(), seen.until(),
                    seen.instances(), seen.podStart()));
        }

        assertThat(report.text()).containsPattern("drain +guard, busy +2 +2 +0.00 +1.00 ")
                .containsPattern("drain +guard, slow-sigint +1 +1 ");
    }

    @Test
    void aRedisClientCountsFailuresAndChangesOfServer() {
        Optional<String> failed = Optional.empty();

        assertThat(
                RedisPartition.Result.of(List.of(Optional.of("a"), failed, Optional.of("b"), failed, Optional.of("a"))))
                .isEqualTo(new RedisPartition.Result(5, 2, Duration.ofMillis(300), 2));
    }
}
