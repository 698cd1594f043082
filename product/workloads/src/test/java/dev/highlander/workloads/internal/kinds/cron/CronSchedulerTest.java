package dev.highlander.workloads.internal.kinds.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.cron.CronAction;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import org.junit.jupiter.api.Test;

class CronSchedulerTest {
    @Test
    void runsAreNeverChangedByWhatTheCacheShows() {
        Job job = new Job();

        assertThat(List.of(new CronAction.Create(job, "due"), new CronAction.Admit(job), new CronAction.Complete(job),
                new CronAction.Stop(job), new CronAction.Delete(job, "old"), new CronAction.Save(RunHistory.EMPTY)))
                .noneMatch(action -> CronScheduler.isCacheEnough(action, 30_000));
    }

    @Test
    void runsThatHavePiledUpAreNotListedForAReport() {
        assertThat(List.of(new CronAction.Miss(RunHistory.EMPTY, "late"), new CronAction.Publish(new CronJobStatus())))
                .allMatch(action -> CronScheduler.isCacheEnough(action, 1_500))
                .noneMatch(action -> CronScheduler.isCacheEnough(action, 34));
    }
}
