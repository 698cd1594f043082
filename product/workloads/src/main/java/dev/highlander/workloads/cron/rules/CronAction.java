package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.RunHistory;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;

/** One write for a cron job. */
public sealed interface CronAction {
    /** Store the history. */
    record Save(RunHistory history) implements CronAction {}

    /** Store the history, which gives up scheduled times, and warn of that. */
    record Miss(RunHistory history, String message) implements CronAction {}

    /** Create a Job, which waits for admission. */
    record Create(Job job, String cause) implements CronAction {}

    /** Let a Job start, with the deadline and parallelism that it has here. */
    record Admit(Job job) implements CronAction {}

    /** Mark a Job as succeeded and suspend it, which stops the sidecars that keep it open. */
    record Complete(Job job) implements CronAction {}

    /** Suspend a Job that an operator has asked to stop, which ends its pods. */
    record Stop(Job job) implements CronAction {}

    /**
     * Delete the pods of an outdated Job gracefully, each at the version given, and then suspend the Job.
     *
     * @param attempts how many attempts the Job has made so far
     */
    record Withdraw(Job job, List<Pod> pods, int attempts) implements CronAction {}

    /** Delete a Job with its pods, or a pod. */
    record Delete(HasMetadata object, String cause) implements CronAction {}

    /** Write the CronJob's status, for kubectl. */
    record Publish(CronJobStatus status) implements CronAction {}
}
