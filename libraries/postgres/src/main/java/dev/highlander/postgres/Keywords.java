package dev.highlander.postgres;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits both forms of a connection string, the URL and {@code key=value}, into libpq's keywords. */
final class Keywords {
    private static final Pattern URL = Pattern.compile(
            "(?:jdbc:)?postgres(?:ql)?:(?://)?(?:([^@/?#]*)@)?([^@/?#\\s]*)(?:/([^/?#\\s]*))?(?:\\?([^#\\s]*))?");
    private static final Pattern PAIR = Pattern
            .compile("\\s*+(\\w++)\\s*+=\\s*+(?:'((?:[^'\\\\]|\\\\.)*+)'|(?!')((?:[^\\s\\\\]|\\\\.)*+))\\s*+");
    private static final String EXPECTED = "expected postgres://user:password@host:5432/name?sslmode=… with percent escapes"
            + " for special characters, or host=… dbname=… user=… with 'quotes' around values that have spaces";

    private Keywords() {}

    /**
     * The keywords of a connection string. {@code host} may carry ports.
     *
     * @throws IllegalArgumentException if it has neither form; without its password
     */
    static Map<String, String> of(String text) {
        Matcher url = URL.matcher(text);
        Map<String, String> keywords = url.matches() ? ofUrl(url) : ofPairs(text);
        keywords.values().removeIf(String::isEmpty);
        return keywords;
    }

    private static Map<String, String> ofUrl(Matcher url) {
        Map<String, String> keywords = new LinkedHashMap<>();
        if (url.group(1) != null) {
            String[] login = url.group(1).split(":", 2);
            keywords.put("user", decode("user", login[0]));
            keywords.put("password", login.length == 1 ? "" : decode("password", login[1]));
        }
        // The percent sign of an IPv6 zone is no escape.
        keywords.put("host", url.group(2).contains("[") ? url.group(2) : decode("host", url.group(2)));
        keywords.put("dbname", url.group(3) == null ? "" : decode("database", url.group(3)));
        if (url.group(4) == null || url.group(4).isEmpty()) {
            return keywords;
        }
        for (String parameter : url.group(4).split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair.length == 1 || !pair[0].matches("\\w+")) {
                // Not shown: it may be the rest of a password that has a ? or & in it.
                throw new IllegalArgumentException("a parameter is not of the form name=value, " + EXPECTED);
            }
            keywords.put(pair[0], decode(pair[0], pair[1]));
        }
        return keywords;
    }

    private static Map<String, String> ofPairs(String text) {
        Map<String, String> keywords = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        int at = 0;
        do {
            if (!pair.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException("'" + masked(text) + "', " + EXPECTED);
            }
            String value = pair.group(2) != null ? pair.group(2) : pair.group(3);
            keywords.put(pair.group(1), value.replaceAll("\\\\(.)", "$1"));
            at = pair.end();
        } while (at < text.length());
        return keywords;
    }

    /** A text that could not be parsed, with stars for everything that may be part of a password. */
    private static String masked(String text) {
        String shown = text.replaceFirst("(?is)(password\\s*=).*", "$1***");
        int at = text.lastIndexOf('@');
        if (at < 0) {
            return shown;
        }
        int scheme = shown.indexOf("//");
        String prefix = scheme >= 0 && scheme < at ? shown.substring(0, scheme + 2) : "";
        return prefix + "***" + (shown.equals(text) ? text.substring(at) : "");
    }

    /** A plus is a plus here; only in forms does it mean a space. */
    private static String decode(String part, String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // Without the cause, whose text may quote a part of a password.
            throw new IllegalArgumentException(part + " has a broken percent escape, " + EXPECTED);
        }
    }
}
