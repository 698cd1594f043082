package dev.highlander.postgres;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.PGProperty;

/**
 * A PostgreSQL connection string, parsed by the rules of libpq and converted to settings for the JDBC driver.
 *
 * @param hosts one or more {@code host[:port]}, separated by commas; {@code localhost} stands in for a Unix socket
 * @param database the database's name
 * @param properties the driver's properties, with user and password
 */
public record ConnectionString(String hosts, String database, Map<String, String> properties) {
    private static final Pattern HOST = Pattern
            .compile("([A-Za-z0-9._-]*|\\[[0-9A-Fa-f:.%]+]|/[^:]*)(?::([0-9]{1,5}))?");

    /** Keywords and the environment variables that give their defaults. */
    private static final Map<String, String> VARIABLES = Map.ofEntries(Map.entry("host", "PGHOST"),
            Map.entry("port", "PGPORT"), Map.entry("dbname", "PGDATABASE"), Map.entry("user", "PGUSER"),
            Map.entry("password", "PGPASSWORD"), Map.entry("options", "PGOPTIONS"),
            Map.entry("application_name", "PGAPPNAME"), Map.entry("connect_timeout", "PGCONNECT_TIMEOUT"),
            Map.entry("sslmode", "PGSSLMODE"), Map.entry("sslrootcert", "PGSSLROOTCERT"),
            Map.entry("sslcert", "PGSSLCERT"), Map.entry("sslkey", "PGSSLKEY"),
            Map.entry("channel_binding", "PGCHANNELBINDING"),
            Map.entry("target_session_attrs", "PGTARGETSESSIONATTRS"));

    /** Keywords that the driver knows by another name. */
    private static final Map<String, String> RENAMED = Map.of("connect_timeout", "connectTimeout", "application_name",
            "ApplicationName", "channel_binding", "channelBinding", "gssencmode", "gssEncMode", "krbsrvname",
            "kerberosServerName", "sslnegotiation", "sslNegotiation", "require_auth", "requireAuth", "search_path",
            "currentSchema");

    /** Without effect here: the stores' own timeouts are shorter than TCP's, the encoding is UTF-8, and the name is set. */
    private static final Set<String> ACCEPTED = Set.of("keepalives", "keepalives_idle", "keepalives_interval",
            "keepalives_count", "tcp_user_timeout", "client_encoding", "fallback_application_name", "sslcompression",
            "sslsni");

    /**
     * Reads a URL ({@code postgres://}, {@code postgresql://}, {@code jdbc:postgresql://}) or {@code key=value} pairs.
     *
     * @param environment the environment variables: {@code PG*} supply missing settings, and {@code HOME} locates
     *     {@code .postgresql}
     * @throws IllegalArgumentException saying what is wrong and what was expected, without a password
     */
    public static ConnectionString parse(String text, Map<String, String> environment) {
        Map<String, String> keywords = Keywords.of(text);
        VARIABLES.forEach((keyword, variable) -> {
            String value = environment.getOrDefault(variable, "");
            boolean givenToDriver = keywords.containsKey(RENAMED.getOrDefault(keyword, keyword))
                    || (keyword.equals("sslmode") && keywords.containsKey("ssl"));
            if (!value.isEmpty() && !givenToDriver) {
                keywords.putIfAbsent(keyword, value);
            }
        });
        List<Host> hosts = hosts(take(keywords, "host", ""), take(keywords, "port", ""));
        String database = take(keywords, "dbname", keywords.getOrDefault("user", System.getProperty("user.name")));
        Map<String, String> properties = properties(keywords);
        if (hosts.size() > 1) {
            // The stores write: of several servers only the primary will do.
            properties.putIfAbsent("targetServerType", "primary");
        }
        Host first = hosts.getFirst();
        if (first.isSocket()) {
            properties.put("socketFactory", ClientSocketFactory.class.getName());
            properties.put("socketFactoryArg",
                    first.name + "/.s.PGSQL." + (first.port.isEmpty() ? "5432" : first.port));
            // As in libpq, which never encrypts a local socket.
            properties.put("sslmode", "disable");
            return new ConnectionString(new Host("localhost", first.port).toString(), database, properties);
        }
        TlsSettings.complete(properties, environment.getOrDefault("HOME", System.getProperty("user.home")));
        return new ConnectionString(String.join(",", hosts.stream().map(Host::toString).toList()), database,
                properties);
    }

