package dev.highlander.resources;

/** A pod's restart policy, as in Kubernetes. */
public enum RestartPolicy {
    /** The kubelet restarts a container whenever it exits. */
    Always,
    /** The kubelet restarts a container that failed. */
    OnFailure,
    /** The kubelet restarts nothing. A failed process gets a new pod, up to its {@code maxRestarts}. */
    Never
}
