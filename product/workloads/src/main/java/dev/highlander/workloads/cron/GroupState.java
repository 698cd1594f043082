package dev.highlander.workloads.cron;

import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.plan.Removal;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The cron jobs of one {@code concurrencyGroup}, which decides whose Job is admitted next. Pure.
 *
 * @param holder the run that took the group last. Its cron job may have been deleted since, or have left the group
 * @param jobs those of the members and of the holder's cron job, as are {@code pods}
 */
record GroupState(List<CronJob> members, Holder holder, List<Job> jobs, List<Pod> pods) {
    /** A cron job and one of its runs, by name. */
    record Holder(String workload, String run) {
        static final Holder NONE = new Holder("", "");

        static Holder of(Job job) {
            return new Holder(workloadOf(job), new Run(job).recorded().name());
        }
    }

    /** What a Job that waits for admission has to wait for; empty if it is its turn. */
    Optional<String> obstacle(Job candidate) {
        return active(candidate).or(() -> nextInLine().filter(job -> !workloadOf(job).equals(workloadOf(candidate)))
                .map(GroupState::describe));
    }

    /** A run of another cron job that has the group, or a pod whose program may be alive. */
    Optional<String> active(Job candidate) {
        String own = workloadOf(candidate);
        Set<String> memberNames = members.stream().map(GroupState::workloadOf).collect(Collectors.toSet());
        Set<String> unrelatedJobs = new HashSet<>();
        for (Job job : jobs) {
            if (!memberNames.contains(workloadOf(job)) && !isHolder(job)) {
                unrelatedJobs.add(job.getMetadata().getUid());
            } else if (!workloadOf(job).equals(own) && hasGroup(job)) {
                return Optional.of(describe(job));
            }
        }
        for (Pod pod : pods) {
            // A pod without a Job counts, because the holder's pod can outlive its Job.
            if (!new PodFacts(pod).ended() && pod.getMetadata().getOwnerReferences().stream()
                    .noneMatch(owner -> unrelatedJobs.contains(owner.getUid()))) {
                return Optional.of(DisplayNames.of(pod) + " of cron job " + workloadOf(pod));
            }
        }
        return Optional.empty();
    }

    /** A run keeps the group between its attempts. The holder has it before its Job is admitted, because that write may be in flight. */
    private boolean hasGroup(Job job) {
        Run run = new Run(job);
        return !run.recorded().result().hasEnded() && (!run.held() || isHolder(job));
    }

    private Optional<Job> nextInLine() {
        Map<String, List<Run>> runs = jobs.stream().map(Run::new)
                .collect(Collectors.groupingBy(run -> workloadOf(run.job())));
        return members.stream().filter(cron -> !cron.isMarkedForDeletion() && !Removal.isOrphaned(cron))
                .flatMap(cron -> CronState.waiting(cron, runs.getOrDefault(workloadOf(cron), List.of())).stream())
                .map(Run::job).min(Comparator.comparing((Job job) -> !isHolder(job))
                        .thenComparing(job -> Timestamps.orEpoch(new Run(job).recorded().startedAt()))
                        .thenComparing(job -> job.getMetadata().getName()));
    }

    private boolean isHolder(Job job) {
        return Holder.of(job).equals(holder);
    }

    private static String describe(Job job) {
        return "run " + Holder.of(job).run + " of cron job " + workloadOf(job);
    }

    static String workloadOf(HasMetadata object) {
        return new MarkedObject(object).label(Marks.APP);
    }
}
