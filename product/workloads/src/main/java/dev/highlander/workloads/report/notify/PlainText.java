package dev.highlander.workloads.report.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.regex.Pattern;

/** Cleans and shortens users' text. Limits are bytes of UTF-8, which also bound a receiver's count of characters. */
final class PlainText {
    private static final Pattern CONTROL = Pattern.compile("\\e\\[[0-9;?]*[A-Za-z]|[\\p{Cc}\\p{Cf}&&[^\\n\\t]]");
    private static final String CUT = "...";

    private PlainText() {}

    /** Without colours and control characters. */
    static String clean(String text) {
        return CONTROL.matcher(text).replaceAll("").strip();
    }

    static int size(String text) {
        return text.getBytes(UTF_8).length;
    }

    static String head(String text, int limit) {
        if (size(text) <= limit) {
            return text;
        }
        CharBuffer characters = CharBuffer.wrap(text);
        // The encoder stops before the first character that does not fit.
        var _ = UTF_8.newEncoder().encode(characters, ByteBuffer.allocate(Math.max(0, limit - CUT.length())), true);
        return text.substring(0, characters.position()) + CUT;
    }

    /** A third from the start, where many programs put the error, and the rest from the end. */
    static String headAndTail(String text, int limit) {
        if (size(text) <= limit) {
            return text;
        }
        String start = head(text, limit / 3) + "\n";
        return start + reverse(head(reverse(text), limit - size(start)));
    }

    private static String reverse(String text) {
        return new StringBuilder(text).reverse().toString();
    }
}
