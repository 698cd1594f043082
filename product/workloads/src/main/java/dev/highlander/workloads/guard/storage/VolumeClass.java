package dev.highlander.workloads.guard.storage;

/** What a volume allows when the lease of its pod has expired. */
public enum VolumeClass {
    /** Its driver's detach cuts the old node off. The pod is replaced, and the volume follows. */
    EXCLUSIVE,
    /** It is read-only, is not passed on to the next pod, or its owner has accepted late writes. The pod is replaced. */
    HARMLESS,
    /** The lost node's kernel may still write to it after another node has mounted it. The pod is left alone. */
    UNFENCED
}
