package dev.highlander.app.operate;

import dev.highlander.app.cli.Printable;
import java.io.PrintWriter;
import java.util.regex.Pattern;

/**
 * Prints the lines of a polled log. Each poll repeats an unfinished line from its beginning, so this prints only what has been added. If another line
 * comes in between, it prints the unfinished one again when that ends.
 */
final class LinePrinter {
    private static final Pattern COLOUR_OR_RETURN = Pattern.compile("\\e\\[[0-9;:]*[mK]|\\r");

    private final PrintWriter out;
    /** The first part of the line that has not ended; empty if there is none. */
    private String beginning = "";
    /** How many characters of that line were printed, and how many the present poll has had. */
    private long printed;
    private long position;

    LinePrinter(PrintWriter out) {
        this.out = out;
    }

    /** Keeps colours and progress bars, and escapes whatever else could steer a terminal. */
    static String withColours(String text) {
        String[] parts = COLOUR_OR_RETURN.splitWithDelimiters(text, -1);
        StringBuilder result = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            result.append(i % 2 == 0 ? Printable.text(parts[i]) : parts[i]);
        }
        return result.toString();
    }

    /** Whether a line that begins so is another than the unfinished one. */
    boolean interrupts(String text) {
        return !text.startsWith(beginning);
    }

    void begin(String prefix, String text) {
        if (interrupts(text)) {
            end();
        }
        if (printed == 0) {
            out.print(withColours(prefix));
        }
        beginning = text;
        position = 0;
        append(text);
    }

    void append(String text) {
        out.print(withColours(text.substring(Math.clamp(printed - position, 0, text.length()))));
        position += text.length();
        printed = Math.max(printed, position);
    }

    void end() {
        out.print('\n');
        beginning = "";
        printed = 0;
    }

    void flush() {
        out.flush();
    }
}
