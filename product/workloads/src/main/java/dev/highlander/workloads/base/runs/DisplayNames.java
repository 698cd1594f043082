package dev.highlander.workloads.base.runs;

import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramRef;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Optional;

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
        String withoutRun = object instanceof CronJob ? "the job" : "the program";
        return ProgramRef.of(object).map(program -> program.run().isEmpty() ? withoutRun : "run " + program.run());
    }

    /** Names a Job in a message about its successor, which for a host program has the same run's name. */
    public static String ofPrevious(Job job) {
        return ofHostObject(job).isPresent() ? "the previous attempt" : of(job);
    }

    /** The word for the machine of a pod: {@code server} or {@code node}. */
    public static String machine(Pod pod) {
        return HostProgram.isIn(pod.getSpec()) ? "server" : "node";
    }
}
