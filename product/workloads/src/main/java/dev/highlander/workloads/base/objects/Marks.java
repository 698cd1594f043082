package dev.highlander.workloads.base.objects;

import dev.highlander.guard.internal.pod.FlatTemplate;
import dev.highlander.host.ProgramRef;
import dev.highlander.resources.Guard;
import dev.highlander.resources.WorkloadKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Labels and annotations by which objects are found, told apart and fenced. The first four and the shutdown mark are a contract. */
public final class Marks {
    private static final String DOMAIN = "highlander.plexobject.io/";

    /** Label: the workload's name. */
    public static final String APP = ProgramRef.NAME_LABEL;
    /** Label: {@link #MANAGER}. */
    public static final String MANAGED_BY = "managed-by";
    /** Value of {@link #MANAGED_BY}. */
    public static final String MANAGER = "k8-highlander";
    /** Label: the id of the controller that last wrote the object. */
    public static final String CONTROLLER_ID = "controller-id";
    /** Label: the cluster's name. */
    public static final String CLUSTER_NAME = "cluster-name";
    /** Label: the tenant whose object this is. Objects of the Go controller lack it. */
    public static final String TENANT = "highlander.plexobject.io/tenant";
    /** Label: the kind of workload. Objects of the Go controller lack it. */
    public static final String KIND = ProgramRef.KIND_LABEL;

    /** Label: {@code true} on the ConfigMap that is a tenant's fence; the parameter of the fence's admission policy. */
    public static final String FENCE = "highlander.plexobject.io/fence";

    /** Annotation: {@code true} before a stop that is wanted. */
    public static final String CONTROLLED_SHUTDOWN = "k8-highlander.io/controlled-shutdown";
    /** Annotation: the epoch of the owner that last wrote the object; nobody with a lower one may touch it. */
    public static final String EPOCH = "highlander.plexobject.io/epoch";
    /** No election gets this far, and a fence near the limit of its 18 digits could not be raised again. */
    public static final long HIGHEST_PLAUSIBLE_EPOCH = 1_000_000_000_000_000L;
    /** Annotation of Deployments: {@code FIRST-LAST}, generations between which only a new leader's annotations have changed. */
    public static final String SAME_SPEC = "highlander.plexobject.io/same-spec-generations";
    /** Annotation: a digest of what was rendered. */
    public static final String FINGERPRINT = "highlander.plexobject.io/fingerprint";
    /** Value of {@link #FINGERPRINT} on the CronJob of a job that has left the config file. No spec matches it. */
    public static final String REMOVED = "removed";
    /** Annotation: the workload's own labels and annotations that were written on the object, by name, with commas between. */
    public static final String OWN_NAMES = "highlander.plexobject.io/own-names";
    /** Annotation: how many pods this one follows on. */
    public static final String RESTARTS = "highlander.plexobject.io/restarts";
    /** Annotation: how many pods before this one failed, one after the other. */
    public static final String FAILURES = "highlander.plexobject.io/failures-in-row";

    /** Annotation of pods: the name of the main container, where that is not {@code main}. */
    public static final String MAIN_CONTAINER = "highlander.plexobject.io/main-container";
    /** The name of the workload's own container, unless its template gives another. */
    public static final String DEFAULT_MAIN_CONTAINER = "main";
    /** Annotation of pods: a digest of what the main container runs, which identifies it under any workload name. */
    public static final String PROGRAM = FlatTemplate.PROGRAM;
    /** Annotation: a digest of the pod template that an object was rendered with. */
    public static final String TEMPLATE = "highlander.plexobject.io/template";
    /** Annotation of main objects: the version of what the controller adds to a Job template or a script. It tells an upgrade from somebody's edit. */
    public static final String SAFEGUARDS = "highlander.plexobject.io/safeguards";
    /** Annotation of guarded pods: the settings of the guard whose change replaces them. */
    public static final String GUARD = "highlander.plexobject.io/guard";
    /** Annotation of CronJobs: {@code true} if the workload is suspended. The CronJob itself always is, because the leader starts its Jobs. */
    public static final String SUSPENDED = "highlander.plexobject.io/suspended";
    /** Annotation of CronJobs: {@code All} if every missed time is run. */
    public static final String CATCH_UP = "highlander.plexobject.io/catch-up";
    /** Label of CronJobs: the workload's {@code concurrencyGroup}. */
    public static final String GROUP = "highlander.plexobject.io/concurrency-group";
    /** Annotation of CronJobs: by how many seconds {@code jitter} delays their runs. */
    public static final String DELAY = "highlander.plexobject.io/delay-seconds";
    /** Annotation: {@code true} on what a deletion with {@code --cascade=orphan} has left. It is not removed as undesired. */
    public static final String ORPHANED = "highlander.plexobject.io/orphaned";
    /** Annotation of custom resources and of cron jobs' records: the uid that the leader has claimed. A restored copy has another. */
    public static final String CLAIMED_UID = "highlander.plexobject.io/claimed-uid";
    /** Annotation: a digest of the ConfigMaps whose change restarts the workload, as its pods have them. */
    public static final String CONFIG_DIGEST = "highlander.plexobject.io/config-digest";
    /** Annotation of a copy's pods: the number of copies, a slash and a digest of their spec, as the leader last saw them declared. */
    public static final String COPIES = "highlander.plexobject.io/copies";
    /** Annotation of Jobs: {@link #PENDING}, then the time at which the leader let the Job start. */
    public static final String ADMITTED = "highlander.plexobject.io/admitted";
    /** Annotation of Jobs: when an operator asked to stop the run. */
    public static final String STOP_REQUESTED = "highlander.plexobject.io/stop-requested";
    /** Value of {@link #ADMITTED}. */
    public static final String PENDING = "pending";
    /** Scheduling gate of a service's pods, which the leader removes when the pod may start. */
    public static final String GATE = "highlander.plexobject.io/singleton";
    /** Stands for the WorkloadRecord that owns the pods of a config file's processes, where an owner's uid is expected. */
    public static final String FILE_OWNER = "config-file";

    private static final Set<String> OURS = Set.of(APP, MANAGED_BY, CONTROLLER_ID, CLUSTER_NAME, CONTROLLED_SHUTDOWN);

    /** Finalizer of custom resources: the objects made for them go first. */
    public static final String FINALIZER = "highlander.plexobject.io/workload";
    /** Finalizer that the Go controller left on its pods. */
    public static final String LEGACY_POD_FINALIZER = "k8-highlander.io/managed-pod";

    private Marks() {}

    /** Whether a label or annotation is written by the controller itself, not taken from a workload. */
    public static boolean isMark(String name) {
        return OURS.contains(name) || name.startsWith(DOMAIN);
    }

    /** The name of a process's pod. */
    public static String podName(String workload) {
        return workload + "-pod";
    }

    /** Every name that a pod of a process can have; without standbys it has the first. */
    public static List<String> podNames(WorkloadKey process) {
        String first = podName(process.name());
        List<String> names = new ArrayList<>(List.of(first));
        for (int number = 2; number <= Guard.MOST_STANDBYS + 1; number++) {
            names.add(first + "-" + number);
        }
        return Collections.unmodifiableList(names);
    }
}
