package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RetryDelayTest {
    private static final String SPEC = "schedule: '1 * * * *', retryDelay: 5m, backoffLimit: 2, ";

    @Test
    void aSuspendedJobFinishesItsRunWithThePresentImageAndItsOwnLimits() {
        CronModel model = afterFirstFailure();
        model.settle();
        model.passMinutes(1);
        model.edit("schedule: '1 * * * *', image: v2, suspend: true");
        model.passMinutes(3);
        assertThat(model.admitted).hasSize(1);
        for (int minutes : List.of(1, 5)) {
            model.passMinutes(minutes);
            fail(model, model.admitted.getLast());
            model.settle();
        }
        model.passMinutes(20);
        assertThat(model.admitted).map(job -> CronModel.container(job).getImage()).containsExactly("v1", "v2", "v2");
        assertThat(model.state().runs()).map(run -> run.recorded().result()).containsExactly(RunResult.Failed);
    }

    @Test
    void thePauseCountsFromTheFailureAndNotFromWhenTheLeaderSeesIt() {
        CronModel model = afterFirstFailure();
        model.now = model.now.plusSeconds(120);
        model.settle();

        // The failure was at 12:01:30, in a second whose fraction Kubernetes does not record.
        model.now = CronModel.at("12:06:30");
        model.settle();
        assertThat(model.admitted).hasSize(1);
        model.now = CronModel.at("12:06:31");
        model.settle();
        assertThat(model.admitted).hasSize(2);
    }

    @Test
    void aDeadlineInThePauseEndsTheRunWithoutAnotherPod() {
        CronModel model = afterFirstFailure("image: v1, activeDeadlineSeconds: 120");
        model.passMinutes(1);
        assertThat(model.admitted).hasSize(1);

        model.passMinutes(1);
        assertThat(model.admitted).hasSize(2);
        assertThat(model.admitted.getLast().getSpec().getParallelism()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image: v1                             | the next starts at 2027-03-01T12:06:30Z
            image: v1, activeDeadlineSeconds: 600 | the next starts at 2027-03-01T12:06:30Z
            image: v1, activeDeadlineSeconds: 120 | the run times out at 2027-03-01T12:03:30Z
            """)
    void aRunInItsPauseSaysWhatComesNext(String fields, String next) {
        CronModel model = afterFirstFailure(fields);
        model.settle();

        assertThat(model.state().runs()).map(RetryDelayRules::describePause)
                .containsExactly("attempt 1 did not succeed; " + next);
    }

    @Test
    void aStopThatReachesOnlyTheFailedJobAlsoStopsItsSuccessor() {
        CronModel model = afterFirstFailure();
        model.step();
        assertThat(model.jobs).hasSize(2);
        model.jobs.getFirst().getMetadata().getAnnotations().put(Marks.STOP_REQUESTED, model.now.toString());
        model.passMinutes(10);
        assertThat(model.admitted).hasSize(1);
        assertThat(model.state().runs()).map(run -> run.recorded().result()).containsExactly(RunResult.Stopped);
    }

    @ParameterizedTest
    @CsvSource({"Running-1f, 2", "Failed-1f, 1"})
    void aRunIsRetriedUnlessAnOlderLeaderRecordedItAsFailed(String recorded, int attempts) {
        CronModel model = afterFirstFailure();
        model.jobs.getFirst().getMetadata().getAnnotations().put("highlander.plexobject.io/recorded", recorded);
        model.passMinutes(10);
        assertThat(model.admitted).hasSize(attempts);
    }

    @Test
    void aFullQuotaDoesNotDeleteTheJobThatIsToBeRetried() {
        CronModel model = afterFirstFailure();
        model.history = model.history.with(new RunHistory.LastRun("other", model.now.toString(), ""));
        assertThat(CronRules.makeRoom(model.state())).isEmpty();
    }

    /** The rules keep no memory, so a change of leaders is a gap between two writes, in which anything may happen. */
    @ParameterizedTest
    @EnumSource(ConcurrencyPolicy.class)
    void randomEventsBetweenWritesCauseNoEarlyLateExtraOrOverlappingAttempt(ConcurrencyPolicy policy) {
        int retries = 0;
        for (int seed = 0; seed < 10; seed++) {
            retries += new Simulation(policy, seed).run();
        }
        assertThat(retries).as("retries that were checked").isGreaterThan(20);
    }

    private static CronModel afterFirstFailure() {
        return afterFirstFailure("image: v1");
    }

    private static CronModel afterFirstFailure(String fields) {
        CronModel model = new CronModel(SPEC + fields);
        model.passMinutes(1);
        fail(model, model.jobs.getFirst());
        return model;
    }

    private static void fail(CronModel model, Job job) {
        model.start(job);
        model.end(job, "Failed", "BackoffLimitExceeded");
    }

    private static final class Simulation {
        private final ConcurrencyPolicy policy;
        private final int seed;
        private final Random random;
        private final CronModel model;
        private final Map<String, List<Instant>> starts = new HashMap<>();
        private final Map<String, Instant> failures = new HashMap<>();
        /** The runs that have succeeded or were stopped. */
        private final Set<String> closed = new HashSet<>();
        private String lastStarted = "";
        private int retries;

        Simulation(ConcurrencyPolicy policy, int seed) {
            this.policy = policy;
            this.seed = seed;
            this.random = new Random(seed);
            this.model = new CronModel(randomSpec());
        }

        int run() {
            for (int i = 0; i < 400; i++) {
                disturb();
                model.step();
                model.admitted.forEach(this::start);
                model.admitted.clear();
            }
            return retries;
        }

        private String randomSpec() {
            return "schedule: '*/9 * * * *', retryDelay: 1m, backoffLimit: 2, activeDeadlineSeconds: 300, image: v"
                    + random.nextInt(3) + ", concurrencyPolicy: " + policy + ", suspend: " + (random.nextInt(4) == 0);
        }

        private void disturb() {
            int event = random.nextInt(100);
            if (event < 25) {
                model.now = model.now.plusSeconds(random.nextInt(event == 0 ? 600 : 50));
            } else if (event < 27) {
                model.edit(randomSpec());
            } else if (event < 29) {
                model.create(Run.manual(model.cron));
            } else if (event < 70 && !model.jobs.isEmpty()) {
                Job job = model.jobs.get(random.nextInt(model.jobs.size()));
                Run run = new Run(job);
                boolean running = !model.state().podsOf(run).isEmpty();
                if (event < 31 && !run.recorded().result().hasEnded()) {
                    job.getMetadata().getAnnotations().put(Marks.STOP_REQUESTED, model.now.toString());
                    closed.add(run.runName());
                } else if (running && event < 36) {
                    model.end(job, "Complete", "");
                    closed.add(run.runName());
                } else if (running) {
                    model.end(job, "Failed", "BackoffLimitExceeded");
                    failures.put(run.runName(), model.now);
                }
            }
        }

        private void start(Job job) {
            if (Objects.equals(job.getSpec().getParallelism(), 0)) {
                model.end(job, "Failed", "DeadlineExceeded");
                return;
            }
            String name = new Run(job).runName();
            String what = "seed " + seed + ", run " + name;
            List<Instant> times = starts.computeIfAbsent(name, _ -> new ArrayList<>());
            times.add(model.now);
            assertThat(times).as(what).hasSizeLessThanOrEqualTo(3);
            assertThat(closed).as(what).doesNotContain(name);
            assertThat(job.getSpec().getBackoffLimit()).as(what).isZero();
            assertThat(model.now.plusSeconds(job.getSpec().getActiveDeadlineSeconds())).as(what)
                    .isEqualTo(times.getFirst().plusSeconds(300));
            if (times.size() > 1) {
                retries++;
                assertThat(failures.remove(name)).as(what).isBeforeOrEqualTo(model.now.minusSeconds(60));
            }
            if (policy != ConcurrencyPolicy.Allow) {
                assertThat(model.pods).as(what).isEmpty();
                assertThat(times.size() == 1 || lastStarted.equals(name)).as("no run in a pause of " + what).isTrue();
            }
            lastStarted = name;
            model.start(job);
        }
    }
}
