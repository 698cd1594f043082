package dev.highlander.host;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The host program to which a pod, Job or CronJob belongs. An event about such an object carries it in annotations, so
 * that a reader can name the workload and the run, also after the object is gone.
 *
 * @param workload such as {@code cronjob default/report}; empty if the object lacks a workload's labels
 * @param run the run's name; empty for a worker, and for a job as a whole
 */
public record ProgramRef(String workload, String run) {
    /** Annotation of events. The run is in {@link ArchivedLog#RUN_ANNOTATION}. */
    public static final String WORKLOAD_ANNOTATION = "highlander.plexobject.io/workload";
    /** Label with the kind of an object's workload. */
    public static final String KIND_LABEL = "highlander.plexobject.io/kind";
    /** Label with the name of an object's workload. */
    public static final String NAME_LABEL = "app";

    /** Empty unless the object is a host program's. */
    public static Optional<ProgramRef> of(HasMetadata object) {
        return switch (object) {
            case Pod pod when HostProgram.isIn(pod.getSpec()) ->
                Optional.of(new ProgramRef(workloadOf(pod), runOf(jobOf(pod), pod.getMetadata())));
            case Job job when isHostProgram(job.getSpec()) -> Optional.of(new ProgramRef(workloadOf(job),
                    runOf(job.getMetadata().getName(), job.getSpec().getTemplate().getMetadata())));
            case CronJob cron when cron.getSpec() != null && isHostProgram(cron.getSpec().getJobTemplate().getSpec()) ->
                Optional.of(new ProgramRef(workloadOf(cron), ""));
            default -> Optional.empty();
        };
    }

    /** What an event carries; empty unless it is about a host program. */
    public static Optional<ProgramRef> carriedBy(Event event) {
        if (event.getMetadata() == null || event.getMetadata().getAnnotations() == null) {
            return Optional.empty();
        }
        Map<String, String> annotations = event.getMetadata().getAnnotations();
        String workload = annotations.getOrDefault(WORKLOAD_ANNOTATION, "");
        return workload.isEmpty()
                ? Optional.empty()
                : Optional.of(new ProgramRef(workload, annotations.getOrDefault(ArchivedLog.RUN_ANNOTATION, "")));
    }

    /** The annotations of an event about an object; none unless it is of a host program's workload. */
    public static Map<String, String> eventAnnotations(HasMetadata object) {
        ProgramRef program = of(object).orElse(null);
        if (program == null || program.workload.isEmpty()) {
            return Map.of();
        }
        return program.run.isEmpty()
                ? Map.of(WORKLOAD_ANNOTATION, program.workload)
                : Map.of(WORKLOAD_ANNOTATION, program.workload, ArchivedLog.RUN_ANNOTATION, program.run);
    }

    /** The name of the Job that owns a pod; null for a worker. */
    public static @Nullable String jobOf(Pod pod) {
        for (OwnerReference owner : pod.getMetadata().getOwnerReferences()) {
            if ("Job".equals(owner.getKind())) {
                return owner.getName();
            }
        }
        return null;
    }

    private static String workloadOf(HasMetadata object) {
        Map<String, String> labels = requireNonNullElse(object.getMetadata().getLabels(), Map.of());
        String kind = labels.get(KIND_LABEL);
        String name = labels.get(NAME_LABEL);
        return kind == null || name == null ? "" : kind + " " + object.getMetadata().getNamespace() + "/" + name;
    }

    /** A run has the name of its first Job, which the pods of its later Jobs have as an annotation. */
    private static String runOf(@Nullable String job, @Nullable ObjectMeta pod) {
        if (job == null) {
            return "";
        }
        return pod == null || pod.getAnnotations() == null
                ? job
                : pod.getAnnotations().getOrDefault(ArchivedLog.RUN_ANNOTATION, job);
    }

    private static boolean isHostProgram(@Nullable JobSpec job) {
        PodTemplateSpec template = job == null ? null : job.getTemplate();
        return template != null && HostProgram.isIn(template.getSpec());
    }
}
