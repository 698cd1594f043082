package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Inline;

/**
 * One process that runs once in the cluster.
 *
 * @param maxRestarts how many times in a row a failed pod is replaced before that is given up; -1 for always. A pod that ran for ten
 *            minutes begins a new row. Restarts in place, which the node makes, are not counted
 */
public record ProcessSpec(@Inline PodTemplate template,
        @Field(doc = "How many consecutive times a failed pod is replaced, also by a standby; -1 for no limit. Ten minutes without a failure reset the count. Restarts in place do not count.", byDefault = "5", min = -1, max = 1_000_000) int maxRestarts,
        @Field(doc = "What happens when its node is unreachable: wait for the node, or replace the pod, which runs it twice if the node was only partitioned.", byDefault = "wait") NodeLossPolicy nodeLossPolicy)
        implements
            WorkloadSpec {

    /** The policy written, else {@link RestartPolicy#Never}: it is the controller that brings a process back. */
    public RestartPolicy restartPolicy() {
        return template.effectiveRestartPolicy().orElse(RestartPolicy.Never);
    }
}
