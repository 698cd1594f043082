package dev.highlander.resources.config;

import dev.highlander.resources.document.Problem;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when a configuration is invalid. The message has one line for each problem. The caller should show it, and
 * keep any previous configuration.
 */
public final class InvalidConfigException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient List<Problem> problems;

    InvalidConfigException(List<Problem> problems) {
        super(problems.stream().map(Problem::toString).collect(Collectors.joining("\n")), null, false, false);
        this.problems = List.copyOf(problems);
    }

    /** Returns all errors and warnings. */
    public List<Problem> problems() {
        return problems;
    }
}
