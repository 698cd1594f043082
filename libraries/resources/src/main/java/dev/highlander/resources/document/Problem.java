package dev.highlander.resources.document;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A validation error or warning, with enough detail for the document's author to fix it.
 *
 * @param severity whether the document is still usable
 * @param at the source location
 * @param path the field path, such as {@code workloads.processes[0].image}; empty for the whole document
 * @param value the actual value, abbreviated; empty if it is missing or secret
 * @param expected a description of valid values
 * @param hint a suggested correction
 */
public record Problem(Severity severity, Location at, String path, Optional<String> value, String expected,
        Optional<String> hint) {
    private static final int LONGEST_VALUE = 80;
    /** What stands between a colon and an at sign in a URL. */
    private static final Pattern PASSWORD = Pattern.compile(":[^:@\\s]+@");

    /** Whether a document with this problem is refused. */
    public enum Severity {
        /** The document is rejected. */
        ERROR,
        /** An edit is rejected. A start accepts the document, and refuses only the workload that has the problem. */
        WORKLOAD_ERROR,
        /** The document is accepted, but may not do what its author intended. */
        WARNING
    }

    public Problem {
        path = onOneLine(path);
        value = value.map(Problem::shorten);
        expected = onOneLine(expected);
        hint = hint.map(Problem::onOneLine);
    }

    /** Creates an error about an invalid value. */
    public static Problem error(Location at, String path, String value, String expected) {
        return new Problem(Severity.ERROR, at, path, Optional.of(value), expected, Optional.empty());
    }

    /** Creates an error about a missing value. */
    public static Problem missing(Location at, String path, String expected) {
        return new Problem(Severity.ERROR, at, path, Optional.empty(), expected, Optional.empty());
    }

    /** Creates a warning about a field. */
    public static Problem warning(Location at, String path, String what) {
        return new Problem(Severity.WARNING, at, path, Optional.empty(), what, Optional.empty());
    }

    /** Returns a copy with a hint at what was meant. */
    public Problem hinting(Optional<String> text) {
        return new Problem(severity, at, path, value, expected, text);
    }

    /** Returns a copy without the value, for a field that holds a secret. */
    public Problem concealed() {
        return new Problem(severity, at, path, Optional.empty(), expected, hint);
    }

    /** Formats the problem as one line with the location, field, actual value, expected value and hint. */
    @Override
    public String toString() {
        StringBuilder line = new StringBuilder(at.toString()).append(": ");
        if (severity == Severity.WARNING) {
            line.append("warning: ");
        }
        if (!path.isEmpty()) {
            line.append(path).append(": ");
        }
        value.ifPresent(found -> line.append("found `").append(found).append("`, "));
        line.append(expected);
        hint.ifPresent(text -> line.append("; ").append(text));
        return line.toString();
    }

    private static String shorten(String text) {
        int length = text.codePointCount(0, text.length());
        return onOneLine(
                length > LONGEST_VALUE ? text.substring(0, text.offsetByCodePoints(0, LONGEST_VALUE)) + "…" : text);
    }

    private static String onOneLine(String text) {
        StringBuilder line = new StringBuilder();
        text.codePoints().forEach(c -> line.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        // A slip of the finger may have moved a URL to where nobody expects one.
        return PASSWORD.matcher(line).replaceAll(":***@");
    }
}
