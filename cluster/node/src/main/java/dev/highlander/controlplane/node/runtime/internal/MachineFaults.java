package dev.highlander.controlplane.node.runtime.internal;

import dev.highlander.controlplane.node.runtime.StartRefused;
import java.io.IOException;
import java.nio.file.FileSystemException;

/** Starts that fail on a fork or a write of this machine, and not on anything in the pod. */
public final class MachineFaults {
    /** The container's waiting reason. */
    public static final String REASON = "RunContainerError";

    private MachineFaults() {}

    public static StartRefused refusal(IOException cause) {
        return new StartRefused(REASON, describe(cause), cause);
    }

    /** The message of some exceptions is only a path. */
    public static String describe(IOException fault) {
        if (fault instanceof FileSystemException file && file.getReason() == null) {
            return fault.getMessage() + ": " + fault.getClass().getSimpleName().replace("Exception", "");
        }
        return String.valueOf(fault.getMessage());
    }
}
