package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.runs.Backlogs;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Predicts, with plain sets, which time a cron job with {@code catchUpPolicy: All} runs next and with which image. */
final class BacklogModel {
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c");
    private static final List<String> SCHEDULES = List.of("0 * * * *", "0 */2 * * *", "30 * * * *");

    private final WorkloadCluster cluster;
    private final Random random;
    /** Whether each run has one retry, after a {@code retryDelay}. */
    private final boolean delayedRetry;
    private final TreeSet<Instant> catchUp = new TreeSet<>();
    private final TreeSet<Instant> backfill = new TreeSet<>();
    private final Set<Instant> succeeded = new TreeSet<>();
    private final Set<Instant> failed = new TreeSet<>();
    /** The time and the image of each run that should have started. */
    private final List<String> expected = new ArrayList<>();
    private Optional<Instant> running = Optional.empty();
    private String schedule = SCHEDULES.getFirst();
    private int version;
    private boolean suspended;
    private boolean retryLeft;

    BacklogModel(WorkloadCluster cluster, Random random, boolean delayedRetry) {
        this.cluster = cluster;
        this.random = random;
        this.delayedRetry = delayedRetry;
        cluster.limitJobs(5);
        cluster.lead();
        cluster.standby();
        String _ = write();
    }

    /** Does one operation, and returns it in words. */
    String operate() {
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> requestBackfill();
            case 3 -> {
                suspended = !suspended;
                yield write();
            }
            case 4 -> {
                schedule = SCHEDULES.get(random.nextInt(SCHEDULES.size()));
                yield write();
            }
            case 5 -> {
                version++;
                yield write();
            }
            case 6 -> {
                // A retry needs room for a second Job.
                int jobs = (delayedRetry ? 2 : 1) + random.nextInt(5);
                cluster.limitJobs(jobs);
                yield "a quota of " + jobs;
            }
            case 7 -> cancel();
            case 8 -> passHours();
            case 9 -> {
                // While the result is recorded and the next Job is created.
                String result = finish(!delayedRetry);
                cluster.stopLeader();
                cluster.lead();
                cluster.standby();
                yield result + " during a hand-over";
            }
            default -> finish(random.nextInt(4) > 0);
        };
    }

    /** Waits until the cluster has done what follows from the operations, and compares. */
    void settle() {
        if (running.isEmpty() && !suspended) {
            running = Optional.ofNullable(catchUp.isEmpty() ? backfill.pollFirst() : catchUp.pollFirst());
            running.ifPresent(time -> expected.add(time + " app:" + version));
            retryLeft = delayedRetry;
        }
        cluster.until("the runs are " + expected + ", and these wait: " + catchUp + backfill, () -> {
            // A full quota is told from a slow one by the clock.
            cluster.pass(Duration.ofMillis(100));
            Backlog backlog = record().backlog();
            return runs().size() >= expected.size() && Backlogs.waiting(backlog) == catchUp.size() + backfill.size()
                    && backlog.started().stream().map(run -> Instant.parse(run.time())).toList()
                            .equals(running.stream().toList());
        });
        assertThat(runs()).map(pod -> CronRunsTest.scheduledTime(pod) + " "
                + pod.getSpec().getContainers().getFirst().getImage()).isEqualTo(expected);
        assertThat(record().backlog().failures()).map(failure -> Instant.parse(failure.time()))
                .containsExactlyInAnyOrderElementsOf(failed);
        assertThat(cluster.all(Job.class)).filteredOn(job -> Boolean.TRUE.equals(job.getSpec().getSuspend())).isEmpty();
    }

    /** Lets everything that is still owed run. */
    void drain() {
        suspended = false;
        String _ = write();
        for (settle(); running.isPresent(); settle()) {
            String _ = finish(true);
        }
        cluster.until("it is unhealthy if a time has failed", () -> failed.isEmpty() || !cluster.status("c").healthy());
    }

    private String requestBackfill() {
        Instant to = cluster.clock.instant().minus(Duration.ofHours(random.nextInt(8)));
        Instant from = to.minus(Duration.ofHours(2 + random.nextInt(4)));
        boolean force = random.nextInt(4) == 0;
        List<Instant> times = timesBetween(from.minusNanos(1), to);
        List<Instant> open = times.stream()
                .filter(time -> !catchUp.contains(time) && !backfill.contains(time)
                        && !running.equals(Optional.of(time))
                        && (force || failed.contains(time) || !succeeded.contains(time)))
                .toList();
        assertThat(cluster.leader().orders().backfill(KEY, from, to, force))
                .contains("queued " + open.size() + " of " + times.size() + " ");
        backfill.addAll(open);
        return "backfill " + open;
    }

    private String cancel() {
        int waiting = catchUp.size() + backfill.size();
        boolean idle = waiting == 0 && running.isEmpty();
        assertThat(cluster.leader().orders().cancelBackfill(KEY))
                .contains(idle ? "no runs are queued" : "cancelled " + waiting + " ");
        catchUp.clear();
        backfill.clear();
        if (idle) {
            // A time that succeeded before a forced run of it failed counts as succeeded again.
            failed.clear();
        }
        return "cancel";
    }

    /** At least two times of every schedule, so that they queue up. */
    private String passHours() {
        Instant before = cluster.clock.instant();
        Instant after = before.truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(5)).plusSeconds(30);
        cluster.pass(Duration.between(before, after));
        if (!suspended) {
            catchUp.addAll(timesBetween(before, after));
        }
        return "it is " + after;
    }

    private String finish(boolean success) {
        if (running.isEmpty()) {
            return "nothing runs";
        }
        Instant time = running.get();
        cluster.kubelet.exit(runs().getLast(), success ? 0 : 1);
        if (!success && retryLeft) {
            retryLeft = false;
            expected.add(time + " app:" + version);
            return time + " fails and is retried";
        }
        running = Optional.empty();
        if (success) {
            succeeded.add(time);
            failed.remove(time);
        } else {
            failed.add(time);
        }
        return time + (success ? " succeeds" : " fails");
    }

    private String write() {
        String spec = "image: 'app:%s', schedule: '%s', suspend: %s".formatted(version, schedule, suspended);
        cluster.apply(WorkloadKind.CRON_JOB, "c",
                spec + ", args: [c], timeZone: UTC, catchUpPolicy: All, restartPolicy: Never, "
                        + (delayedRetry ? "backoffLimit: 1, retryDelay: 1s" : "backoffLimit: 0"));
        cluster.until("the leader follows " + spec,
                () -> record().schedule().expression().equals(suspended ? "" : schedule)
                        && cluster.all(CronJob.class).stream().map(CronJob::getSpec)
                                .anyMatch(cron -> cron.getSchedule().equals(schedule)
                                        && cron.getJobTemplate().getSpec().getTemplate().getSpec().getContainers()
                                                .getFirst().getImage().equals("app:" + version)));
        return spec;
    }

    private List<Instant> timesBetween(Instant after, Instant upTo) {
        WallClockSchedule times = new WallClockSchedule(schedule, ZoneOffset.UTC);
        return Stream.iterate(times.next(after).orElseThrow(), time -> !time.isAfter(upTo),
                time -> times.next(time).orElseThrow()).toList();
    }

    private RunHistory record() {
        return cluster.history("cronjob.c.");
    }

    private List<Pod> runs() {
        return cluster.kubelet.started("c");
    }
}
