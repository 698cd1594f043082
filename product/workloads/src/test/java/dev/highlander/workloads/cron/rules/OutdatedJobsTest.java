package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.RecordedRun;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutdatedJobsTest {
    private static final String MINUTELY = "schedule: '* * * * *', concurrencyPolicy: Allow, ";
    private static final String GROUPED = "schedule: '1 * * * *', concurrencyGroup: db, startingDeadlineSeconds: 200, ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            suspend: false | 14 15 | 1
            suspend: true | '' | 1
            startingDeadlineSeconds: 45 | '' | 1
            startingDeadlineSeconds: 60 | 15 | 1
            catchUpPolicy: All | 01 02 03 04 05 06 07 08 09 10 | 0
            catchUpPolicy: All, suspend: true | '' | 0
            catchUpPolicy: All, startingDeadlineSeconds: 200 | 13 14 15 | 1
            """)
    void aCorrectedImageStartsStuckRunsOnlyAsLateTimes(String fields, String minutes, int warnings) {
        CronModel model = correctedAfter15Minutes(fields);
        assertThat(admittedMinutes(model)).isEqualTo(minutes);
        assertThat(model.misses).hasSize(warnings);
    }

    @Test
    void aSuspensionReportsTheLatestStuckTimeToo() {
        assertThat(correctedAfter15Minutes("suspend: true").misses).singleElement().asString()
                .contains("12:15:00Z and earlier ones");
    }

    @Test
    void catchingUpOnStuckRunsGoesOnAsEarlierOnesEnd() {
        CronModel model = correctedAfter15Minutes("catchUpPolicy: All");
        model.admitted.forEach(job -> model.end(job, "Complete", ""));
        model.admitted.clear();
        model.settle();
        assertThat(admittedMinutes(model)).isEqualTo("11 12 13 14 15");
    }

    @Test
    void aStuckManualRunIsRepeatedDespiteSuspensionAndDeadline() {
        String fields = MINUTELY + "suspend: true, startingDeadlineSeconds: 5, image: ";
        CronModel model = new CronModel(fields + "typo");
        model.create(Run.manual(model.cron));
        model.passMinutes(10);
        model.edit(fields + "app");
        model.settle();
        assertThat(model.admitted).map(job -> CronModel.container(job).getImage()).containsExactly("typo", "app");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"image: v2 | v2 |", "image: v1, activeDeadlineSeconds: 9 | v1 | 9"})
    void aWaitingRunKeepsItsNameAndPlaceAndStartsWithThePresentSpec(String fields, String image,
            @Nullable Long deadline) {
        CronModel model = waiting();
        RecordedRun before = new Run(model.jobs.getFirst()).recorded();
        model.edit(GROUPED + fields);
        model.passMinutes(1);
        assertThat(model.state().runs()).map(Run::recorded).containsExactly(before);

        model.mayAdmit = true;
        model.settle();
        assertThat(model.admitted).singleElement().satisfies(job -> {
            assertThat(CronModel.container(job).getImage()).isEqualTo(image);
            assertThat(job.getSpec().getActiveDeadlineSeconds()).isEqualTo(deadline);
            assertThat(new Run(job).runStartedAt()).isEqualTo(model.now);
        });
    }

    @Test
    void aWaitingRunKeepsItsStartingDeadlineThroughAnEdit() {
        CronModel model = waiting();
        model.edit(GROUPED + "image: v2");
        model.passMinutes(3);
        assertThat(model.jobs).isEmpty();
        assertThat(model.misses).singleElement().asString().contains("startingDeadlineSeconds");
    }

    private static CronModel waiting() {
        CronModel model = new CronModel(GROUPED + "image: v1");
        model.mayAdmit = false;
        model.passMinutes(1);
        return model;
    }

    private static CronModel correctedAfter15Minutes(String fields) {
        CronModel model = new CronModel(MINUTELY + "image: typo");
        model.passMinutes(15);
        model.admitted.clear();
        model.now = model.now.plusSeconds(20);
        model.edit(MINUTELY + "image: app, " + fields);
        model.settle();
        return model;
    }

    private static String admittedMinutes(CronModel model) {
        return model.admitted.stream().map(job -> new Run(job).recorded().scheduledAt().substring(14, 16))
                .collect(Collectors.joining(" "));
    }
}
