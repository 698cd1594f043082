package dev.highlander.guard.agent;

import dev.highlander.guard.gate.GateFiles;
import dev.highlander.guard.gate.GateTools;
import dev.highlander.ownership.LeaseName;
import java.nio.file.Path;

/** What the spec of a guarded pod and the agent in it agree on. */
public final class PodLayout {
    private static final String MOUNT_ROOT = "/.highlander";
    /** The property is for an agent without mounts: in the training run for the image's start-up cache, and on a node that allows none. */
    private static final Path ROOT = Path.of(System.getProperty("highlander.guard.root", MOUNT_ROOT));

    /** The gate's tools, which an init container installs, at the path that the pod's spec names. */
    public static final GateTools TOOLS = new GateTools(Path.of(MOUNT_ROOT, "bin"));
    /** The volume that only the agent can write. */
    public static final Path GRANT_VOLUME = ROOT.resolve("agent");
    /** The volume that only the guarded containers can write. */
    public static final Path STATUS_VOLUME = ROOT.resolve("gate");
    /** The files on those two. */
    public static final GateFiles FILES = new GateFiles(GRANT_VOLUME.resolve("grant"), STATUS_VOLUME.resolve("status"));
    /** The file that the agent creates when it has reached the API server, or has tried for some seconds. */
    public static final Path AGENT_STARTED = GRANT_VOLUME.resolve("started");
    /** What a probe is to report in the latter case. */
    public static final Path AGENT_WARNING = GRANT_VOLUME.resolve("warning");
    /** The folder with the CA certificate and a token of the pod's own account, with which the agent requests one of its account. */
    public static final Path POD_CREDENTIALS = ROOT.resolve("pod-credentials");
    /** The token Secret of the agent's account, if it has one; only the agent's container mounts it. */
    public static final Path CREDENTIALS = ROOT.resolve("credentials");
    /** The optional Secret with the agent's settings for a store that clusters share. */
    public static final String STORE_SECRET = "highlander-guard-store";
    /** Where the agent's container mounts it, for certificates. */
    public static final Path STORE_FILES = ROOT.resolve("store");
    /** The label that the holder has among pods whose standbys are ready, so that a Service can select it. Its value is {@link #HOLDER}. */
    public static final String ROLE_LABEL = "highlander.plexobject.io/role";
    /** The value of {@link #ROLE_LABEL}. */
    public static final String HOLDER = "holder";

    private PodLayout() {}

    /**
     * The name of a pod's Lease, by the value of {@link Variable#GUARD_LEASE}.
     *
     * <p>Ordinal 0 of a StatefulSet uses the set's own name, as in {@code guard.statefulset.db}. So it keeps its Lease and its epochs when a set of one
     * replica grows, or moves between {@code inject} and the label.
     */
    public static String leaseName(String variable, String pod) {
        if (!variable.endsWith(".")) {
            return variable;
        }
        String ordinal = pod.substring(pod.lastIndexOf('-') + 1);
        return ordinal.equals("0") && variable.startsWith("guard.statefulset.")
                ? variable.substring(0, variable.length() - 1)
                : variable + ordinal;
    }

    /** Whether a StatefulSet's pod is the one that the value of {@link Variable#GUARD_ORDINAL} names. */
    public static boolean hasOrdinal(String pod, String ordinal) {
        return pod.endsWith("-" + ordinal);
    }

    /** The name of the Lease that records that a Lease has had witnesses, in case that one is deleted. */
    public static String markerName(String lease) {
        return "witnessed." + lease;
    }

    /** The name, in a store that clusters share, of the lease that goes with a Lease. */
    public static LeaseName sharedLease(String tenant, String namespace, String lease) {
        return LeaseName.of("highlander-guard:" + tenant + ":" + namespace + ":" + lease);
    }

    /** The agent's environment variables. */
    public enum Variable {
        /** The name of the Lease; if it ends in a dot, the pod's ordinal follows. */
        GUARD_LEASE,
        /** The lease's duration. */
        GUARD_LEASE_MILLIS,
        /** For how long witnesses may stand in for the API server; 0 or not set for no witnesses. */
        GUARD_OUTAGE_MILLIS,
        /** Names work that is done once; empty for a program that always runs. */
        GUARD_WORK,
        /** The uid of the pod's Job, if that is to succeed once. A pod that replaces one which has completed then exits with 0 at once. */
        GUARD_JOB,
        /** {@code true} if the agent keeps {@link #ROLE_LABEL}. */
        GUARD_LABELS_HOLDER,
        /** How long the program's probes allow it to start; not set if it has neither a startup nor a readiness probe. */
        GUARD_START_MILLIS,
        /** The pod's port that the readiness probe connects to, if the agent makes that request. */
        GUARD_READINESS_PORT,
        /** How long the kubelet may take to act on a liveness probe that the agent fails; not set if it cannot fail it. */
        GUARD_HAND_OVER_MILLIS,
        /** The URL, without credentials, of the store that clusters share; not set if the Lease alone counts. */
        GUARD_STORE,
        /** The tenant, if there is such a store. */
        GUARD_TENANT,
        /** The cluster's name, if there is such a store. */
        GUARD_CLUSTER,
        /** From the downward API. */
        POD_NAME,
        /** From the downward API. */
        POD_NAMESPACE,
        /** From the downward API. */
        POD_UID,
        /** From the downward API. */
        NODE_NAME,
        /** From the downward API; where the agent listens as a witness. */
        POD_IP,
        /** The guarded containers other than the main one, as {@code ROLE.NAME} in the pod's order, separated by spaces. */
        GUARD_GATES,
        /** {@code true} if the workload has standbys that do not count as ready. */
        GUARD_STANDBYS,
        /** {@code true} if a standby's container restarts before it takes over, to read its Secrets and ConfigMaps again. */
        GUARD_RESTARTS_STANDBY,
        /** The injected object, as {@code deployments/NAME}, if a second object holds its standbys. */
        GUARD_PRIMARY,
        /** The only ordinal that may take the Lease, for a StatefulSet with claims that was injected with one replica. */
        GUARD_ORDINAL
    }
}
