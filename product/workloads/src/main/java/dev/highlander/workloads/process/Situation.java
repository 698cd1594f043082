package dev.highlander.workloads.process;

import dev.highlander.resources.ProcessSpec;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Optional;

/**
 * Everything on which the next step for a process depends.
 *
 * @param wanted what is wanted; nothing if the process shall not run
 * @param pod the pod of its name, if there is one
 * @param elsewhere the namespace or name, in words, under which an unwanted pod of the same process still is, empty for none: it moves, and
 *            must not run twice
 * @param tenant whose process it is
 * @param controllerId who looks after it
 * @param epoch the epoch of who looks after it; nobody's is higher than {@link Long#MAX_VALUE}, with which a mere onlooker asks
 * @param next what a pod made now would carry
 * @param sinceFailure how long ago the pod was first seen to have failed; zero if it has not
 * @param sinceEnding how long ago the pod was first seen to have been told to end; zero if it has not
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public record Situation(Optional<Wanted> wanted, Optional<Pod> pod, String elsewhere, String tenant,
        String controllerId, long epoch,
        Counters next, Duration sinceFailure, Duration sinceEnding) {

    /**
     * What is wanted of a process.
     *
     * @param pod the fingerprint of the pod that carries it out; the pod itself is read only to compare it with one that has no fingerprint
     * @param ownerUid the uid of the custom resource that wants it; empty if none does
     */
    public record Wanted(ProcessSpec spec, Rendered pod, String ownerUid) {}
}
