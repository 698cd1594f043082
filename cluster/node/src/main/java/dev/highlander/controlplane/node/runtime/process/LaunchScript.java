package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates an attempt's two shell scripts. Pure.
 *
 * <p>{@code launch} runs once inside the new namespaces: it joins the cgroups, records its PID, mounts, and execs
 * {@code enter}. {@code enter} sets the directory, environment and user, and execs the command; probes and hooks rerun
 * it through {@code nsenter}. A volume may hide any path, so both use inherited file descriptors: 3 to report "ok", 8
 * for errors, and 9 for {@code enter} itself.
 */
final class LaunchScript {
    /** Name of the variable that marks every process of an attempt. */
    static final String MARK = "HIGHLANDER_CONTAINER";

    /** The variable that overrides the exit code for a command that cannot run, which is otherwise 126 or 127. */
    private static final String REFUSED = "HIGHLANDER_REFUSED";
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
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
                    .append(" || fail 'cannot join its control group'\n");
        }
        script.append("echo \"$pid $start end\" > pid\n");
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
        script.append("export ").append(REFUSED).append("=128\nexec ").append(readOnly).append(root)
                .append("sh /proc/self/fd/9");
        List<String> command = launch.program().words();
        if (GuardLinks.areNeeded(isolation, launch.mounts())) {
            command = new GuardLinks(directory).relocate(command);
        }
        command.forEach(word -> script.append(' ').append(quote(word)));
        return script.append('\n').toString();
    }

    /** Generates the {@code enter} script, which execs its arguments. */
    static String enter(Launch launch, Path directory, Isolation isolation, Machine machine) {
        StringBuilder script = new StringBuilder(1024);
        script.append("refused=${").append(REFUSED).append(":-}\nunset ").append(REFUSED).append("""

                fail() { echo "$1" >&8; exit "${refused:-$2}"; }
                umask 022
                """);
        String wanted = launch.program().workingDirectory().map(LaunchScript::quote).orElse(null);
        if (wanted == null) {
            script.append("cd ").append(quote(directory.resolve("work").toString()))
                    .append(" 2>/dev/null || cd /\n");
        } else {
            script.append("cd ").append(wanted).append(" 2>/dev/null || fail ").append(quote(
                    "chdir to cwd (\"" + launch.program().workingDirectory().orElse("")
                            + "\") set in workingDir failed: no such directory"))
                    .append(" 126\n");
        }
        // Unset the shell's own variables first, so that the container's definitions below win.
        script.append("unset PWD OLDPWD SHLVL _\n");
        Map<String, String> environment = launch.program().environment();
        environment.forEach((name, value) -> {
            if (SHELL_NAME.matcher(name).matches()) {
                script.append("export ").append(name).append('=').append(quote(value)).append('\n');
            }
        });
        script.append("export ").append(MARK).append('=').append(quote(launch.attempt().toString())).append('\n');
        if (!isolation.mounts()) {
            mountVariables(launch.mounts()).forEach(
                    (name, value) -> script.append("export ").append(name).append('=').append(quote(value))
                            .append('\n'));
        }
        if (GuardLinks.areNeeded(isolation, launch.mounts())) {
            script.append("export ").append(GuardLinks.VARIABLE).append('=')
                    .append(quote(new GuardLinks(directory).root().toString())).append('\n');
        }
        script.append("""
                case $1 in
                */*) [ -e "$1" ] || fail "exec: \\"$1\\": stat $1: no such file or directory" 127
                     [ -x "$1" ] && [ ! -d "$1" ] || fail "exec: \\"$1\\": permission denied" 126 ;;
                *) command -v -- "$1" >/dev/null || fail "exec: \\"$1\\": executable file not found in \\$PATH" 127 ;;
                esac
                echo ok >&3
                exec""");
        execPrefix(launch, isolation, machine).forEach(word -> script.append(' ').append(quote(word)));
        return script.append(" \"$@\" 3>&- 8>&- 9<&-\n").toString();
    }

    /** Returns variables with the volumes' host paths, for machines without mount namespaces. */
    static Map<String, String> mountVariables(List<Mount> mounts) {
        return mounts.stream().collect(Collectors.toMap(
                mount -> "HIGHLANDER_MOUNT_" + mount.volume().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_"),
                mount -> mount.source().toString(), (first, _) -> first, java.util.TreeMap::new));
    }

    /** Quotes a word literally for the shell. */
    static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /**
     * Returns the command prefix that changes user and capabilities, and sets variables whose names the shell rejects.
     */
    private static List<String> execPrefix(Launch launch, Isolation isolation, Machine machine) {
        Tools tools = machine.tools();
        List<String> words = new ArrayList<>();
        RunAs runAs = launch.runAs();
        if (isolation.ownUser()) {
            // Drop the capabilities that were needed for mounting.
            words.addAll(List.of(tools.setpriv(), "--inh-caps=-all", "--ambient-caps=-all"));
        } else if (runAs.changesIdentity() || runAs.noNewPrivileges()) {
            words.add(tools.setpriv());
            runAs.uid().ifPresent(uid -> words.addAll(List.of("--reuid", Long.toString(uid))));
            if (runAs.gid().isPresent() || runAs.uid().isPresent()) {
                long gid = runAs.gid().orElseGet(() -> runAs.uid().orElseThrow());
                words.addAll(List.of("--regid", Long.toString(gid)));
            }
            if (!runAs.groups().isEmpty()) {
                words.addAll(List.of("--groups",
                        runAs.groups().stream().map(String::valueOf).collect(Collectors.joining(","))));
            } else if (runAs.changesIdentity()) {
                words.add("--clear-groups");
            }
        }
        if (machine.root() && !tools.setpriv().isEmpty() && !launch.rights().dropped().isEmpty()) {
            if (words.isEmpty()) {
                words.add(tools.setpriv());
            }
            words.addAll(List.of("--bounding-set=" + capabilities(launch.rights()), "--inh-caps=-all"));
        }
        if (runAs.noNewPrivileges() && !words.isEmpty()) {
            words.add("--no-new-privs");
        }
        List<String> odd = launch.program().environment().entrySet().stream()
                .filter(variable -> !SHELL_NAME.matcher(variable.getKey()).matches())
                .map(variable -> variable.getKey() + "=" + variable.getValue()).toList();
        if (!odd.isEmpty()) {
            words.add(tools.env());
            words.addAll(odd);
        }
        return words;
    }

    /** Formats the dropped and then the added capabilities for setpriv. */
    private static String capabilities(Rights rights) {
        return Stream.concat(rights.dropped().stream().map(name -> "-" + capability(name)),
                rights.added().stream().map(name -> "+" + capability(name))).collect(Collectors.joining(","));
    }

    private static String capability(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.startsWith("cap_") ? lower.substring(4) : lower;
    }
}
