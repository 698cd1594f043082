package dev.highlander.ownership.internal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Reads the settings of an application's data source. It uses reflection, because the library depends on no pool. */
public final class DataSources {
    private static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";

    /** Opens connections. */
    @FunctionalInterface
    public interface Opener {
        /** A connection, for the caller to close. */
        Connection open() throws SQLException;
    }

    private DataSources() {}

    /** The database's product name. It connects only if the data source shows no URL of a well-known driver. */
    public static String product(DataSource source) throws SQLException {
        Object url = Stream.of("getJdbcUrl", "getUrl").flatMap(getter -> Stream.ofNullable(property(source, getter)))
                .findFirst().orElse("");
        if (url.toString().startsWith("jdbc:postgresql:")) {
            return "PostgreSQL";
        }
        if (url.toString().startsWith("jdbc:mysql:") || url.toString().startsWith("jdbc:mariadb:")) {
            return "MySQL";
        }
        try (Connection connection = source.getConnection()) {
            return connection.getMetaData().getDatabaseProductName();
        }
    }

    /** Whether it is a pool that says that it has a single connection. */
    static boolean isPoolOfOne(DataSource source) {
        return Stream.of("getMaximumPoolSize", "getMaxPoolSize", "getMaxActive", "getMaxTotal")
                .anyMatch(getter -> property(source, getter) instanceof Integer size && size == 1);
    }

    /** Opens connections as a HikariCP pool would, but outside it. Empty for any other data source. */
    static Optional<Opener> besidePool(DataSource source) throws SQLException {
        Class<?> hikari;
        try {
            hikari = Class.forName(HIKARI, false, DataSources.class.getClassLoader());
        } catch (ClassNotFoundException absent) {
            return Optional.empty();
        }
        if (!source.isWrapperFor(hikari)) {
            return Optional.empty();
        }
        Object pool = source.unwrap(hikari);
        boolean known = property(pool, "getDataSource") != null
                || (property(pool, "getJdbcUrl") != null && property(pool, "getDataSourceClassName") == null);
        return known ? Optional.of(() -> initialize(connect(pool), pool)) : Optional.empty();
    }

    /** Reads the login each time, since applications rotate it. */
    private static Connection connect(Object pool) throws SQLException {
        String user = (String) property(pool, "getUsername");
        String password = (String) property(pool, "getPassword");
        if (property(pool, "getDataSource") instanceof DataSource driver) {
            return user == null ? driver.getConnection() : driver.getConnection(user, password);
        }
        Properties properties = new Properties();
        if (property(pool, "getDataSourceProperties") instanceof Properties given) {
            given.forEach((key, value) -> properties.setProperty(key.toString(), value.toString()));
        }
        if (user != null) {
            properties.setProperty("user", user);
        }
        if (password != null) {
            properties.setProperty("password", password);
        }
        String url = String.valueOf(property(pool, "getJdbcUrl"));
        // Not DriverManager.getConnection, whose message for a missing driver shows the URL and its password.
        Connection connection = DriverManager.getDriver(url).connect(url, properties);
        if (connection == null) {
            throw new SQLException("the JDBC driver does not accept the pool's URL", "08001");
        }
        return connection;
    }

    private static Connection initialize(Connection connection, Object pool) throws SQLException {
        try {
            if (property(pool, "getCatalog") instanceof String catalog) {
                connection.setCatalog(catalog);
            }
            if (property(pool, "getSchema") instanceof String schema) {
                connection.setSchema(schema);
            }
            if (property(pool, "getConnectionInitSql") instanceof String sql) {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(sql);
                }
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    /** Null also if the bean has no such getter that may be called. */
    private static @Nullable Object property(Object bean, String getter) {
        try {
            Method method = bean.getClass().getMethod(getter);
            return method.trySetAccessible() ? method.invoke(bean) : null;
        } catch (NoSuchMethodException absent) {
            return null;
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException(bean.getClass().getName() + "." + getter + "() failed", e);
        }
    }
}
