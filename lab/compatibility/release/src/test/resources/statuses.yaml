# The text of docs/reference/status.md. A row is `Name: [meaning, what to do]`, in Markdown. After a change, run scripts/generate.
phases:
  title: Phases of a workload
  column: phase
  text: "`status.phase`, and the column `PHASE` of `highlander workloads`."
  rows:
    Pending: ["it should run, and does not yet", "if that lasts, look up its reason"]
    Scheduled: ["a cron job waits for its next time"]
    Running: ["it runs, or a cron job has an active run", "if it is unhealthy, look up its reason"]
    Replacing: ["an old pod has to end before the next one starts", "wait. On an [unreachable node](../controller/workloads.md#when-a-node-does-not-answer) that wait is deliberate"]
    BackingOff: ["it crashed or cannot start, and waits for the next try", "read the last error, and `highlander logs NAME --previous`"]
    Stalled: ["it was not ready within `readinessTimeout`, and is still tried", "check its log and its health check"]
    Suspended: ["it is suspended, or has no replicas", "`highlander resume NAME`, or scale it up"]
    Completed: ["a process has exited with 0", "`highlander restart NAME` runs it again"]
    Failed: ["a process has reached `maxRestarts`, or went to the background", "fix the cause, then `highlander restart NAME`"]
    Refused: ["it cannot run as it is written. Pods that already run are left alone", "look up its reason"]
    Stopping: ["it is being removed or suspended", "wait, as for `Replacing`"]
    Unknown: ["no controller leads. A custom resource has no phase then", "see [nobody leads](../operations.md#nobody-leads)"]
