package dev.highlander.workloads.pipeline.render;

import static java.util.Objects.requireNonNull;

import dev.highlander.resources.Script;
import dev.highlander.resources.internal.HiddenFailures;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes a container run its script under {@code run-script.sh}, which delivers stop signals to the programs that the script starts. */
final class ScriptRunner {
    private static final String RUNNER = load();
    private static final Pattern POSIX_SHELL = Pattern.compile("(.*/)?(sh|ash|bash|dash)");
    /** {@code exec >log} and {@code exec 2>&1} only redirect, and start no program. */
    private static final String START_OF_PROGRAM = "[^<>0-9\\n]";
    /** Nothing that separates commands: no list, pipeline or second line. */
    private static final String REST_OF_COMMAND = "[^;&|\\n]*";
    private static final Pattern ONLY_EXEC = Pattern.compile("exec " + START_OF_PROGRAM + REST_OF_COMMAND);
    /** The shell's {@code $$}. Before a parenthesis it is the user's escape of a {@code $(VARIABLE)} instead. */
    private static final Pattern SHELL_PID = Pattern.compile("\\$\\$(?!\\()");

    /** Debian 12's {@code sh} has no {@code pipefail}. Without bash it stays the shell, and the script fails with that cause. */
    private static final String CHOOSE_SHELL = "(set -o pipefail) 2>/dev/null && hl_sh=$0"
            + " || hl_sh=$(command -v bash || command -v /bin/bash) || hl_sh=$0; ";

    private ScriptRunner() {}

    static void applyTo(Container main, Script script, boolean nodeSignalsAll) {
        HiddenFailures failures = new HiddenFailures(script);
        main.setArgs(failures.args().stream().map(ScriptRunner::escapeShellPid).toList());
        boolean needsRunner = !nodeSignalsAll && POSIX_SHELL.matcher(script.shell()).matches() && !isOnlyExec(script);
        String shell = script.shell();
        if (failures.needsPipefail() && List.of("/bin/sh", "sh").contains(shell)) {
            main.setCommand(needsRunner
                    ? List.of(shell, "-c", CHOOSE_SHELL + "exec \"$hl_sh\" -c \"$1\" \"$hl_sh\" \"$2\" \"$3\"", shell,
                            RUNNER)
                    : List.of(shell, "-c", CHOOSE_SHELL + "exec \"$hl_sh\" \"$@\"", shell));
        } else if (needsRunner) {
            main.setCommand(List.of(shell, "-c", RUNNER, shell));
        }
    }

    /** The kubelet turns each {@code $$} into {@code $}, so {@code kill $$} must be written as {@code kill $$$$}. */
    private static String escapeShellPid(String text) {
        return SHELL_PID.matcher(text).replaceAll(Matcher.quoteReplacement("$$$$"));
    }

    /** With a script such as {@code exec worker}, the program replaces the shell at once. It gets signals by itself, and stays PID 1. */
    private static boolean isOnlyExec(Script script) {
        return ONLY_EXEC.matcher(String.join("\n", script.commands()).strip()).matches();
    }

    private static String load() {
        try (InputStream in = requireNonNull(ScriptRunner.class.getResourceAsStream("run-script.sh"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#")).collect(Collectors.joining("\n"));
        } catch (IOException e) {
            throw new UncheckedIOException("run-script.sh cannot be read from the jar", e);
        }
    }
}
