package dev.highlander.host;

import dev.highlander.io.FileText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the syntax of {@code EnvironmentFile} in systemd.exec(5). The values may be secret, so an error gives only the line's number. Pure. */
public final class EnvFileSyntax {
    /** The most that a file may hold, which is below the kernel's limit for one variable. */
    public static final int MAX_BYTES = 100 * 1024;

    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_][A-Za-z0-9_]*+)[ \\t]*+=");

    private final String source;
    private final String text;
    private int position;

    /** The text is no valid file of variables. */
    public static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1L;

        private SyntaxException(String message) {
            super(message);
        }
    }

    private EnvFileSyntax(String source, String text) {
        this.source = source;
        this.text = FileText.withoutByteOrderMark(text).replace("\r\n", "\n").replace('\r', '\n') + "\n";
    }

    /** {@code source} names the file in errors. */
    public static Map<String, String> parse(String source, String text) throws SyntaxException {
        return new EnvFileSyntax(source, text).variables();
    }

    private Map<String, String> variables() throws SyntaxException {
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
    private String value() throws SyntaxException {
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

    private void appendQuoted(StringBuilder value) throws SyntaxException {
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

    private SyntaxException error(int offset, String expected) {
        long line = 1 + text.chars().limit(offset).filter(character -> character == '\n').count();
        return new SyntaxException(source + ", line " + line + ": " + expected);
    }
}