reasons:
  title: Reasons of a workload
  column: reason
  text: >-
    The `reason` of its [conditions](../controller/workloads.md#status). Where there is nothing to add, the reason is the name of the phase. A process whose container
    waits has the kubelet's reason, such as `ImagePullBackOff`.
  rows:
    Accepted: ["the spec is valid, and this controller manages it"]
    Adopting: ["a new leader takes over the running pod, without a restart"]
    AttachFailed: ["`FailoverBlocked`: the driver cannot [attach](../guard/volumes.md#a-detach-that-hangs) its volume to the new node. Also an event", "the message has the driver's error; correct that, and run the message's command"]
    BackfillFailed: ["a time of a cron job's backfill or catching up did not succeed", "`highlander describe NAME` lists them. Backfill them again, or dismiss them with `highlander run NAME --cancel`"]
    BackOff: ["a failed process waits up to five minutes for its next pod", "read `highlander logs NAME --previous`"]
    ClaimNotMounted: ["the process runtime may not mount, so a program runs without its volume at the mount path", "make the program use the variable that the message names, or allow mounts"]
    ClaimReplaced: ["a claim that was never bound is replaced by one with the new storage class or size"]
    ClockSkew: ["the leader's clock is behind the last scheduled time, so the schedule waits until it has caught up", "wait, or [correct the clock or the schedule](../controller/workloads.md#time-zones-and-clocks)"]
    CommandPid: ["a condition of a host process's pod, whose message is the PID of its command", "`highlander describe NAME` shows it"]
    ConfigChanged: ["a process is replaced because its ConfigMap has changed"]
    ConfigMapUnreadable: ["`restartOnChange` cannot read a ConfigMap", "grant the [permission](../controller/workloads.md#restarting-when-a-configmap-changes)"]
    CrashLoopBackOff: ["the kubelet delays the restart of a program that keeps failing", "read `highlander logs NAME --previous`"]
    CreateFailed: ["the request to create a process's pod failed", "fix what the message quotes, such as a quota or Pod Security"]
    Creating: ["its objects do not exist yet"]
    DetachFailed: ["its volume cannot be [detached](../guard/volumes.md#how-a-volume-moves) from a lost node", "the message has the API server's error; run `highlander doctor`"]
    DetachPending: ["`FailoverBlocked`: its volume has not been [detached](../guard/volumes.md#a-detach-that-hangs) from the old node. Also an event", "the message has the driver's error; check the driver's controller and the machine"]
    EgressRestricted: ["no pod holds the lease, and a NetworkPolicy restricts the pod's egress", "allow egress to the API server"]
    Ending: ["it waits until an old pod or object is gone", "if that lasts, check [the pod's node](../controller/workloads.md#when-a-node-does-not-answer) and finalizers"]
    FailedAttachVolume: ["Kubernetes cannot attach a volume to the pod's node", "check whether another node still has it"]
    FailedCreate: ["its pods are rejected", "fix what the message quotes, such as a quota, Pod Security or a missing ServiceAccount"]
    FailedCreatePodSandBox: ["the node cannot set up the pod", "check the node's container runtime and network plugin"]
    FailedMount: ["a volume cannot be mounted", "create the Secret, ConfigMap or claim that the message names"]
    Finishing: ["the job has [left the config file](../controller/workloads.md#renaming-or-removing-a-workload), and its active run goes on", "nothing; `highlander stop` ends the run"]
    Gone: ["its pods are gone, and another finalizer holds the custom resource", "see `metadata.finalizers`"]
    GuardedPodsRemain: ["an injected object has lost its guard, and its unguarded pods wait for the guarded ones", "inject it again, or [remove the guard](../guard/inject.md#removing-the-guard) properly"]
    GuardStuck: ["the agent or gate of a run, or of a labelled or injected pod, cannot start, or an unready pod holds up the removal of the guard", "follow the message, then delete the pod"]
    GuardUnavailable: ["the guard's Lease, account or role cannot be written or read", "the message has the error; run `highlander doctor`"]
    HolderNotReady: ["a service's pod holds the lease, and gets no traffic until its program is ready", "if that lasts, check its log and its readiness probe"]
    HoldFailed: ["`FailoverBlocked`: its disk stays on the lost node, because the marker pod that [holds the successor back](../guard/volumes.md#the-successor-waits-for-the-detach) was rejected. Also an event", "raise the quota or exempt the marker from the policy; or confirm that the node is off"]
    ImageUnreadable: ["the entry point of a guarded image cannot be read", "set `command`, or [allow the registry](../guard/programs.md#without-a-command)"]
    InactiveCluster: ["the tenant's workloads run in [another cluster](../controller/clusters.md)"]
    Interrupted: ["a process's pod was preempted, shut down or evicted, or lost its lease. That is no failure, and it starts again. An eviction for its own storage limit is a failure"]
    InterventionUnreadable: ["its entry in the ConfigMap `highlander-interventions-TENANT` is invalid", "correct or delete the entry that the message names"]
    InvalidSpec: ["the workload has an invalid field, or one that [would not be carried out](../controller/configuration.md#refused-workloads)", "correct the field that the message names"]
    LastRunFailed: ["a cron job's last run did not succeed", "read `highlander describe NAME`. A successful run clears it; `highlander run NAME` starts one"]
    LimitsIgnored: ["a condition of a host program's pod: its server cannot enforce `memoryLimit` or `cpuLimit`", "run `up` as root with writable cgroups, or remove the limits"]
    MissedSchedule: ["a scheduled time is late or was missed", "`highlander events NAME` says why; [backfill](../controller/workloads.md#backfill) it if it must run"]
    MostNodesSilent: ["`FailoverBlocked`: more than half of the nodes are silent, so no guarded pod is moved. Also an event", "check the network and the control plane. If those nodes are off, taint them `node.kubernetes.io/out-of-service`; for servers, use `highlander servers remove`"]
    Moving: ["it waits for the pods of what it [replaces](../controller/workloads.md#never-two-at-once), as after a rename"]
    NameClash: ["an object that is not its own has the name it needs, or the config file has an entry of its name", "rename the workload, or remove the other"]
    NamespaceTerminating: ["its namespace is being deleted, so nothing can be created in it", "for an entry of the config file, remove it or create the namespace again"]
    NodeLost: ["a cron job's run is on a node that does not respond, or waits for one", "bring the node back, or [confirm that it is off](../controller/workloads.md#when-a-node-does-not-answer); for a server, with `highlander servers remove NAME --confirm-off`"]
    NoLeader: ["no controller has led for one lease", "see [nobody leads](../operations.md#nobody-leads)"]
    NoPod: ["a cron run has had no pod for 30 s, or an injected object has no guarded pod", "read `highlander events NAME`"]
    NoReplicas: ["it is scaled to 0"]
    NoServerChosen: ["among several servers, a host program does not say where it runs", "add [`failover` or `server`](../controller/failover.md)"]
    NoSuccessor: ["`FailoverBlocked`: the holder runs on a silent node, and could not run elsewhere, or a lost ordinal waits for a lower one; the message says why. Also an event", "repair that node's kubelet, or make room on another node"]
    NotConfigured: ["the controller has [no complete config file](../controller/configuration.md#what-is-removed), and leaves the workload as it is", "give it the file"]
    NotReady: ["it runs, and is not ready", "if that lasts, check its log and its readiness probe, or the node that the message names"]
    Orphaning: ["it is deleted with `--cascade=orphan`, and its pods keep running"]
    NeverStarted: ["a condition of a run's deleted pod: its node confirms that the program never started, so a [changed spec](../controller/runs.md#changing-the-spec) costs no attempt", "nothing"]
    OtherNode: ["`NodeRedundant` is true: a standby waits on another node than the holder"]
    OutdatedGuard: ["its pods have the guard of 0.2.0 or 0.3.0, so the controller leaves it alone", "[replace them](../guard/troubleshooting.md#an-outdated-guard)"]
    Paused: ["a change or a failover waits, because the workload is paused. Also an event", "`highlander unpause`"]
    ProcessesRemain: ["a condition of a run's pod: the command of a host program has exited, and the run waits for its background processes", "`highlander runs NAME` names their PIDs; `highlander stop NAME` ends them"]
    ShutdownRestarts: ["a condition of a host process's pod, whose message counts its starts after an orderly shutdown of its server; they are not shown as restarts", "nothing"]
    StartClaimed: ["a condition of a pod: its server has [claimed](../controller/runs.md#power-cuts) its start, so it counts as an attempt", "nothing"]
    StartFailing: ["a condition of a pod: its start has failed on a fork or a write of its server, and is [retried](../controller/host-programs.md#when-the-server-cannot-start-it)", "repair what the message names"]
    StartHeld: ["a condition of a pod: its server has just started, and [waits](../controller/host-programs.md#after-a-stop-of-the-server) until the workloads in force are applied", "if that lasts, check with `highlander status` that a controller leads"]
    ReadingImage: ["the entry point of a guarded image is being read from its registry"]
    ReadinessTimeout: ["it was not ready within `readinessTimeout`", "check its log and its health check, or raise the timeout"]
    ReconcileError: ["the controller failed to reconcile it, and retries", "the message has the error; run `highlander doctor`"]
    ReferenceMissing: ["its `workloadCRDRef` names a custom resource that does not exist, or is another tenant's", "create it, or correct the reference"]
    ReplacementRejected: ["the running pod is kept, because its guarded replacement would be rejected", "fix what the message quotes, or set [`guard.resources`](../guard/guard-operations.md#resources)"]
    RestartDelay: ["a host program has exited with 0, and starts again after its `restartDelay`"]
    Restarting: ["a failed process's pod is being replaced"]
    RestartLimitReached: ["a process has failed more than `maxRestarts` times in a row", "fix the cause, then `highlander restart NAME`"]
    Restoring: ["it waits for the rest of a [restore](../backup.md#workloads)", "let the restore finish"]
    RunFailing: ["the pod of an active cron run fails or cannot start", "the message has the error; read `highlander logs NAME`"]
    RunOverdue: ["a run without a deadline has lasted [unusually long](../controller/runs.md#runs-that-do-not-end)", "read `highlander logs NAME`; if it hangs, `highlander stop NAME`, and set `activeDeadlineSeconds`"]
    SameNode: ["`NodeRedundant` is false: every standby is on the holder's node. The workload stays healthy", "if another node can run the pod, delete a standby"]
    SpecChanged: ["a process is replaced because its spec has changed"]
    Starting: ["no pod of an injected object has started yet, or the holder's init containers still run", "if that lasts, read `highlander events NAME`"]
    StorageClassDiffers: ["a bound claim has another storage class than the spec, and cannot change it", "put the old class back, or move the data and delete the claim"]
    Superseded: ["a newer leader has written its objects", "if that lasts, see [two lead](../operations.md#two-lead-split-brain)"]
    Suspending: ["a suspended process's pod is being stopped"]
    TenantPaused: ["`Paused` is true, because the whole tenant is"]
    UnguardedWriter: ["a pod has lost its lease, and is not removed because an unguarded container can still write its volume", "make sure that its node is off, then force-delete the pod"]
    UnfencedVolume: ["`FailoverBlocked`: the pod stays on its lost node, whose [late writes](../guard/volumes.md#an-unfenced-volume) could overwrite a successor's. Also an event", "bring the node back, taint it `node.kubernetes.io/out-of-service` if it is off, or accept late writes"]
    VolumeInUse: ["its volume is not [moved](../guard/volumes.md#how-a-volume-moves), because another pod uses it on another node", "if that node is lost, make sure that it is off, then force-delete that pod; otherwise give both pods an affinity to each other"]
    VolumeResizeFailed: ["a claim cannot be expanded", "allow expansion in its StorageClass, or put the old `size` back"]
    VolumeResizing: ["a claim waits to be expanded", "if that lasts, read the claim's events"]
    WaitingForGroup: ["a run waits for another of its [concurrencyGroup](../controller/workloads.md#jobs-that-exclude-each-other)", "if the run that the message names hangs, `highlander stop` it"]
    WaitingForLease: ["no pod holds the [guard's](../guard/guard.md#limits) lease, or its holder has stopped renewing it", "if that lasts, read `highlander logs NAME -c highlander-guard`"]
    WentToBackground: ["a process has exited at its start and left a [daemon](../controller/host-programs.md#background-processes), which was killed", "keep the program in the foreground"]
    WorkloadPaused: ["`Paused` is true for this workload"]
    WriteFailed: ["a write of the controller failed", "the message has the error; run `highlander doctor`"]
protection:
  title: Protection of a guarded workload
  column: protection
  text: "`status.guard.protection` says whether the program would outlast an outage of the API server. The last two are also Warning events."
  rows:
    Protected: ["the holder has reached its [witnesses](../guard/witnesses.md)"]
    "Off": ["`outageTolerance` is `0s`"]
    Unprotected: ["the holder has no witness. That is normal for a few seconds after a start", "run a standby or a controller on another node, and open [its port](../guard/witnesses.md#network)"]
    OnWitnesses: ["the holder cannot renew its lease, and runs until the outage tolerance ends", "repair its way to the API server"]
    AwaitingWitnesses: ["a failover waits for the outage tolerance, because no witness responds", "wait, or force it: [on servers](../controller/failover.md#forcing-a-failover) with `highlander servers remove --confirm-off --force-failover`, and [on Kubernetes](../guard/witnesses.md#forcing-a-failover) with the message's command"]
events:
  title: Events of workloads and controllers
  column: event
  text: >-
    `highlander events` and `kubectl get events` show them. A workload that gets a problem also has one Warning with that [reason](#reasons-of-a-workload).
  rows:
    AnnotationIgnored: ["Warning: an annotation for [Reloader](../controller/workloads.md#restarting-when-a-configmap-changes) does not do here what it does there", "change it as the message says"]
    AttemptFailed: ["Warning: a start of the program has failed, with its [cause](../controller/runs.md#outcomes)", "read `highlander logs NAME --previous`"]
    Completed: ["a cron run's main container has succeeded, and its sidecars are stopped"]
    ConfigurationFollowed: ["a controller has loaded its changed config file"]
    ConfigurationMatches: ["the tenant's controllers have the same config file again"]
    ConfigurationMismatch: ["Warning: the tenant's controllers have [different files](../controller/configuration.md#controllers-with-different-files)", "give them the same file"]
    ConfigurationRefused: ["Warning: a changed config file is invalid, and the previous one stays in force", "run `highlander validate FILE`"]
    Created: ["a pod, a Job or another object was created"]
    Deleted: ["a cron job's Job or pod was deleted; the message says why"]
    Failover: ["Warning: another pod has taken over, because the lease expired or was deleted, or the program crashed", "check the old holder's node and log; `highlander describe NAME` shows the gap"]
    GuardLimited: ["Warning: a container or a labelled object is not guarded, an init has failed because it is not PID 1, a policy forbids the forced deletion of its pod, or the pod does not qualify for standbys or a rolling update", "follow the message; `status.guard.warnings` keeps it"]
    GuardRemoved: ["Warning: the template of an injected or labelled object has lost its guard", "if that was not intended, [restore the guard](../guard/inject.md#a-lost-guard)"]
    HandedOver: ["the lease has moved after a planned stop"]
    HolderGone: ["Warning: a lease was freed although no witness responds, on the evidence that the message names"]
    ImagePruned: ["Warning: the registry has dropped a pinned digest, so new pods run what the tag has now", "check the new version; use tags that do not move"]
    ImageUnreadable: ["Warning: an image keeps its stored digest, because its registry cannot be asked", "check the registry and [its credentials](../guard/programs.md#without-a-command)"]
    MissedSchedule: ["Warning: a scheduled time was given up", "[backfill](../controller/workloads.md#backfill) it, or set `catchUpPolicy: All`"]
    NameClash: ["Warning: the config file has an entry with this custom resource's name, and that entry is followed", "rename one of the two"]
    NodeLost: ["Warning: an unguarded pod on an unreachable node is replaced, and may run twice", "make sure that the node is off; a [guard](../guard/guard.md) prevents this"]
    NotServed: ["Warning: [no controller serves](../controller/controller.md#which-custom-resources-it-serves) this custom resource", "label it, or move it, as the message says"]
    Drill: ["a guarded pod was removed because `highlander drill` let its lease expire"]
    PodLost: ["Warning: a guarded pod of a lost node was removed, so that it is replaced", "check that node"]
    PodReplaced: ["Warning: a pod was deleted, because another pod has held the lease since its init containers ran, because it cannot pull an image that has been replaced, or because it is a standby with an older image than the holder"]
    RenewalFailed: ["Warning: the guard stopped the program, because it could not renew the lease in time", "check the API server, and the workload's [protection](#protection-of-a-guarded-workload)"]
    Renewing: ["an object is recreated, because an immutable field has changed"]
    Replacing: ["a persistent set's unready pod that blocks an update, or its unbound claim, was deleted"]
    Restarting: ["pods are replaced because a ConfigMap has changed"]
    Restored: ["a change by somebody else was [undone](../controller/workloads.md#changes-by-others)", "change the workload instead of its objects"]
    StandbysStopped: ["Warning: the [standbys](../guard/inject.md#standbys) of an injected object were scaled to 0, because they could start an older image", "apply the output of `highlander inject` again. Under the label, delete their Deployment"]
    Stopping: ["a pod or another object is being deleted; the message says why"]
    TokenOutdated: ["Warning: the cluster's signing key has changed, and the agent's [token](../guard/guard-operations.md#credentials) cannot be replaced", "delete the Secret that the message names"]
    TokenReissued: ["the agent's token was replaced after a change of the signing key"]
    Updated: ["an object was changed to match the spec"]
    DetachRequested: ["Warning: the leader has asked Kubernetes to [detach](../guard/volumes.md#how-a-volume-moves) a volume from a lost node", "check that node"]
    VolumeDetached: ["Warning: a volume was [detached](../guard/volumes.md#how-a-volume-moves) from a lost node, and the new pod has mounted it", "check that node"]
    Withdrawn: ["a silent or broken server had not started a program with `failover`, so another takes it; or a run that cannot start is about to get a changed spec", "in the first case, check that server"]
timeline:
  title: Reasons in a workload's timeline
  column: reason
  text: >-
    Why an entry of the [timeline](../controller/controller.md#did-it-ever-run-twice) ended. Otherwise it is the guard's [cause](../guard/guard.md#status), or the kubelet's
    reason, such as `OOMKilled`.
  rows:
    Exited: ["the container exited, and the kubelet gave no reason"]
    NotRenewed: ["no renewal was seen for a whole lease", "check the holder's node"]
    Restarted: ["the node restarted the container, and its exit was not seen", "read `highlander logs NAME --previous`"]
    Stopped: ["the pod was deleted or evicted"]
    Unconfirmed: ["it is not known when the program ended; the message says why", "check the program's own records for an overlap"]
shardReasons:
  title: Reasons of a ShardConfig
  column: reason
  text: "Each begins with the [condition](../shards/shards.md#status) that is true. A `Stalled` config also has a Warning event with its reason."
  rows:
    Balanced: ["`Ready`: every worker owns its keys, and none move"]
    Changing: ["`Reconciling`: workers are joining or rolling out, or keys are moving"]
    DeadLetters: ["`Ready`: the workers run, but some objects have used up their attempts", "fix the cause, then [retry them](../shards/failures.md#dead-letters)"]
    Deleting: ["`Reconciling`: it is deleted, and waits until no worker acts"]
    Invalid: ["`Stalled`: a field of the spec is invalid. What runs is left as it is", "correct the field that the message names"]
    MetricUnavailable: ["`Ready`: the query of `spec.metric` fails, and no worker is removed while its value is unknown", "read the manager's log"]
    NameClash: ["`Stalled`: an unrelated ServiceAccount, Role, RoleBinding or StatefulSet has the config's name", "rename the config, or remove that object"]
    NoConfig: ["`Stalled`, on a ShardInstance: it names no ShardConfig that exists, and owns no keys", "delete it; workers create their own"]
    PolicyOutdated: ["`Stalled`: the config has a template, and the [admission policy](../security.md#shards) is that of 0.2.0", "apply `deploy/shards/manager.yaml`"]
    ReconcileError: ["`Reconciling`: a request of the manager failed, and is retried", "if that lasts, read the message and the manager's log"]
    RequestRejected: ["`Stalled`: the API server rejects one of the manager's requests", "fix what the message quotes"]
    Unschedulable: ["`Reconciling`: no node fits a worker", "add capacity, or lower `resources`"]
    Valid: ["`Accepted`: the spec is valid"]
    WorkerCannotRead: ["`Stalled`, also on the ShardInstance: a worker cannot list its objects, and other workers take its share", "fix what the message quotes, usually a missing permission"]
    WorkerFailing: ["`Stalled`: a worker's container cannot start, or keeps crashing", "read that pod's events and log"]
    WorkersRejected: ["`Stalled`: admission rejects the workers' pods", "fix what the message quotes, such as Pod Security or a quota"]
shardPhases:
  title: Phases of a ShardInstance
  column: phase
  text: "The phase is also the reason of its conditions."
  rows:
    Pending: ["its worker has joined, and may not act yet"]
    Running: ["it acts on its keys"]
    Draining: ["it gives all its keys away"]
    Migrating: ["it acts, and some of its keys are moving"]
    Terminating: ["its worker is about to end"]
    Failed: ["its worker has sent no heartbeat for a whole lease, and its keys go to others", "check the worker's pod and node"]
shardEvents:
  title: Events of shards
  column: event
  text: "`DeadLetters` and `Scaled` are Kubernetes events. The others are in the console's history of shards."
  rows:
    DeadLetters: ["Warning: a config that had no dead letters has some", "see `highlander shards get`"]
    Drain: ["a shard was asked to own nothing"]
    Ended: ["a shard's worker has ended"]
    Joined: ["a shard has got a worker"]
    Lost: ["Warning: a worker was silent for a whole lease, and its keys go to others", "check its pod and node"]
    Moved: ["keys have moved to another shard"]
    Removed: ["a shard was removed; a Warning if it still owned keys"]
    Replaced: ["a shard has a new worker"]
    RolledBack: ["Warning: keys went back to a shard that did not release them in time", "look for long-running work in that worker"]
    Scaled: ["the manager has changed the number of workers; the message names the [cause](#causes-of-scaling)"]
    ScaledDown: ["fewer workers are wanted"]
    ScaledUp: ["more workers are wanted"]
    Undrain: ["a drained shard may own keys again"]
scaling:
  title: Causes of scaling
  column: cause
  text: "The event `Scaled` names what decided the number of workers."
  rows:
    Bounds: ["the number was outside `minShards` and `maxShards`"]
    Cost: ["fewer workers are enough for `costPolicy.targetLoad`"]
    Load: ["the workers' mean load was outside the two thresholds"]
    Metric: ["your own metric needs that many"]
    QueueDepth: ["the workers' queues need that many"]
