package dev.highlander.controlplane.apiserver.schema.internal;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An absolute URL or path, read as Go's {@code net/url} reads it and rejected with its messages. {@link java.net.URI} is
 * stricter: it accepts no space or brace in a path, and finds no host if that contains an underscore.
 *
 * @param scheme in lower case; like every part, empty if there is none
 * @param host with the port, without the user
 * @param path as written
 * @param rawQuery as written
 */
public record GoUrl(String scheme, String host, String path, String rawQuery) {
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][-+.A-Za-z0-9]*+):");
    private static final Pattern BAD_ESCAPE = Pattern.compile("(?s)%(?!\\p{XDigit}{2}).{0,2}");
    private static final Pattern BAD_IN_HOST = Pattern
            .compile("(%(?!25|[89a-fA-F]\\p{XDigit}).{0,2})|[ #/?@\\\\^`{|}]");
    private static final Pattern USER = Pattern.compile("[-\\w.:~!$&'()*+,;=%@]*+");
    private static final Pattern ENCODED_PATH = Pattern.compile("[-\\w.~!$&'()*+,;=:@\\[\\]%/]*+");
    private static final Pattern PORT = Pattern.compile(":\\d*+");
    private static final String PLAIN_IN_PATH = "-_.~$&+,/:;=@";

    /**
     * Reads a URL.
     *
     * @throws IllegalArgumentException if it is malformed or relative
     */
    public static GoUrl parse(String text) {
        // Kubernetes first parses it as a request URI, in which "#" does not begin a fragment.
        read(text, true);
        int hash = text.indexOf('#');
        GoUrl url = read(hash < 0 ? text : text.substring(0, hash), false);
        checkEscapes(text, hash < 0 ? "" : text.substring(hash));
        return url;
    }

    /** Whether the string is a valid request URI. */
    public static boolean isValid(String text) {
        try {
            read(text, true);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The host without port and brackets. */
    public String hostname() {
        String name = hasPort() ? host.substring(0, host.lastIndexOf(':')) : host;
        return name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
    }

    /** The port as written. */
    public String port() {
        return hasPort() ? host.substring(host.lastIndexOf(':') + 1) : "";
    }

    /** The path as written if that is a valid encoding, or else encoded again. */
    public String escapedPath() {
        if (ENCODED_PATH.matcher(path).matches()) {
            return path;
        }
        StringBuilder escaped = new StringBuilder();
        for (byte next : unescaped(path)) {
            boolean plain = next > 0 && (Character.isLetterOrDigit(next) || PLAIN_IN_PATH.indexOf(next) >= 0);
            escaped.append(plain ? Character.toString(next) : "%" + HexFormat.of().withUpperCase().toHexDigits(next));
        }
        return escaped.toString();
    }

    /** The parameters; malformed ones are left out. */
    public Map<String, List<String>> query() {
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String pair : rawQuery.replace('+', ' ').split("&", -1)) {
            if (!pair.isEmpty() && !pair.contains(";") && !BAD_ESCAPE.matcher(pair).find()) {
                String[] parts = pair.split("=", 2);
                query.computeIfAbsent(decoded(parts[0]), _ -> new ArrayList<>())
                        .add(parts.length > 1 ? decoded(parts[1]) : "");
            }
        }
        return query;
    }

    private boolean hasPort() {
        return host.contains(":") && PORT.matcher(host.substring(host.lastIndexOf(':'))).matches();
    }

    private static GoUrl read(String text, boolean request) {
        if (text.chars().anyMatch(character -> character < ' ' || character == 0x7f)) {
            throw malformed(text, "net/url: invalid control character in URL");
        }
        if (text.isEmpty() || text.startsWith(":")) {
            throw malformed(text, text.isEmpty() ? "empty url" : "missing protocol scheme");
        }
        Matcher prefix = SCHEME.matcher(text);
        String scheme = prefix.lookingAt() ? prefix.group(1).toLowerCase(Locale.ROOT) : "";
        String[] parts = text.substring(scheme.isEmpty() ? 0 : prefix.end()).split("\\?", 2);
        String rest = parts[0];
        String query = parts.length > 1 ? parts[1] : "";
        if (!rest.startsWith("/") && !text.equals("*")) {
            if (scheme.isEmpty()) {
                throw malformed(text, "invalid URI for request");
            }
            return new GoUrl(scheme, "", "", query);
        }
        String host = "";
        if (rest.startsWith("//") && (!scheme.isEmpty() || (!request && !rest.startsWith("///")))) {
            int end = (rest + "/").indexOf('/', 2);
            host = host(text, rest.substring(2, end));
            rest = rest.substring(end);
        }
        checkEscapes(text, rest);
        return new GoUrl(scheme, host, rest, query);
    }

    private static String host(String text, String authority) {
        int at = authority.lastIndexOf('@');
        String host = authority.substring(at + 1);
        if (host.startsWith("[") && !host.contains("]")) {
            throw malformed(text, "missing ']' in host");
        }
        int end = host.startsWith("[") ? host.lastIndexOf(']') + 1 : host.lastIndexOf(':');
        String port = end < 0 ? "" : host.substring(end);
        if (!port.isEmpty() && !PORT.matcher(port).matches()) {
            throw malformed(text, "invalid port " + GoSyntax.quote(port) + " after host");
        }
        Matcher bad = BAD_IN_HOST.matcher(host);
        if (bad.find()) {
            throw malformed(text, bad.group(1) != null
                    ? "invalid URL escape " + GoSyntax.quote(bad.group())
                    : "invalid character " + GoSyntax.quote(bad.group()) + " in host name");
        }
        String user = authority.substring(0, Math.max(at, 0));
        if (!USER.matcher(user).matches()) {
            throw malformed(text, "net/url: invalid userinfo");
        }
        checkEscapes(text, user);
        return decoded(host);
    }

    private static void checkEscapes(String text, String part) {
        Matcher bad = BAD_ESCAPE.matcher(part);
        if (bad.find()) {
            throw malformed(text, "invalid URL escape " + GoSyntax.quote(bad.group()));
        }
    }

    private static String decoded(String part) {
        return new String(unescaped(part), StandardCharsets.UTF_8);
    }

    private static byte[] unescaped(String part) {
        byte[] given = part.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        for (int i = 0; i < given.length; i += given[i] == '%' ? 3 : 1) {
            plain.write(given[i] == '%'
                    ? HexFormat.fromHexDigit(given[i + 1]) << 4 | HexFormat.fromHexDigit(given[i + 2])
                    : given[i]);
        }
        return plain.toByteArray();
    }

    private static IllegalArgumentException malformed(String text, String why) {
        return new IllegalArgumentException("parse " + GoSyntax.quote(text) + ": " + why);
    }
}
