package dev.highlander.resources;

/** How a service's pods are replaced in an update, as in a Deployment. */
public enum UpdateStrategy {
    /** All old pods stop before a new one starts. There is downtime, but never a surplus pod. */
    Recreate,
    /** New pods start while old ones still run. There is no downtime, but temporarily more pods than replicas. */
    RollingUpdate
}
