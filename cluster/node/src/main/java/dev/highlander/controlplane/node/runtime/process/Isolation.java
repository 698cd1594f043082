package dev.highlander.controlplane.node.runtime.process;

import java.util.List;

/**
 * A combination of Linux namespaces for isolating a container.
 *
 * @param name the name in logs
 * @param unshare the command prefix that creates the namespaces; empty for none
 * @param mounts whether there is a mount namespace
 * @param processes whether there is a PID namespace, in which case the kernel kills all processes when the supervisor
 *     dies
 * @param ownUser whether there is a user namespace, as unprivileged users need
 */
record Isolation(String name, List<String> unshare, boolean mounts, boolean processes, boolean ownUser) {
    static final Isolation NONE = new Isolation("none", List.of(), false, false, false);

    /** As a slave, the namespace gets the machine's later mounts and automounts, and passes none of its own back. */
    private static final String SLAVE = "--propagation=slave";
    private static final List<String> PIDS = List.of("-p", "-f", "--kill-child");

    private static final List<String> USER = List.of("-U", "--preserve-credentials");

    /** Returns the combinations to try, strongest first. */
    static List<Isolation> candidates(boolean root) {
        return root
                ? List.of(new Isolation("mount+pid", join(List.of("unshare", "-m", SLAVE), PIDS), true, true, false),
                        new Isolation("mount", List.of("unshare", "-m", SLAVE), true, false, false))
                : List.of(
                        new Isolation("user+mount+pid",
                                join(List.of("unshare", "-c", "--keep-caps", "-m", SLAVE), PIDS), true,
                                true,
                                true),
                        new Isolation("user+mount", List.of("unshare", "-c", "--keep-caps", "-m", SLAVE), true, false,
                                true));
    }

    /** Returns a copy without a PID namespace, for {@code hostPID}. */
    Isolation sharingProcesses() {
        return new Isolation(name, unshare.stream().filter(word -> !PIDS.contains(word)).toList(), mounts, false,
                ownUser);
    }

    /**
     * Joins the PID namespace of a running container's main process. Without root it uses the host's, which includes
     * those processes: nsenter loses the capabilities that mounts need when it runs a command in another user
     * namespace.
     */
    Isolation joining(long pid) {
        if (ownUser) {
            return sharingProcesses();
        }
        return new Isolation(name, List.of("nsenter", "-t", Long.toString(pid), "-p", "unshare", "-m", SLAVE), mounts,
                true,
                false);
    }

    /** The command that enters the namespaces of a process. */
    List<String> enter(long pid) {
        if (unshare.isEmpty()) {
            return List.of();
        }
        List<String> words = join(List.of("nsenter", "-t", Long.toString(pid)),
                USER.subList(0, ownUser ? 2 : 0));
        // Take its working directory too, because ours may not exist there.
        words = join(words, List.of("-m", "-r", "-w"));
        return processes ? join(words, List.of("-p")) : words;
    }

    private static List<String> join(List<String> first, List<String> second) {
        return java.util.stream.Stream.concat(first.stream(), second.stream()).toList();
    }
}
