package dev.highlander.host;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import org.jspecify.annotations.Nullable;

/**
 * A node's record in the store that it is about to start a pod's program.
 *
 * <p>A power cut can erase the node's own trace of a start. So the node claims each attempt that {@link #mustNotRepeat},
 * and after a restart it counts a claimed attempt without a trace as one that has run.
 *
 * <p>A node of 0.10.0 claims only pods with {@code failover}, so only for those does the leader rely on a missing claim:
 *
 * <ol>
 * <li>Its node claims such a pod by a conditional write of its status, and starts nothing before that has succeeded.
 * <li>A node does not claim a pod that is being deleted.
 * <li>So a pod that is deleted without a claim has never started. It is <em>withdrawn</em>, and is no attempt of its
 *     run.
 * </ol>
 *
 * <p>If the node cannot start a run and another server can, the leader asks for the pod with {@link #GIVE_BACK}. A node
 * process that has claimed the pod and never spawned its program then removes the claim, and never starts that pod.
 */
public final class StartClaim {
    /** Annotation of the pods with {@code failover}: the preferred server, or {@link #ANY_SERVER}. */
    public static final String FAILOVER = "highlander.plexobject.io/failover";
    public static final String ANY_SERVER = "*";
    /** Annotation of any run's pod: the database has lost changes, and the run may have started among them. */
    public static final String IN_DOUBT = "highlander.plexobject.io/start-in-doubt";

    /** Annotation of a claimed pod, by which the leader asks its node to remove the claim. */
    public static final String GIVE_BACK = "highlander.plexobject.io/give-back";

    /** Annotation of the pod of a process that must not restart. */
    public static final String START_ONCE = "highlander.plexobject.io/start-once";
    /** The reason of a pod that its node has refused, because the program may have run already. */
    public static final String MAY_HAVE_STARTED = "MayHaveStarted";

    private StartClaim() {}

    /** Whether the pod belongs to a Job, or to a process that must not restart. */
    public static boolean mustNotRepeat(Pod pod) {
        return has(pod.getMetadata(), START_ONCE)
                || pod.getMetadata().getOwnerReferences().stream().anyMatch(owner -> "Job".equals(owner.getKind()));
    }

    public static boolean isRefused(Pod pod) {
        return pod.getStatus() != null && MAY_HAVE_STARTED.equals(pod.getStatus().getReason());
    }

    /** Whether every node claims the pod before it starts anything of it. */
    public static boolean isRequired(Pod pod) {
        return has(pod.getMetadata(), FAILOVER);
    }

    public static boolean isMade(Pod pod) {
        return !PodNotice.START_CLAIMED.messageOf(pod).isEmpty();
    }

    /** Whether the pod needs a claim, and has none. */
    public static boolean isMissing(Pod pod) {
        return isRequired(pod) && !isMade(pod);
    }

    public static boolean isAskedBack(Pod pod) {
        return isRequired(pod) && has(pod.getMetadata(), GIVE_BACK);
    }

    /** Whether its node has removed the claim. The cause of the failed start stays. */
    public static boolean isGivenBack(Pod pod) {
        return isMissing(pod) && !PodNotice.START_FAILING.messageOf(pod).isEmpty();
    }

    public static boolean isWithdrawn(Pod pod) {
        return isMissing(pod) && pod.isMarkedForDeletion();
    }

    /** Of a pod or a pod template. */
    public static boolean isInDoubt(@Nullable ObjectMeta pod) {
        return has(pod, IN_DOUBT);
    }

    private static boolean has(@Nullable ObjectMeta metadata, String annotation) {
        return metadata != null && metadata.getAnnotations() != null
                && metadata.getAnnotations().containsKey(annotation);
    }
}
