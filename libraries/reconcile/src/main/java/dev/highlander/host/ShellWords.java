package dev.highlander.host;

import java.util.regex.Pattern;

/** Quotes text as one word of a POSIX shell. */
public final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("[-A-Za-z0-9_./:@%+,]+");

    private ShellWords() {}

    public static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** For a command that people read: a word without special characters stays as it is. */
    public static String quoteIfNeeded(String word) {
        return PLAIN.matcher(word).matches() ? word : quote(word);
    }
}
