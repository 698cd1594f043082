package dev.highlander.workloads.base.api;

/** Keeps the head and the tail of a log whose lines begin with timestamps, and marks the cut between them. Not thread-safe. */
public final class LogExcerpt {
    private static final String CUT = "highlander: ... output omitted ...\n";

    private final int headLength;
    private final int tailLength;
    private String head = "";
    /** The whole log until it is cut. */
    private String tail = "";
    private boolean cut;

    /** Keeps about {@code length} characters, a quarter of them from the head. */
    LogExcerpt(int length) {
        this.headLength = length / 4;
        this.tailLength = length - headLength;
    }

    /** The excerpt of a whole log. */
    public static String of(String log, int length) {
        LogExcerpt excerpt = new LogExcerpt(length);
        excerpt.append(log);
        return excerpt.text();
    }

    void append(String text) {
        tail += text;
        if (!cut && tail.length() > headLength + tailLength) {
            head = first(tail, headLength);
            cut = true;
        }
        if (cut) {
            tail = last(tail, tailLength);
        }
    }

    /** Empty, or whole lines. */
    String text() {
        String end = tail.isEmpty() || tail.endsWith("\n") ? tail : tail + "\n";
        return cut ? head + end.substring(0, end.indexOf(' ') + 1) + CUT + end : end;
    }

    /** Forgets the tail, which is then read again from a line's start. The head of a log that was cut stays. */
    void discardTail() {
        tail = "";
    }

    private static String first(String log, int length) {
        int line = log.lastIndexOf('\n', length) + 1;
        if (line > length / 2) {
            return log.substring(0, line);
        }
        return log.substring(0, characterStart(log, length)) + "...\n";
    }

    /** A line that is cut keeps its timestamp. */
    private static String last(String log, int length) {
        int start = log.length() - length;
        if (start <= 0) {
            return log;
        }
        int line = log.lastIndexOf('\n', start - 1) + 1;
        int afterTime = Math.max(line, log.indexOf(' ', line) + 1);
        if (start <= afterTime) {
            return log.substring(line);
        }
        return log.substring(line, afterTime) + "..." + log.substring(characterStart(log, start));
    }

    private static int characterStart(String text, int index) {
        return Character.isLowSurrogate(text.charAt(index)) ? index + 1 : index;
    }
}
