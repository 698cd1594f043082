package dev.highlander.controlplane.node.runtime;

import dev.highlander.host.HostProgram;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
 * @param host the settings of a host program; their type is no API
 * @param gate the options of a host program's gate
 */
public record Launch(Attempt attempt, int streak, String podName, Map<String, String> labels, Program program,
        List<Mount> mounts, RunAs runAs, Rights rights, Limits limits, Sharing sharing, Console console,
        Optional<HostProgram> host, GateOptions gate) {
    public Launch {
        mounts = List.copyOf(mounts);
    }

    /** For an ordinary container. */
    public Launch(Attempt attempt, int streak, String podName, Map<String, String> labels, Program program,
            List<Mount> mounts, RunAs runAs, Rights rights, Limits limits, Sharing sharing, Console console) {
        this(attempt, streak, podName, labels, program, mounts, runAs, rights, limits, sharing, console,
                Optional.empty(), GateOptions.DEFAULT);
    }

    /** A copy with another program and user. */
    public Launch with(Program otherProgram, RunAs otherUser) {
        return new Launch(attempt, streak, podName, labels, otherProgram, mounts, otherUser, rights, limits, sharing,
                console, host, gate);
    }

    /** A copy with other options for its gate. */
    public Launch with(GateOptions options) {
        return new Launch(attempt, streak, podName, labels, program, mounts, runAs, rights, limits, sharing, console,
                host, options);
    }

    /** Whether it is a host program that gets no namespaces and no mounts. */
    public boolean isPlainProcess() {
        return host.isPresent() && host.get().mode().isPlainProcess();
    }
}
