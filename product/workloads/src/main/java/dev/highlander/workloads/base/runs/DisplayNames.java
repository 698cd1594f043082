package dev.highlander.workloads.base.runs;

import dev.highlander.host.ArchivedLog;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Names objects in messages. The users of host programs know programs, runs and servers instead of pods, Jobs and nodes. */
public final class DisplayNames {
    private DisplayNames() {}

    /** The name that {@link #ofHostObject} gives, or else one such as {@code pod web-0} or {@code Job report-1}. */
    public static String of(HasMetadata object) {
        String kind = object instanceof Pod ? "pod" : object.getKind();
        return ofHostObject(object).orElse(kind + " " + object.getMetadata().getName());
    }

    /** {@code the program}, {@code the job} or {@code run NAME}; empty if the object is not a host program's. */
    public static Optional<String> ofHostObject(HasMetadata object) {
        return switch (object) {
            case Pod pod when HostProgram.isIn(pod.getSpec()) -> {
                String job = jobOf(pod);
                yield Optional.of(job == null ? "the program" : run(job, pod.getMetadata()));
            }
            case Job job when isHostProgram(job.getSpec().getTemplate()) ->
                Optional.of(run(job.getMetadata().getName(), job.getSpec().getTemplate().getMetadata()));
            case CronJob cron when isHostProgram(cron.getSpec().getJobTemplate().getSpec().getTemplate()) ->
                Optional.of("the job");
            default -> Optional.empty();
        };
    }

    /** Names a Job in a message about its successor, which for a host program has the same run's name. */
    public static String ofPrevious(Job job) {
        return ofHostObject(job).isPresent() ? "the previous attempt" : of(job);
    }

    /** The word for the machine of a pod: {@code server} or {@code node}. */
    public static String machine(Pod pod) {
        return HostProgram.isIn(pod.getSpec()) ? "server" : "node";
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

    /** A run has the name of its first Job, which the pods of its later Jobs have as an annotation. */
    private static String run(String job, @Nullable ObjectMeta pod) {
        if (pod == null || pod.getAnnotations() == null) {
            return "run " + job;
        }
        return "run " + pod.getAnnotations().getOrDefault(ArchivedLog.RUN_ANNOTATION, job);
    }

    private static boolean isHostProgram(PodTemplateSpec template) {
        return HostProgram.isIn(template.getSpec());
    }
}
