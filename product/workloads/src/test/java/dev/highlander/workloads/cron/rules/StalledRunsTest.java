package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.reconcile.internal.Deadlines;
import dev.highlander.testkit.ManualTime;
import dev.highlander.workloads.base.reasons.Fault;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StalledRunsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            * * * * *  |       | 2
            * * * * *  | PT1S  | 2
            * * * * *  | PT10M | 30
            1 12 * * * | PT5M  | 60
            1 12 * * * | PT2H  | 360
            1 12 * * * |       | 2880
            """)
    void aRunBecomesOverdueAfter(String schedule, @Nullable Duration longestSuccess, int minutes) {
        CronModel model = running("schedule: '" + schedule + "'");
        model.now = model.now.plus(Duration.ofMinutes(minutes - 1));
        assertThat(overdue(model, longestSuccess)).isEmpty();
        model.now = model.now.plusSeconds(60);
        assertThat(overdue(model, longestSuccess).orElseThrow().message())
                .startsWith("run " + model.jobs.getFirst().getMetadata().getName() + " is overdue");
    }

    @Test
    void aLongRunHasAnHourWhileOtherRunsSucceed() {
        CronModel model = running("schedule: '* * * * *', concurrencyPolicy: Allow");
        model.passMinutes(1);
        model.end(model.jobs.getLast(), "Complete", "");
        model.settle();

        model.now = model.now.plus(Duration.ofMinutes(58));
        assertThat(overdue(model, Duration.ofSeconds(1))).isEmpty();
        model.now = model.now.plusSeconds(60);
        assertThat(overdue(model, Duration.ofSeconds(1))).isPresent();
    }

    @Test
    void aClockThatIsSetBackDoesNotPostponeTheReport() {
        CronModel model = running("schedule: '1 12 * * *'");
        ManualTime time = new ManualTime();
        Deadlines deadlines = Deadlines.monotonic(time);
        Supplier<Optional<Fault>> overdue = () -> CronHealth.overdue(model.state().with(deadlines),
                _ -> Optional.empty(), () -> Optional.of(Duration.ofMinutes(5)));
        assertThat(overdue.get()).isEmpty();

        time.advance(Duration.ofMinutes(59));
        model.now = model.now.plus(Duration.ofMinutes(59)).minus(Duration.ofHours(2));
        assertThat(overdue.get()).isEmpty();
        time.advance(Duration.ofMinutes(1));
        model.now = model.now.plusSeconds(60);
        assertThat(overdue.get()).map(Fault::reason).contains("RunOverdue");
    }

    @Test
    void aRunWithADeadlineIsNeverOverdue() {
        CronModel model = running("schedule: '* * * * *', activeDeadlineSeconds: 9000");
        model.passMinutes(70);
        assertThat(overdue(model, null)).isEmpty();
    }

    @Test
    void aLostNodeIsReportedInsteadOfTheOverdueRunAndTheMissedTimes() {
        CronModel model = running("schedule: '* * * * *'");
        model.passMinutes(5);
        model.pods.getFirst().getStatus().setConditions(List.of(
                new PodConditionBuilder().withType("ContainersReady").withStatus("True").build(),
                new PodConditionBuilder().withType("Ready").withStatus("False").build()));
        assertThat(overdue(model, null)).isEmpty();
        assertThat(fault(model).orElseThrow().message())
                .startsWith("run " + model.jobs.getFirst().getMetadata().getName() + " is on node node-3");
    }

    @Test
    void aRunThatHasFailedWithoutALeaderIsUnhealthyAtOnce() {
        CronModel model = running("schedule: '1 12 * * *', backoffLimit: 0");
        model.end(model.jobs.getFirst(), "Failed", "BackoffLimitExceeded");

        assertThat(fault(model)).map(Fault::reason).contains("LastRunFailed");
    }

    @Test
    void aRunWhoseServerReportsNothingIsUnhealthy() {
        CronModel model = new CronModel("schedule: '1 12 * * *', user: backup");
        model.passMinutes(1);
        Pod pod = model.start(model.jobs.getFirst());
        pod.setSpec(model.state().podTemplate().edit().withNodeName("two").build());
        pod.getMetadata().setCreationTimestamp(model.now.minusSeconds(600).toString());
        pod.setStatus(new PodStatusBuilder().withPhase("Pending").addNewCondition().withType("PodScheduled")
                .withStatus("True").withLastTransitionTime(model.now.toString()).endCondition().build());

        model.now = model.now.plusSeconds(30);
        assertThat(fault(model)).isEmpty();
        model.now = model.now.plusSeconds(1);
        assertThat(fault(model).orElseThrow().message()).contains("waits for server two, which does not respond");

        pod.getStatus().setContainerStatuses(List.of(new ContainerStatus()));
        assertThat(fault(model)).isEmpty();
    }

    @Test
    void aPodWhoseEndIsNotConfirmedIsReportedAfterItsJobIsGone() {
        CronModel model = running("schedule: '1 12 * * *'");
        model.jobs.clear();
        model.pods.getFirst().getMetadata().setDeletionTimestamp(model.now.plusSeconds(30).toString());
        model.passMinutes(1);
        assertThat(fault(model)).isEmpty();
        model.passMinutes(1);
        assertThat(fault(model)).map(Fault::reason).contains("NodeLost");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"image: app | kubectl delete pod",
        "user: backup | highlander servers remove node-3"})
    void theRemedyForALostNodeSuitsTheProgram(String field, String remedy) {
        CronModel model = new CronModel("schedule: '1 12 * * *', " + field);
        model.passMinutes(1);
        Pod pod = model.start(model.jobs.getFirst());
        pod.setSpec(model.state().podTemplate().edit().withNodeName("node-3").build());
        pod.getMetadata().setDeletionTimestamp(model.now.minusSeconds(120).toString());

        assertThat(fault(model).orElseThrow().message()).contains(remedy);
    }

    private static CronModel running(String fields) {
        CronModel model = new CronModel("image: app, " + fields);
        model.passMinutes(1);
        model.start(model.jobs.getFirst());
        return model;
    }

    private static Optional<Fault> overdue(CronModel model, @Nullable Duration longestSuccess) {
        return CronHealth.overdue(model.state(), _ -> Optional.empty(), () -> Optional.ofNullable(longestSuccess));
    }

    private static Optional<Fault> fault(CronModel model) {
        return CronHealth.fault(model.state(), _ -> Optional.empty());
    }
}
