package dev.highlander.resources;

/** How the pods of a service give way to changed ones, by Kubernetes' names. */
public enum UpdateStrategy {
    /** All old ones end before the first new one starts: never more pods than wanted, and a pause. */
    Recreate,
    /** New ones start while old ones still run: no pause, and for a while more pods than wanted. */
    RollingUpdate
}
