package dev.highlander.host;

import io.fabric8.kubernetes.api.model.ContainerState;
import org.jspecify.annotations.Nullable;

/** What it means that a container waits, by the reason that a kubelet or the embedded node gives. */
public enum ContainerWait {
    /** It does not wait, or gives no reason. */
    NONE,
    /** It is being created, or waits for its init containers or its lease. */
    STARTING,
    /** It has exited with 0, and waits for its {@link RestartDelay}. */
    PAUSED,
    /** It keeps failing, and waits for its next start. */
    CRASH_LOOP,
    /** A pull of its image has just failed. If the next fails too, it {@link #CANNOT_START}. */
    PULL_FAILED,
    /** It does not start until somebody corrects its spec, its image or something that it refers to. */
    CANNOT_START,
    /** Anything else, such as a fault of the machine, which the node retries. */
    OTHER;

    /** The reason of a container that is being created. */
    public static final String CREATING = "ContainerCreating";
    /** The reason of a {@link #CRASH_LOOP}. */
    public static final String CRASH_LOOP_REASON = "CrashLoopBackOff";

    /** Classifies a container's state. */
    public static ContainerWait of(@Nullable ContainerState state) {
        if (state == null || state.getWaiting() == null) {
            return NONE;
        }
        return switch (state.getWaiting().getReason()) {
            case null -> NONE;
            case "" -> NONE;
            case CREATING, "PodInitializing", "WaitingForLease" -> STARTING;
            case RestartDelay.REASON -> PAUSED;
            case CRASH_LOOP_REASON -> CRASH_LOOP;
            case "ErrImagePull" -> PULL_FAILED;
            case "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "CreateContainerConfigError",
                    "CreateContainerError" ->
                CANNOT_START;
            default -> OTHER;
        };
    }

    /** Whether something is wrong. */
    public boolean isProblem() {
        return this != NONE && this != STARTING && this != PAUSED;
    }

    /** Whether the wait has a cause of its own, which says more than the container's last exit. */
    public boolean hidesLastExit() {
        return this == PULL_FAILED || this == CANNOT_START;
    }

    /** Whether waiting longer is unlikely to help, so that a deployment has failed. */
    public boolean failsDeployment() {
        return this == CRASH_LOOP || this == CANNOT_START;
    }
}
