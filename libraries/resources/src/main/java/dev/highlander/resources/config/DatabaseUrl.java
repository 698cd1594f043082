package dev.highlander.resources.config;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A database's connection string, parsed so that its password can be kept out of logs. The lease store interprets the
 * other parts. These forms are accepted:
 *
 * <ul>
 * <li>{@code postgres://user:password@host:5432/name?sslmode=disable}
 * <li>{@code host=db dbname=name}
 * <li>{@code mysql://user:password@host:3306/name}
 * </ul>
 *
 * @param user the user name; empty if none is given
 * @param hosts a comma-separated list of {@code host[:port]}; empty if the host comes from the parameters or the
 *     environment
 * @param database the database's name; empty if it comes from the parameters or the environment
 * @param parameters the URL's query string; may be empty
 * @param mysql whether it is MySQL or MariaDB, and not PostgreSQL
 */
public record DatabaseUrl(String user, Secret password, String hosts, String database, String parameters,
        boolean mysql) {
    private static final Pattern URL = Pattern
            .compile(
                    "(?:postgres|postgresql|mysql|mariadb)://(?:([^@/?#]*)@)?([^@/?#\\s]*)(?:/([^/?#\\s]*))?(?:\\?([^#\\s]*))?");
    private static final Pattern HOSTS = Pattern.compile("(?:(?:[^:,\\[]*+|\\[[^\\]]*+])(?::[0-9]++)?(?:,|$))++");
    private static final Pattern PAIR = Pattern
            .compile("\\s*+(\\w++)\\s*+=\\s*+(?:'((?:[^'\\\\]|\\\\.)*+)'|(?!')((?:[^\\s\\\\]|\\\\.)*+))\\s*+");
    private static final Pattern PASSWORD_PARAMETER = Pattern.compile("((?:^|&)\\w*password\\d*)=[^&]*",
            Pattern.CASE_INSENSITIVE);

    /** Creates the URL of a PostgreSQL database. */
    public DatabaseUrl(String user, Secret password, String hosts, String database, String parameters) {
        this(user, password, hosts, database, parameters, false);
    }

    /** Parses a URL or {@code key=value} pairs. Returns empty if the text is neither. */
    public static Optional<DatabaseUrl> parse(String text) {
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            return ofPairs(text);
        }
        String login = url.group(1) == null ? "" : url.group(1);
        int colon = login.indexOf(':');
        String parameters = url.group(4) == null ? "" : url.group(4);
        if (!HOSTS.matcher(url.group(2)).matches()) {
            return Optional.empty(); // such as a password whose @ is missing
        }
        try {
            String user = decode(colon < 0 ? login : login.substring(0, colon));
            Secret password = new Secret(colon < 0 ? "" : decode(login.substring(colon + 1)));
            String database = url.group(3) == null ? "" : decode(url.group(3));
            boolean mysql = !text.startsWith("postgres");
            return Optional.of(new DatabaseUrl(user, password, url.group(2), database, parameters, mysql))
                    .filter(parsed -> !mysql || (!parsed.hosts.isEmpty() && !database.isEmpty()));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a broken percent escape
        }
    }

    private static Optional<DatabaseUrl> ofPairs(String text) {
        Map<String, String> pairs = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        int at = 0;
        do {
            if (!pair.region(at, text.length()).lookingAt()) {
                return Optional.empty();
            }
            pairs.put(pair.group(1),
                    (pair.group(2) != null ? pair.group(2) : pair.group(3)).replaceAll("\\\\(.)", "$1"));
            at = pair.end();
        } while (at < text.length());
        String parameters = pairs.entrySet().stream()
                .filter(each -> !Set.of("user", "password", "dbname").contains(each.getKey()))
                .map(each -> each.getKey() + "=" + encode(each.getValue())).collect(Collectors.joining("&"));
        return Optional
                .of(new DatabaseUrl(pairs.getOrDefault("user", ""), new Secret(pairs.getOrDefault("password", "")),
                        "", pairs.getOrDefault("dbname", ""), parameters));
    }

    /**
     * Returns the URL without the password that precedes the host. A password among the parameters is not removed, so
     * use {@link #toString} for logs.
     */
    public String withoutPassword() {
        return scheme() + (user.isEmpty() ? "" : encode(user) + "@") + hosts + "/" + encode(database)
                + (parameters.isEmpty() ? "" : "?" + parameters);
    }

    /** Returns the URL with asterisks in place of passwords, for logs and the status API. */
    @Override
    public String toString() {
        String login = user.isEmpty() ? "" : user + (password.isPresent() ? ":***" : "") + "@";
        String shown = PASSWORD_PARAMETER.matcher(parameters).replaceAll("$1=***");
        return scheme() + login + hosts + "/" + database + (shown.isEmpty() ? "" : "?" + shown);
    }

    private String scheme() {
        return mysql ? "mysql://" : "postgres://";
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String decode(String text) {
        // In a URL's authority and path a plus is a plus; only in forms does it mean a space.
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
