package dev.highlander.workloads.cron.rules;

import dev.highlander.host.ArchivedLog;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.workloads.base.objects.Authors;
import dev.highlander.workloads.base.runs.DelayedRetries;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.RunParameters;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobTemplateSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Builds the Jobs of runs from the CronJob's present template. {@link Run} reads them. */
final class RunJobs {
    private static final String SCHEDULED_TIME_VARIABLE = "HIGHLANDER_SCHEDULED_TIME";

    private RunJobs() {}

    /** A whole minute gets the name that Kubernetes gives it, so that the two cannot both run it. */
    static Job scheduled(CronJob cron, Instant time) {
        long seconds = time.getEpochSecond();
        return create(cron, Long.toString(seconds % 60 == 0 ? seconds / 60 : seconds),
                Map.of(Run.SCHEDULED, time.toString()));
    }

    static Job manual(CronJob cron) {
        Job job = create(cron, "", Map.of("cronjob.kubernetes.io/instantiate", "manual"));
        job.getMetadata().setGenerateName(job.getMetadata().getName());
        job.getMetadata().setName(null);
        // Blocking the CronJob's deletion can need a right that the role edit lacks.
        job.getMetadata().getOwnerReferences().forEach(owner -> owner.setBlockOwnerDeletion(false));
        return job;
    }

    /** The Job for a time of the backlog; {@code number}, from 0 to 35, tells several for one time apart. */
    static Job owed(CronJob cron, Instant time, int number, boolean catchUp) {
        String suffix = "b" + Long.toString(time.getEpochSecond(), Character.MAX_RADIX)
                + Integer.toString(number, Character.MAX_RADIX);
        Map<String, String> annotations = new TreeMap<>();
        annotations.put(Run.SCHEDULED, time.toString());
        annotations.put(Run.FIRST_JOB, cron.getMetadata().getName() + "-" + suffix);
        if (!catchUp) {
            annotations.put(Run.BACKFILL, "true");
        }
        return create(cron, suffix, annotations);
    }

    /** The Job that continues a run with its remaining attempts. It is named after the old uid, so there is only one. */
    static Job successor(CronState state, Run old) {
        Job job = create(state.cron(), "r" + Integer.toHexString(old.uid().hashCode()),
                inheritedAnnotations(old, state.now()));
        Authors.markStart(job, Authors.read(old.job(), Authors.STARTED_BY));
        PodTemplateSpec pod = job.getSpec().getTemplate();
        if (HostProgram.isIn(pod.getSpec())) {
            pod.getMetadata().getAnnotations().put(ArchivedLog.RUN_ANNOTATION, old.runName());
        }
        // Changed defaults and limits apply until the run's first attempt.
        int attempts = old.outcome().attemptCount();
        RunParameters.override(job,
                attempts == 0 ? RunParameters.overrides(old.job()) : RunParameters.values(old.job()));
        DelayedRetries limits = DelayedRetries.of(old.job());
        if (limits != null && attempts > 0) {
            limits.applyTo(job.getMetadata(), job.getSpec());
        }
        int retries = Math.max(0, new Run(job).backoffLimit() - attempts);
        job.getSpec().setBackoffLimit(retries);
        if (retries == 0) {
            job.getSpec().getTemplate().getSpec().setRestartPolicy(RestartPolicy.Never.name());
        }
        return job;
    }

    /** The settings of the Job template that the digest of its pod leaves out. */
    static String limits(CronJob cron) {
        JobTemplateSpec template = cron.getSpec().getJobTemplate();
        String delayed = template.getMetadata().getAnnotations().get(DelayedRetries.ANNOTATION);
        if (delayed != null) {
            return delayed;
        }
        return "backoffLimit=" + Objects.toString(template.getSpec().getBackoffLimit(), "")
                + ",activeDeadlineSeconds=" + Objects.toString(template.getSpec().getActiveDeadlineSeconds(), "");
    }

    private static Map<String, String> inheritedAnnotations(Run old, Instant now) {
        Map<String, String> annotations = RunState.after(old, now).annotations();
        annotations.put(JobAttempts.ANNOTATION, JobAttempts.toStore(old.job()));
        Instant time = old.scheduledTime();
        if (time != null) {
            annotations.put(Run.SCHEDULED, time.toString());
        }
        if (old.isBackfill()) {
            annotations.put(Run.BACKFILL, "true");
        }
        if (old.isOfBacklog()) {
            annotations.put(Run.FIRST_JOB, old.firstJob());
        }
        return annotations;
    }

    /** The CronJob is the Job's owner but not its controller, or Kubernetes would warn of the Job and prune it. */
    private static Job create(CronJob cron, String suffix, Map<String, String> annotations) {
        var template = cron.getSpec().getJobTemplate();
        Job job = new JobBuilder().withMetadata(template.getMetadata()).editOrNewMetadata()
                .withName(cron.getMetadata().getName() + "-" + suffix)
                .withNamespace(cron.getMetadata().getNamespace()).addToAnnotations(annotations)
                .addToAnnotations(Run.LIMITS, limits(cron))
                .addNewOwnerReference().withApiVersion("batch/v1").withKind("CronJob")
                .withName(cron.getMetadata().getName())
                .withUid(cron.getMetadata().getUid()).withBlockOwnerDeletion(true).endOwnerReference().endMetadata()
                .withSpec(template.getSpec()).build();
        String time = annotations.get(Run.SCHEDULED);
        if (time != null) {
            PodSpec pod = job.getSpec().getTemplate().getSpec();
            addScheduledTime(pod.getInitContainers(), time);
            addScheduledTime(pod.getContainers(), time);
        }
        return job;
    }

    /** The variable comes first, so that others can refer to it, and one of the same name wins. */
    private static void addScheduledTime(List<Container> containers, String time) {
        for (Container container : containers) {
            List<EnvVar> variables = new ArrayList<>(container.getEnv());
            variables.addFirst(new EnvVar(SCHEDULED_TIME_VARIABLE, time, null));
            container.setEnv(variables);
        }
    }
}
