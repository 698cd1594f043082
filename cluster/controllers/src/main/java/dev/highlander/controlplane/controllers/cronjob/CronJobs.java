package dev.highlander.controlplane.controllers.cronjob;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Owners;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobTemplateSpec;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds and identifies the Jobs of a CronJob. */
final class CronJobs {
    /** The annotation with a Job's scheduled time, in the CronJob's time zone. */
    static final String SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";

    private CronJobs() {}

    /** The name of the job for a time: it ends with the minutes since 1970. */
    static String name(CronJob cronJob, Instant time) {
        return cronJob.getMetadata().getName() + "-" + Math.floorDiv(time.getEpochSecond(), 60);
    }

    /** Returns a Job's scheduled time, or null if this controller did not create it. */
    static @Nullable Instant scheduled(CronJob cronJob, Job job) {
        String time = requireNonNullElse(job.getMetadata().getAnnotations(), Map.<String, String>of()).get(SCHEDULED);
        try {
            Instant scheduled = time == null ? null : OffsetDateTime.parse(time).toInstant();
            return scheduled != null && name(cronJob, scheduled).equals(job.getMetadata().getName()) ? scheduled : null;
        } catch (DateTimeParseException _) {
            return null;
        }
    }

    /** Builds the Job for a scheduled time from the template. */
    static Job create(CronJob cronJob, Instant time) {
        JobTemplateSpec template = cronJob.getSpec().getJobTemplate();
        ObjectMeta given = requireNonNullElse(template.getMetadata(), new ObjectMeta());
        String zone = cronJob.getSpec().getTimeZone();
        return new JobBuilder().withNewMetadata()
                .withNamespace(cronJob.getMetadata().getNamespace())
                .withName(name(cronJob, time))
                .withLabels(requireNonNullElse(given.getLabels(), Map.of()))
                .withAnnotations(requireNonNullElse(given.getAnnotations(), Map.of()))
                .addToAnnotations(SCHEDULED, DateTimeFormatter.ISO_OFFSET_DATE_TIME
                        .format(time.atZone(zone == null ? ZoneOffset.UTC : ZoneId.of(zone, ZoneId.SHORT_IDS))))
                .withOwnerReferences(Owners.controlling(cronJob))
                .endMetadata()
                .withSpec(template.getSpec())
                .build();
    }
}
