package dev.highlander.workloads.render;

import static java.util.Objects.requireNonNull;

import dev.highlander.resources.Script;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes a container run its script under {@code run-script.sh}, which delivers stop signals to the programs that the script starts. */
final class ScriptRunner {
    private static final String RUNNER = load();
    private static final Pattern POSIX_SHELL = Pattern.compile("(.*/)?(sh|ash|bash|dash)");
    /** The program replaces the shell at once, so it gets signals by itself, and stays PID 1. */
    private static final Pattern ONLY_EXEC = Pattern.compile("exec [^<>0-9\\n][^;&|\\n]*");
    /** The kubelet turns {@code $$} into {@code $}. Before a parenthesis that is meant: it escapes a {@code $(VARIABLE)}. */
    private static final Pattern SHELL_PID = Pattern.compile("\\$\\$(?!\\()");

    private ScriptRunner() {}

    static void applyTo(Container main, Script script, boolean nodeSignalsAll) {
        main.setArgs(script.args().stream().map(text -> SHELL_PID.matcher(text).replaceAll("$0$0")).toList());
        if (!nodeSignalsAll && POSIX_SHELL.matcher(script.shell()).matches()
                && !ONLY_EXEC.matcher(String.join("\n", script.commands()).strip()).matches()) {
            main.setCommand(List.of(script.shell(), "-c", RUNNER, script.shell()));
        }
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
