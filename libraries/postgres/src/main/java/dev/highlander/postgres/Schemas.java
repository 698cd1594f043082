package dev.highlander.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Chooses the schema for a store's tables if none is configured. It takes the first of these that applies:
 *
 * <ol>
 * <li>a schema on the search path that Highlander has set up before;
 * <li>{@code public}, if the store's table is there and the role has any right on it: earlier versions always used
 *     {@code public}, and must exclude this one;
 * <li>a schema on the search path that has the table, made by a Go controller;
 * <li>the first schema on the search path that exists, or else the first that it names.
 * </ol>
 */
public final class Schemas {
    /** The driver's property for {@code search_path}. */
    static final String SEARCH_PATH = "currentSchema";

    /** The name goes into migrations and the name of a channel. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,40}");
    private static final String CHOICE = """
            select set_config('search_path', coalesce(?, current_setting('search_path')), true);
            with tables as (
                select n.nspname::text as name, c.relname::text as relation, c.oid,
                       array_position(current_schemas(false), n.nspname) as place
                from pg_class c join pg_namespace n on n.oid = c.relnamespace where c.relname::text in (?, ?)),
            ours as (
                select name from tables
                where name = 'public' and relation = ? and has_table_privilege(oid, 'select, insert, update, delete')),
            on_path as (select * from tables where place is not null and (name <> 'public' or exists (select from ours)))
            select coalesce(
                (select name from on_path where relation = ? order by place limit 1),
                (select name from ours),
                (select name from on_path order by place limit 1),
                current_schema()::text), current_setting('search_path')""";

    private Schemas() {}

    /**
     * Returns the schema to use.
     *
     * @param properties the properties from the connection string
     * @param table the store's main table
     * @param history the table of its migrations
     * @throws SQLException also if the schema's name is not usable
     */
    public static String choose(Connection connection, Map<String, String> properties, String table, String history)
            throws SQLException {
        String schema;
        try (PreparedStatement statement = connection.prepareStatement(CHOICE)) {
            statement.setString(1, properties.get(SEARCH_PATH));
            statement.setString(2, history);
            statement.setString(3, table);
            statement.setString(4, table);
            statement.setString(5, history);
            statement.execute();
            statement.getMoreResults();
            try (ResultSet row = statement.getResultSet()) {
                row.next();
                schema = row.getString(1) != null ? row.getString(1) : firstNamed(row.getString(2));
            }
        }
        if (!NAME.matcher(schema).matches()) {
            throw new SQLException("search_path leads to schema '" + schema
                    + "', expected a name of 1 to 40 letters, digits, '_' or '-'; set search_path to such a schema",
                    "42602");
        }
        return schema;
    }

    private static String firstNamed(String searchPath) {
        return Arrays.stream(searchPath.split(",", -1)).map(String::strip)
                .map(name -> name.startsWith("\"") ? name.replace("\"", "") : name.toLowerCase(Locale.ROOT))
                .filter(name -> !name.isEmpty() && !name.equals("$user")).findFirst().orElse("public");
    }
}
