package dev.highlander.controlplane.apiserver.schema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

/** A regular expression in Go's syntax, run by RE2/J: a search takes linear time and no stack. */
public final class TextPattern {
    private static final int MAX_LENGTH = 10_000;

    /** Go's limit for the product of nested counted repetitions; RE2/J has none and would expand them all. */
    private static final int MAX_REPEAT = 1000;

    private final Pattern pattern;

    private TextPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles an expression.
     *
     * @throws IllegalArgumentException if Go would not accept it
     */
    public static TextPattern compile(String source) {
        if (source.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "error parsing regexp: expression is longer than " + MAX_LENGTH + " characters");
        }
        checkRepeats(source);
        try {
            return new TextPattern(Pattern.compile(source));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("error parsing regexp: expression nests too deeply", e);
        }
    }

    /** Whether the string contains a match. */
    public boolean isFoundIn(String text) {
        return pattern.matcher(text).find();
    }

    /** The expression as it was given. */
    @Override
    public String toString() {
        return pattern.pattern();
    }

    private static void checkRepeats(String source) {
        Deque<Long> outer = new ArrayDeque<>();
        Matcher token = Tokens.TOKEN.matcher(source);
        long inGroup = 1;
        long last = 1;
        while (token.find()) {
            if (token.group("count") != null) {
                last *= Math.max(1, Long.parseLong(token.group("count")));
                if (last > MAX_REPEAT) {
                    throw new IllegalArgumentException(
                            "error parsing regexp: invalid repeat count: `" + token.group() + "`");
                }
                inGroup = Math.max(inGroup, last);
            } else if (token.group().equals("(")) {
                outer.push(inGroup);
                inGroup = 1;
            } else if (token.group().equals(")") && !outer.isEmpty()) {
                last = inGroup;
                inGroup = Math.max(inGroup, outer.pop());
            } else {
                last = 1;
            }
        }
    }

    /** Splits an expression into quotations, escapes, classes, counted repetitions and single characters. */
    private static final class Tokens {
        static final java.util.regex.Pattern TOKEN = java.util.regex.Pattern.compile(
                "(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\[xpP]\\{[^}]*+}|\\\\.|\\[\\^?+]?+(?:\\[:\\^?\\w++:]|\\\\.|[^]])*+]"
                        + "|\\{(?:\\d{1,9},)?(?<count>\\d{1,9}),?}|.");
    }
}
