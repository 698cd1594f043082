package dev.highlander.guard.agent;

import dev.highlander.guard.gate.GateFiles;
import dev.highlander.guard.gate.GateTools;
import dev.highlander.ownership.LeaseName;
import java.nio.file.Path;

/** What the spec of a guarded pod and the agent in it agree on. */
public final class PodLayout {
    private static final Path ROOT = Path.of("/.highlander");

    /** The gate's tools, which an init container installs. */
    public static final GateTools TOOLS = new GateTools(ROOT.resolve("bin"));
    /** The volume that only the agent can write. */
    public static final Path GRANT_VOLUME = ROOT.resolve("agent");
    /** The volume that only the guarded container can write. */
    public static final Path STATUS_VOLUME = ROOT.resolve("gate");
    /** The files on those two. */
    public static final GateFiles FILES = new GateFiles(GRANT_VOLUME.resolve("grant"), STATUS_VOLUME.resolve("status"));
    /** The file that the agent creates when it has reached the API server. */
    public static final Path AGENT_STARTED = GRANT_VOLUME.resolve("started");
    /** The token and the CA certificate; only the agent's container mounts them. */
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

    /** The name of a pod's Lease, by the value of {@link Variable#GUARD_LEASE}. */
    public static String leaseName(String variable, String pod) {
        return variable.endsWith(".") ? variable + pod.substring(pod.lastIndexOf('-') + 1) : variable;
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
        /** Names work that is done once; empty for a program that always runs. */
        GUARD_WORK,
        /** The uid of the pod's Job, if that is to succeed once. A pod that replaces one which has completed then exits with 0 at once. */
        GUARD_JOB,
        /** {@code true} if the agent keeps {@link #ROLE_LABEL}. */
        GUARD_LABELS_HOLDER,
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
        NODE_NAME
    }
}
