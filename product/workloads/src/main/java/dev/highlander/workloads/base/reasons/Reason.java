package dev.highlander.workloads.base.reasons;

/** The reasons that the controller gives itself, spelled as in conditions and events. {@code docs/reference/status.md} explains each. */
public enum Reason implements Cause {
    // Of conditions. Some are reasons of events too.
    Adopting, AttachFailed, BackfillFailed, BackOff, ClaimNotMounted, ClaimReplaced, ClockSkew, Completed,
    ConfigChanged,
    ConfigMapUnreadable,
    CrashLoopBackOff,
    CreateFailed, Creating, DetachFailed, DetachPending, EgressRestricted, Ending, FailedCreate,
    Finishing, Gone,
    GuardedPodsRemain,
    GuardStuck, GuardUnavailable, HolderNotReady, HoldFailed, ImageUnreadable, InactiveCluster, Interrupted,
    InterventionUnreadable,
    InvalidSpec, LastRunFailed, MissedSchedule, MostNodesSilent, Moving, NameClash, NamespaceTerminating, NodeLost,
    NoPod, NoReplicas, NoServerChosen,
    NoSuccessor, NotConfigured, NotReady, Orphaning, OtherNode, OutdatedGuard, Paused, Pending, ReadingImage,
    ReadinessTimeout,
    ReconcileError, ReferenceMissing, ReplacementRejected, Restarting, RestartLimitReached, Restoring, RunOverdue,
    SameNode,
    SpecChanged, Starting, StorageClassDiffers, Superseded, Suspended, Suspending, TenantPaused, UnfencedVolume,
    VolumeInUse,
    VolumeResizeFailed,
    VolumeResizing, WaitingForGroup, WaitingForLease, WentToBackground, WorkloadPaused, WriteFailed,
    // Of events only.
    AnnotationIgnored, AttemptFailed, Created, Deleted, DetachRequested, Drill, Failover, GuardLimited, GuardRemoved,
    HandedOver,
    HolderGone, ImagePruned,
    PodLost,
    PodReplaced, RenewalFailed, Renewing, Replacing, Restored, StandbysStopped, Stopping, TokenOutdated, TokenReissued,
    Updated,
    VolumeDetached, Withdrawn;

    /** A fault with this reason. */
    public Fault fault(String message) {
        return new Fault(name(), message);
    }
}
