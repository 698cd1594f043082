package dev.highlander.app.cli;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.HexFormat;

/**
 * Escapes control characters, so that text from workloads cannot control a terminal or reverse the text after it. The escapes are also valid in a
 * JSON string.
 */
public final class Printable {
    private Printable() {}

    /** The text with its line breaks and tabs, and every other control character escaped. */
    public static String text(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((Character.isISOControl(c) && c != '\n' && c != '\t') || changesDirection(c)) {
                shown.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
            } else {
                shown.append(c);
            }
        }
        return shown.toString();
    }

    /** The same on one line, so that it cannot pass for another row or event. */
    public static String line(String text) {
        return text(text.stripTrailing().replaceAll("\\r?\\n|\\t", " "));
    }

    /** A writer that passes its output through {@link #text}. */
    public static PrintWriter writer(PrintWriter target) {
        return new PrintWriter(new Writer() {
            @Override
            public void write(char[] characters, int offset, int length) {
                target.write(text(new String(characters, offset, length)));
            }

            @Override
            public void flush() {
                target.flush();
            }

            @Override
            public void close() {
                target.close();
            }
        }, true) {
            @Override
            public boolean checkError() {
                return target.checkError();
            }
        };
    }

    /** Unicode's embeddings, overrides and isolates. Right-to-left text reads properly without them. */
    private static boolean changesDirection(char c) {
        return (c >= 0x202A && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    }
}
