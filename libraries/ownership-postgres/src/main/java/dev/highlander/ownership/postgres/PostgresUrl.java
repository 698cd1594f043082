package dev.highlander.ownership.postgres;

import dev.highlander.postgres.ConnectionString;
import java.util.Map;
import java.util.Map.Entry;

/**
 * A parsed libpq connection string or JDBC URL.
 *
 * @param hosts one or more {@code host[:port]}, separated by commas
 * @param database the database's name
 * @param properties the driver's properties, with user and password if the URL has them
 */
public record PostgresUrl(String hosts, String database, Map<String, String> properties) {
    /**
     * Reads a connection string as libpq does: a URL or {@code key=value} pairs, completed by this process's
     * {@code PG*} variables.
     *
     * @throws IllegalArgumentException if it is not one, without its password
     */
    public static PostgresUrl parse(String text) {
        return parse(text, System.getenv());
    }

    /** Like {@link #parse(String)}, with the {@code PG*} variables of another environment. */
    public static PostgresUrl parse(String text, Map<String, String> environment) {
        try {
            ConnectionString parsed = ConnectionString.parse(text, environment);
            return new PostgresUrl(parsed.hosts(), parsed.database(), parsed.properties());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("databaseURL: " + e.getMessage(), e);
        }
    }

    /** Returns the JDBC URL without the properties, which are passed to the driver separately. */
    public String jdbcUrl() {
        return new ConnectionString(hosts, database, properties).jdbcUrl();
    }

    /** Describes the database without its password. */
    @Override
    public String toString() {
        return new ConnectionString(hosts, database, properties).toString();
    }

    /** Returns whether a property's value is a secret, which must not be shown. */
    static boolean isSecret(Entry<String, String> property) {
        return property.getKey().equals("password") || property.getKey().equals("sslpassword");
    }
}
