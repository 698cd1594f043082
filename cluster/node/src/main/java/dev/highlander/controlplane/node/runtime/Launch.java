package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.Map;

/**
 * Everything a runtime must know to start one container, with nothing left to look up.
 *
 * @param attempt       which container, and its how-manieth run
 * @param streak        how many runs in a row ended soon: kept by the runtime for the back-off of the next
 * @param podName       the pod's name: the container's host name
 * @param labels        the pod's labels
 * @param program       what to run
 * @param mounts        what to show where
 * @param runAs         as whom
 * @param rights        what it may do
 * @param limits        how much
 * @param sharing       what it has in common with others
 * @param console       whether somebody may speak to it
 */
public record Launch(Attempt attempt, int streak, String podName, Map<String, String> labels, Program program,
        List<Mount> mounts, RunAs runAs, Rights rights, Limits limits, Sharing sharing, Console console) {
    /** Copies the mounts. */
    public Launch {
        mounts = List.copyOf(mounts);
    }
}
