package dev.highlander.controlplane.node.runtime.process;

import static dev.highlander.host.ShellWords.quote;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Mount;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Generates a container's script {@code enter}, which sets user, directory and environment, and execs its arguments. It
 * uses the file descriptors that {@link LaunchScript} describes. Pure.
 *
 * <p>The script starts as the node's user. A variable such as {@code LD_PRELOAD} must not take effect before the change
 * of user, and must not appear in a command line. So each value crosses that change in a variable with a neutral name.
 */
final class EnterScript {
    /** The variable that overrides the exit code for a command that cannot run, which is otherwise 126 or 127. */
    static final String REFUSED = "HIGHLANDER_REFUSED";

    private static final String FAIL = "fail() { echo \"$1\" >&8; exit \"${" + REFUSED + ":-$2}\"; }\n";
    private static final String CHECK_COMMAND = """
            case $1 in
            */*) [ -e "$1" ] || fail "exec: \\"$1\\": stat $1: no such file or directory" 127
                 [ -x "$1" ] && [ ! -d "$1" ] || fail "exec: \\"$1\\": permission denied" 126 ;;
            *) command -v -- "$1" >/dev/null || fail "exec: \\"$1\\": executable file not found in \\$PATH" 127 ;;
            esac
            """;

    private EnterScript() {}

    static String of(Launch launch, Path directory, Isolation isolation, Machine machine) {
        StringBuilder asNode = new StringBuilder(FAIL).append("umask 022\n");
        StringBuilder asUser = new StringBuilder();
        if (launch.host().isPresent()) {
            asNode.append("cd /\n");
            asUser.append(changeDirectory(launch, directory));
        } else {
            asNode.append(changeDirectory(launch, directory));
        }
        // Unset the shell's own variables first, so that the program's definitions below win.
        asUser.append("unset PWD OLDPWD SHLVL _\n");

        // Only env can set a variable that the shell rejects or keeps for itself.
        StringBuilder oddNames = new StringBuilder();
        StringBuilder carriers = new StringBuilder();
        int count = 0;
        for (Map.Entry<String, String> variable : variables(launch, directory, isolation).entrySet()) {
            String carrier = "HIGHLANDER_VALUE_" + count++;
            carriers.append(' ').append(carrier);
            asNode.append("export ").append(carrier).append('=').append(quote(variable.getValue())).append('\n');
            String assignment = quote(variable.getKey()) + "=\"$" + carrier + "\" ";
            if (ShellVariables.canExport(variable.getKey())) {
                asUser.append("export ").append(assignment).append('\n');
            } else {
                oddNames.append(assignment);
            }
        }
        asUser.append(CHECK_COMMAND);
        if (!oddNames.isEmpty()) {
            asUser.append("set -- ").append(quote(machine.tools().env())).append(" -- ").append(oddNames)
                    .append("\"$@\"\n");
        }
        asUser.append("unset ").append(REFUSED).append(carriers).append("\necho ok >&3\nexec \"$@\" 3>&- 8>&- 9<&-\n");

        List<String> setpriv = Privileges.drop(launch, isolation, machine);
        if (setpriv.isEmpty()) {
            return asNode.append(asUser).toString();
        }
        asNode.append("exec");
        setpriv.forEach(word -> asNode.append(' ').append(quote(word)));
        return asNode.append(" sh -c ").append(quote(FAIL + asUser)).append(" sh \"$@\" 9<&-\n").toString();
    }

    private static String changeDirectory(Launch launch, Path directory) {
        String wanted = launch.program().workingDirectory().orElse(null);
        if (wanted == null) {
            return "cd " + quote(directory.resolve("work").toString()) + " 2>/dev/null || cd /\n";
        }
        String message = launch.host().isPresent()
                ? "the directory " + wanted
                        + " does not exist, or the program's user may not enter it; set another `workingDir`"
                : "chdir to cwd (\"" + wanted + "\") set in workingDir failed: no such directory";
        return "cd " + quote(wanted) + " 2>/dev/null || fail " + quote(message) + " 126\n";
    }

    private static Map<String, String> variables(Launch launch, Path directory, Isolation isolation) {
        Map<String, String> variables = new LinkedHashMap<>(launch.program().environment());
        variables.put(LaunchScript.MARK, launch.attempt().toString());
        if (!isolation.mounts()) {
            // Of a volume's several mounts, the first counts.
            for (Mount mount : launch.mounts().reversed()) {
                variables.put(Mount.variable(mount.volume()), mount.source().toString());
            }
        }
        if (GuardLinks.areNeeded(isolation, launch.mounts())) {
            variables.put(GuardLinks.VARIABLE, new GuardLinks(directory).root().toString());
        }
        return variables;
    }
}
