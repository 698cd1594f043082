package dev.highlander.app.controller;

import dev.highlander.console.model.ConfigurationView;
import dev.highlander.workloads.report.notify.ServerProblem;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the problems that a leader reports of itself. Thread-safe. */
final class ServerProblems {
    private final String controller;
    private final Supplier<Optional<ConfigurationView>> configuration;
    private volatile Supplier<Map<ServerProblem, String>> machine = Map::of;
    private final Map<ServerProblem, Supplier<Optional<String>>> causes = new ConcurrentHashMap<>();

    ServerProblems(String controller, Supplier<Optional<ConfigurationView>> configuration) {
        this.controller = controller;
        this.configuration = configuration;
    }

    void include(Supplier<Map<ServerProblem, String>> problems) {
        machine = problems;
    }

    void include(ServerProblem problem, Supplier<Optional<String>> cause) {
        causes.put(problem, cause);
    }

    /** Each cause starts with the controller's id, because several servers may share a receiver. */
    Map<ServerProblem, String> current() {
        Map<ServerProblem, String> problems = new HashMap<>(machine.get());
        causes.forEach((problem, source) -> source.get().ifPresent(cause -> problems.put(problem, cause)));
        configuration.get().filter(view -> !view.refused().isEmpty())
                .ifPresent(view -> problems.put(ServerProblem.CONFIG_REJECTED, rejection(view)));
        problems.replaceAll((_, cause) -> controller + ": " + cause);
        return problems;
    }

    /** Gives only the file and the line: the error quotes the file, which can hold secrets. */
    private static String rejection(ConfigurationView view) {
        Matcher error = Pattern
                .compile("(?m)^ *(" + Pattern.quote(view.file()) + "|[^:\\n]+\\.ya?ml)(?::(\\d+):\\d+)?: (?!warning: )")
                .matcher(view.refused());
        boolean found = error.find();
        return (found ? error.group(1) : view.file()) + " is rejected"
                + (found && error.group(2) != null ? " at line " + error.group(2) : "")
                + ", and the last accepted file is in use; `highlander status` shows why";
    }
}
