package dev.highlander.controlplane.controllers.cronjob;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.job.JobConditions;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Simulates a CronJob with random job durations, whose controller can crash between any two writes. */
class CronSimulationTest {
    @Property(seed = "1", tries = 25)
    void everyMinuteHasOneJobAtTheMostAndPoliciesHold(@ForAll long seed) {
        Simulation simulation = new Simulation(new Random(seed));
        for (int i = 0; i < 60; i++) {
            simulation.step();
        }
        simulation.check();
    }

    private static final class Crash extends RuntimeException {}

    private static final class Simulation {
        private final Random random;
        private final String policy;
        private final Map<String, Job> jobs = new LinkedHashMap<>();
        private final Set<String> everMade = new HashSet<>();
        private CronJob cronJob;
        private Instant now = Instant.parse("2026-01-01T12:00:00Z");
        private int writesUntilCrash;

        Simulation(Random random) {
            this.random = random;
            this.policy = List.of("Allow", "Forbid", "Replace").get(random.nextInt(3));
            this.cronJob = new CronJobBuilder().withNewMetadata().withName("c").withNamespace("ns").withUid("cron")
                    .withCreationTimestamp(now.toString()).endMetadata().withNewSpec()
                    .withSchedule(random.nextBoolean() ? "*/2 * * * *" : "* * * * *").withConcurrencyPolicy(policy)
                    .withSuccessfulJobsHistoryLimit(random.nextInt(3)).withFailedJobsHistoryLimit(random.nextInt(2))
                    .withNewJobTemplate().withNewSpec().endSpec().endJobTemplate().endSpec().build();
        }

        void step() {
            now = now.plusSeconds(random.nextInt(100));
            for (Job job : List.copyOf(jobs.values())) {
                if (JobConditions.conclusion(job) == null && random.nextInt(3) == 0) {
                    jobs.put(name(job), end(job, random.nextBoolean() ? "Complete" : "Failed"));
                }
            }
            turn(random.nextInt(3) == 0 ? random.nextInt(4) : Integer.MAX_VALUE);
        }

        void check() {
            turn(Integer.MAX_VALUE);
            turn(Integer.MAX_VALUE);
            long succeeded = jobs.values().stream().filter(job -> ended(job, "Complete")).count();
            long failed = jobs.values().stream().filter(job -> ended(job, "Failed")).count();
            assertThat(succeeded).isLessThanOrEqualTo(cronJob.getSpec().getSuccessfulJobsHistoryLimit());
            assertThat(failed).isLessThanOrEqualTo(cronJob.getSpec().getFailedJobsHistoryLimit());
            assertThat(everMade).isNotEmpty();
        }

        private void turn(int crashAfter) {
            writesUntilCrash = crashAfter;
            try {
                CronPlan plan = CronPlan.of(cronJob, List.copyOf(jobs.values()), now, ZoneOffset.UTC);
                for (Job job : plan.deleted()) {
                    write();
                    jobs.remove(name(job));
                }
                CronJobStatus status = plan.status();
                if (plan.due() != null) {
                    write();
                    Job job = new JobBuilder(CronJobs.create(cronJob, plan.due())).editMetadata()
                            .withUid("uid-" + plan.due()).endMetadata().build();
                    assertThat(everMade.add(name(job))).as("%s is made again", name(job)).isTrue();
                    jobs.put(name(job), job);
                    long running = jobs.values().stream().filter(one -> JobConditions.conclusion(one) == null).count();
                    assertThat(running).isLessThanOrEqualTo(policy.equals("Allow") ? Long.MAX_VALUE : 1);
                    status = CronPlan.with(status, job, plan.due());
                }
                if (!status.equals(requireNonNullElse(cronJob.getStatus(), new CronJobStatus()))) {
                    write();
                    cronJob = new CronJobBuilder(cronJob).withStatus(status).build();
                }
                assertThat(plan.next()).isAfter(now);
                assertThat(Duration.between(now, plan.next())).isLessThanOrEqualTo(Duration.ofMinutes(2));
            } catch (Crash _) {
                // The next reconcile knows only the persisted state.
            }
        }

        private void write() {
            if (writesUntilCrash-- <= 0) {
                throw new Crash();
            }
        }

        private Job end(Job job, String conclusion) {
            return new JobBuilder(job).withNewStatus().withStartTime(now.toString())
                    .withCompletionTime(now.toString()).addNewCondition().withType(conclusion).withStatus("True")
                    .endCondition().endStatus().build();
        }

        private static boolean ended(Job job, String conclusion) {
            var found = JobConditions.conclusion(job);
            return found != null && found.getType().equals(conclusion);
        }

        private static String name(Job job) {
            return job.getMetadata().getName();
        }
    }
}
