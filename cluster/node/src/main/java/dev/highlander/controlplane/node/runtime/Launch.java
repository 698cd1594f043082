package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.Map;

/**
 * The fully resolved configuration for starting one container.
 *
 * @param streak the number of consecutive short runs, which the runtime stores for the crash backoff
 * @param podName the pod's name, used as the hostname
 * @param labels the pod's labels
 * @param program the image, command and environment
 * @param runAs the user and groups
 * @param rights the privileges and capabilities
 * @param sharing the PID namespace settings
 * @param console the stdin and TTY settings
 */
public record Launch(Attempt attempt, int streak, String podName, Map<String, String> labels, Program program,
        List<Mount> mounts, RunAs runAs, Rights rights, Limits limits, Sharing sharing, Console console) {
    public Launch {
        mounts = List.copyOf(mounts);
    }
}
