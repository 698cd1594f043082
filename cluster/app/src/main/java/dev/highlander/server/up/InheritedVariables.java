package dev.highlander.server.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.controlplane.node.internal.CallerLocale;
import dev.highlander.resources.config.HighlanderConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The variables of {@code up} that host programs get with {@code --inherit-env}. Thread-safe. */
final class InheritedVariables {
    private static final Pattern WITHHELD = Pattern.compile(String.join("|",
            // Highlander's settings and credentials, and those of its JVM.
            "HIGHLANDER_.*|UP_OPTIONS|KUBECONFIG|DOCKER_HOST|(?i:(https?|no)_proxy)",
            "JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS|MALLOC_ARENA_MAX",
            // What systemd tells the unit. A program could otherwise report the unit's state.
            "NOTIFY_SOCKET|INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|(WATCHDOG|LISTEN)_(PID|USEC|FDS|FDNAMES)",
            "MEMORY_PRESSURE_.*|(STATE|CREDENTIALS)_DIRECTORY",
            // What describes the account and the shell of up.
            "HOME|USER|LOGNAME|SHELL|XDG_RUNTIME_DIR|PWD|OLDPWD|SHLVL|_"));
    private static final Pattern LIBPQ = Pattern.compile("PG[A-Z]+");

    private final Map<String, String> variables = new ConcurrentHashMap<>();

    /** {@code usesPostgres} tells whether Highlander's store takes its login from libpq's variables. */
    InheritedVariables(Map<String, String> environment, boolean usesPostgres) {
        variables.putAll(CallerLocale.restore(environment));
        variables.keySet().removeIf(WITHHELD.asMatchPredicate());
        if (usesPostgres) {
            variables.keySet().removeIf(LIBPQ.asMatchPredicate());
        }
    }

    /** {@link System#getenv} would garble a value that is not ASCII in a container without a locale. */
    static Map<String, String> readEnvironment() throws IOException {
        Map<String, String> environment = new HashMap<>();
        for (String entry : new String(Files.readAllBytes(Path.of("/proc/self/environ")), UTF_8).split("\0", -1)) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                environment.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return environment;
    }

    /** Withholds the variables that a configuration names, also after a later one no longer does. */
    void withhold(HighlanderConfig config) {
        config.notifications().receivers().forEach(receiver -> receiver.urlEnv().ifPresent(variables::remove));
    }

    Map<String, String> get() {
        return Map.copyOf(variables);
    }
}
