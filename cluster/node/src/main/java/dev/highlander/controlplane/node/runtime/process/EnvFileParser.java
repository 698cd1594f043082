package dev.highlander.controlplane.node.runtime.process;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the syntax of {@code EnvironmentFile} in systemd.exec(5). The values may be secret, so an error gives only the line's number. Pure. */
final class EnvFileParser {
    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*+)[ \\t]*+=");

    private final String source;
    private final String text;
    private int position;

    private EnvFileParser(String source, String text) {
        this.source = source;
        this.text = text.replaceFirst("^\uFEFF", "").replace("\r\n", "\n").replace('\r', '\n') + "\n";
    }

    /** {@code source} names the file in errors. */
    static Map<String, String> parse(String source, String text) throws LaunchFailure {
        return new EnvFileParser(source, text).variables();
    }

    private Map<String, String> variables() throws LaunchFailure {
        Map<String, String> variables = new LinkedHashMap<>();
        for (skip(" \t\n"); position < text.length(); skip(" \t\n")) {
            int start = position;
            if (isAt("#;")) {
                position = text.indexOf('\n', position);
                continue;
            }
            Matcher assignment = ASSIGNMENT.matcher(text).region(position, text.length());
            if (!assignment.lookingAt()) {
                throw error(start,
                        "expected NAME=value in UTF-8, without `export`, and with only letters, digits and `_` in the name");
            }
            position = assignment.end();
            String value = value();
            if (value.contains("\0") || value.contains("\uFFFD")) {
                throw error(start, "the value is not UTF-8 text; convert the file");
            }
            variables.put(assignment.group(1), value);
        }
        return variables;
    }

    /** Any number of quoted parts, then the rest of the line, in which quotes are ordinary characters. */
    private String value() throws LaunchFailure {
        StringBuilder value = new StringBuilder();
        for (skip(" \t"); isAt("'\""); skip(" \t")) {
            appendQuoted(value);
        }
        int lengthWithoutBlanks = value.length();
        while (position < text.length() && !isAt("\n")) {
            char next = text.charAt(position++);
            if (next == '\\') {
                appendEscaped(value);
            } else {
                value.append(next);
            }
            if (next != ' ' && next != '\t') {
                lengthWithoutBlanks = value.length();
            }
        }
        return value.substring(0, lengthWithoutBlanks);
    }

    private void appendQuoted(StringBuilder value) throws LaunchFailure {
        int start = position;
        char quote = text.charAt(position++);
        while (position < text.length()) {
            char next = text.charAt(position++);
            if (next == quote) {
                return;
            }
            if (quote == '"' && next == '\\' && isAt("\"\\`$\n")) {
                appendEscaped(value);
            } else {
                value.append(next);
            }
        }
        throw error(start, "a quote is not closed");
    }

    /** An escaped line break continues the line. */
    private void appendEscaped(StringBuilder value) {
        char escaped = text.charAt(position++);
        if (escaped != '\n') {
            value.append(escaped);
        }
    }

    private void skip(String characters) {
        while (isAt(characters)) {
            position++;
        }
    }

    private boolean isAt(String characters) {
        return position < text.length() && characters.indexOf(text.charAt(position)) >= 0;
    }

    private LaunchFailure error(int offset, String expected) {
        long line = 1 + text.chars().limit(offset).filter(character -> character == '\n').count();
        return new LaunchFailure(source + ", line " + line + ": " + expected);
    }
}
