package dev.highlander.app.doctor;

import java.util.List;

/**
 * One result of a check.
 *
 * @param remedy what to do about it; empty if nothing
 */
public record Finding(Level level, String message, String remedy) {
    /** The severity. */
    public enum Level {
        /** The check has passed. */
        OK,
        /** Could not be checked. */
        SKIP,
        /** The controller works, with less safety or without a feature. */
        WARN,
        /** The controller does not work. */
        FAIL
    }

    static Finding ok(String message) {
        return new Finding(Level.OK, message, "");
    }

    static Finding skip(String message, String remedy) {
        return new Finding(Level.SKIP, message, remedy);
    }

    static Finding warn(String message, String remedy) {
        return new Finding(Level.WARN, message, remedy);
    }

    static Finding fail(String message, String remedy) {
        return new Finding(Level.FAIL, message, remedy);
    }

    /** The problems, or else one finding that says all is well. */
    static List<Finding> orOk(List<Finding> problems, String message) {
        return problems.isEmpty() ? List.of(ok(message)) : problems;
    }
}