    /** Returns the JDBC URL without the properties, which are passed to the driver separately. */
    public String jdbcUrl() {
        return "jdbc:postgresql://" + hosts + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns the connection string without its password, for logs. */
    @Override
    public String toString() {
        String user = properties.getOrDefault("user", "");
        return "postgres://" + (user.isEmpty() ? "" : user + "@") + hosts + "/" + database;
    }

    private static String take(Map<String, String> keywords, String name, String otherwise) {
        String value = keywords.remove(name);
        return value == null ? otherwise : value;
    }

    private record Host(String name, String port) {
        boolean isSocket() {
            return name.startsWith("/");
        }

        @Override
        public String toString() {
            return (name.isEmpty() ? "localhost" : name) + (port.isEmpty() ? "" : ":" + port);
        }
    }

    private static List<Host> hosts(String hostList, String portList) {
        String[] names = hostList.split(",", -1);
        String[] ports = portList.split(",", -1);
        if (ports.length != 1 && ports.length != names.length) {
            throw new IllegalArgumentException(
                    ports.length + " ports for " + names.length + " hosts, expected one port, or one for each host");
        }
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < names.length; i++) {
            boolean bareIpv6 = names[i].matches("[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*");
            Matcher parts = HOST.matcher(bareIpv6 ? "[" + names[i] + "]" : names[i]);
            if (!parts.matches()) {
                // What follows a colon may be a password whose @ is missing.
                throw new IllegalArgumentException("host '" + names[i].replaceFirst("(?s):.*", ":…")
                        + "', expected name, name:port, [IPv6]:port or the directory of a Unix socket");
            }
            Host host = new Host(parts.group(1),
                    parts.group(2) != null ? parts.group(2) : ports[ports.length == 1 ? 0 : i]);
            if (!host.port.isEmpty() && !isPort(host.port)) {
                throw new IllegalArgumentException("port '" + host.port + "', expected 1 to 65535");
            }
            if (host.isSocket() && names.length > 1) {
                throw new IllegalArgumentException(
                        "host '" + host.name + "' is one of several, expected a Unix socket to be the only host");
            }
            hosts.add(host);
        }
        return hosts;
    }

    private static boolean isPort(String text) {
        return text.matches("[0-9]{1,5}") && Integer.parseInt(text) > 0 && Integer.parseInt(text) < 65536;
    }

    private static Map<String, String> properties(Map<String, String> keywords) {
        Map<String, String> properties = new LinkedHashMap<>();
        keywords.forEach((name, value) -> {
            String property = RENAMED.getOrDefault(name, name);
            if (name.equals("target_session_attrs")) {
                properties.putIfAbsent("targetServerType", serverType(value));
            } else if (name.equals("load_balance_hosts")) {
                properties.put("loadBalanceHosts", Boolean.toString(value.equals("random")));
            } else if (PGProperty.forName(property) != null) {
                properties.put(property, value);
            } else if (!ACCEPTED.contains(name)) {
                throw new IllegalArgumentException("parameter '" + name
                        + "' is not supported, expected one such as host,"
                        + " port, dbname, user, password, sslmode, sslrootcert, sslcert, sslkey, search_path, options or"
                        + " connect_timeout, or a property of the PostgreSQL JDBC driver");
            }
        });
        return properties;
    }

    private static String serverType(String value) {
        return switch (value) {
            case "any" -> "any";
            case "primary", "read-write" -> "primary";
            default -> throw new IllegalArgumentException(
                    "target_session_attrs '" + value + "', expected any, primary or read-write: the store writes");
        };
    }
}
