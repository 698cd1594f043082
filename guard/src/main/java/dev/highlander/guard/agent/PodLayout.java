package dev.highlander.guard.agent;

import dev.highlander.guard.gate.GateFiles;
import dev.highlander.guard.gate.GateTools;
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
    /** The token and the CA certificate; only the agent's container mounts them. */
    public static final Path CREDENTIALS = ROOT.resolve("credentials");
    /** The label that the holder has among pods whose standbys are ready, so that a Service can select it. Its value is {@link #HOLDER}. */
    public static final String ROLE_LABEL = "highlander.plexobject.io/role";
    /** The value of {@link #ROLE_LABEL}. */
    public static final String HOLDER = "holder";

    private PodLayout() {}

    /** The name of a pod's Lease, by the value of {@link Variable#GUARD_LEASE}. */
    public static String leaseName(String variable, String pod) {
        return variable.endsWith(".") ? variable + pod.substring(pod.lastIndexOf('-') + 1) : variable;
    }

    /** The agent's environment variables. */
    public enum Variable {
        /** The name of the Lease; if it ends in a dot, the pod's ordinal follows. */
        GUARD_LEASE,
        /** The lease's duration. */
        GUARD_LEASE_MILLIS,
        /** Names work that is done once; empty for a program that always runs. */
        GUARD_WORK,
        /** {@code true} if the agent keeps {@link #ROLE_LABEL}. */
        GUARD_LABELS_HOLDER,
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
