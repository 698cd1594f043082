package dev.highlander.controlplane.node.runtime.process;

import static dev.highlander.host.ShellWords.quote;

import dev.highlander.controlplane.node.runtime.Launch;
import java.nio.file.Path;
import java.util.List;

/**
 * Generates an attempt's script {@code launch}. Pure.
 *
 * <p>{@code launch} runs once inside the new namespaces: it joins the cgroups, records its PID, mounts, and execs
 * {@code enter}. That {@link EnterScript} sets the directory, environment and user, and execs the command; probes and hooks rerun
 * it through {@code nsenter}. A volume may hide any path, so both use inherited file descriptors: 3 to report "ok", 8
 * for errors, and 9 for {@code enter} itself.
 */
final class LaunchScript {
    /** Name of the variable that marks every process of an attempt. */
    static final String MARK = "HIGHLANDER_CONTAINER";

    private static final String FAIL = "fail() { echo \"$1\" >&8; exit 128; }\n";

    private LaunchScript() {}

    /** Generates the {@code launch} script. {@code hiding} runs before the mounts. */
    static String launch(Launch launch, Path directory, Isolation isolation, List<Path> cgroups, MountPlan mounts,
            String hiding) {
        StringBuilder script = new StringBuilder(1024);
        script.append(
                """
                        read -r pid comm state parent group session tty tpgid flags minflt cminflt majflt cmajflt utime stime cutime cstime \
                        priority nice threads itreal start rest < /proc/self/stat || exit 125
                        exec 8>>./problem 9<./enter
                        """)
                .append(FAIL);
        for (Path group : cgroups) {
            // 0 means the writing process, whose PID may be namespaced.
            script.append("echo 0 > ").append(quote(group.toString()))
                    .append(" || { echo 'cannot join its control group' >&8; exit 125; }\n");
        }
        script.append("echo \"$pid $start end\" > pid || exit 125\n");
        // A stop that arrived before the PID was recorded could not send a signal.
        script.append("[ ! -e stopping ] || exit 143\n");
        if (isolation.processes()) {
            script.append("mount -t proc proc /proc || fail 'cannot mount /proc'\n");
        }
        script.append(hiding);
        String root = "";
        if (isolation.mounts() && !mounts.steps().isEmpty()) {
            script.append(MountScript.of(mounts, directory, isolation));
            root = mounts.mirrorRoot() ? "chroot \"$root\" " : "";
        }
        String readOnly = launch.rights().readOnlyRoot() && isolation.mounts()
                ? ReadOnlyRoot.before(mounts.targets(), !root.isEmpty())
                : "";
        // Exit code 128 from "enter" marks a start error.
        script.append("export ").append(EnterScript.REFUSED).append("=128\nexec ").append(readOnly).append(root)
                .append("sh /proc/self/fd/9");
        List<String> command = launch.program().words();
        if (GuardLinks.areNeeded(isolation, launch.mounts())) {
            command = new GuardLinks(directory).relocate(command);
        }
        command.forEach(word -> script.append(' ').append(quote(word)));
        return script.append('\n').toString();
    }

    /** Generates a {@code launch} script that ends the attempt with a start error. */
    static String failing(String message) {
        return "printf %s " + quote(message) + " >problem\nexit 128\n";
    }
}
