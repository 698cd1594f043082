package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RunLimitsTest {
    private static final String MINUTELY = "schedule: '* * * * *', concurrencyPolicy: Allow, image: ";

    @Test
    void runsThatCannotStartStopPilingUpAndNoneIsDeleted() {
        CronModel model = new CronModel(MINUTELY + "typo");
        model.passMinutes(60);

        // The 25th has been pending for ten minutes when the 35th is due.
        assertThat(model.jobs).hasSize(34).isEqualTo(model.admitted);
        assertThat(model.misses).hasSize(26)
                .allMatch(miss -> miss.contains("25 runs have been pending for 10 minutes"));
    }

    @ParameterizedTest
    @CsvSource({"Pending, 34", "Running, 35"})
    void onlyPendingPodsCount(String phase, int jobs) {
        CronModel model = new CronModel(MINUTELY + "app");
        model.passMinutes(40);
        model.jobs.forEach(job -> model.start(job).getStatus().setPhase(phase));
        model.passMinutes(1);

        assertThat(model.jobs).hasSize(jobs);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app", "app, catchUpPolicy: All"})
    void aCorrectedSpecRunsAtOnce(String corrected) {
        CronModel model = new CronModel(MINUTELY + "typo");
        model.passMinutes(60);
        model.edit(MINUTELY + corrected);
        model.passMinutes(1);

        assertThat(CronModel.container(model.admitted.getLast()).getImage()).isEqualTo("app");
    }

    @ParameterizedTest
    @ValueSource(strings = {"typo", "app", "app, catchUpPolicy: All, suspend: true"})
    void aDecisionTakesLinearTime(String edited) {
        assertThat(readsOfOneDecision(400, edited)).isLessThan(readsOfOneDecision(100, edited) * 5);
    }

    /** Counts how often the rules look at a Job or a pod. */
    private static int readsOfOneDecision(int runs, String edited) {
        AtomicInteger reads = new AtomicInteger();
        CronModel model = new CronModel(MINUTELY + "typo");
        for (int i = 0; i < runs; i++) {
            Job job = RunJobs.scheduled(model.cron, model.now.minus(Duration.ofMinutes(runs - i)));
            job.getSpec().setSuspend(false);
            model.create(new Job(job.getApiVersion(), job.getKind(), job.getMetadata(), job.getSpec(), null) {
                @Override
                public ObjectMeta getMetadata() {
                    reads.incrementAndGet();
                    return super.getMetadata();
                }
            });
            Pod pod = model.start(job);
            model.pods.set(i, new Pod(pod.getApiVersion(), pod.getKind(), pod.getMetadata(), pod.getSpec(), null) {
                @Override
                public ObjectMeta getMetadata() {
                    reads.incrementAndGet();
                    return super.getMetadata();
                }
            });
        }
        model.passMinutes(1);
        model.edit(MINUTELY + edited);
        reads.set(0);
        // The first step may only record the edit.
        model.step();
        model.step();
        return reads.get();
    }
}
