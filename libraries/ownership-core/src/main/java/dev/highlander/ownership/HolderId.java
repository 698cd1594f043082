package dev.highlander.ownership;

import java.util.regex.Pattern;

/**
 * The identity of a lease's holder or candidate: a readable name, and a token that is unique for each claim.
 *
 * <p>The token makes {@code acquire} idempotent, and tells apart two electors that have the same name. An elector uses
 * a new token for each claim, so it treats its own earlier claim like any other holder's.
 *
 * @param name the holder's name: 1 to 253 characters without white space and {@code #}
 * @param token 1 to 64 letters, digits and {@code . -}; unique for each claim
 */
public record HolderId(String name, String token) {
    private static final Pattern NAME = Pattern.compile("[^\\s#\\p{Cntrl}]{1,253}");
    private static final int LONGEST_TOKEN = 64;

    /** Checks name and token. */
    public HolderId {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "holder: '" + name + "', expected 1 to 253 characters without white space or '#'");
        }
        if (!isToken(token)) {
            throw new IllegalArgumentException("token: '" + token + "', expected 1 to 64 letters, digits, '.' or '-'");
        }
    }

    /** Written out instead of a regular expression, as every answer of a store brings one. */
    private static boolean isToken(String text) {
        boolean fits = !text.isEmpty() && text.length() <= LONGEST_TOKEN;
        for (int i = 0; fits && i < text.length(); i++) {
            char c = text.charAt(i);
            fits = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || c == '.' || c == '-';
        }
        return fits;
    }

    /** Returns the holder with this name and token. */
    public static HolderId of(String name, String token) {
        return new HolderId(name, token);
    }

    /**
     * Reads the form that {@link #toString()} writes.
     *
     * @throws IllegalArgumentException if the text is not of that form
     */
    public static HolderId parse(String text) {
        int at = text.lastIndexOf('#');
        if (at < 0) {
            throw new IllegalArgumentException("holder: '" + text + "', expected name#token");
        }
        return new HolderId(text.substring(0, at), text.substring(at + 1));
    }

    /** Returns the holder as {@code name#token}. */
    @Override
    public String toString() {
        return name + "#" + token;
    }
}
