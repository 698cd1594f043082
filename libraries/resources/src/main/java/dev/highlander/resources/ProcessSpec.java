package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Inline;
import java.time.Duration;
import java.util.Optional;

/**
 * The spec of a process, which runs as a single pod in the cluster.
 *
 * @param maxRestarts how many consecutive failed pods are replaced; -1 for no limit. A pod that runs for ten minutes
 *     resets the count. Container restarts by the kubelet are not counted
 */
public record ProcessSpec(@Inline PodTemplate template,
        @Field(doc = "How many consecutive times a failed pod is replaced, also by a standby; -1 for no limit. Ten minutes without a failure reset the count. Restarts in place do not count. A host program has no limit by default.", byDefault = "5", min = -1, max = 1_000_000) int maxRestarts,
        @Field(doc = "What happens when its node is unreachable: wait for the node, or replace the pod, which runs it twice if the node was only partitioned.", byDefault = "wait") NodeLossPolicy nodeLossPolicy,
        @Field(doc = "Whether a host program that has completed starts again after its server has rebooted, like cron's @reboot; false by default.") Optional<Boolean> startAtBoot,
        @Field(doc = "A fixed pause before each restart, of at least 1s. By default the pause grows with each failure in a row.", format = Format.DURATION) Optional<Duration> restartDelay,
        @Field(doc = "Whether a host program's whole process group gets its stop signal at once; false by default.") Optional<Boolean> stopAsGroup,
        @Field(doc = "Whether a host program's standard input stays open, and empty; by default it is /dev/null.") Optional<Boolean> stdin,
        @Field(doc = "How many `copies` may be down while they are replaced: a number or a percentage. By default one, and a quarter once that one works.", format = Format.COUNT_OR_PERCENT, inCustomResource = false) Optional<String> maxUnavailable)
        implements
            WorkloadSpec {

    /**
     * Returns the configured restart policy. The default is {@link RestartPolicy#Never}, since the controller replaces
     * a failed pod.
     */
    public RestartPolicy restartPolicy() {
        return template.effectiveRestartPolicy().orElse(RestartPolicy.Never);
    }

    ProcessSpec with(PodTemplate otherTemplate, int otherMaxRestarts) {
        return new ProcessSpec(otherTemplate, otherMaxRestarts, nodeLossPolicy, startAtBoot, restartDelay,
                stopAsGroup, stdin, maxUnavailable);
    }
}
