package dev.highlander.ownership;

import dev.highlander.ownership.internal.DataSources;
import dev.highlander.ownership.internal.LeaseStoreProvider;
import dev.highlander.ownership.time.TimeSource;
import java.sql.SQLException;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/** Opens the store for a URL or a data source with whichever store module on the class path accepts it. */
final class StoreLocator {
    /** The only part of a URL that a message shows: the rest may hold a password. */
    private static final Pattern SCHEME = Pattern.compile("(jdbc:[a-z0-9-]+:|[a-z][a-z0-9+-]*://).*", Pattern.DOTALL);
    /** Such a password would be read as part of the database's or the user's name, which messages show. */
    private static final Pattern MISPLACED_PASSWORD = Pattern.compile("(?is)([^?]*&|.*;|.*\\?.*\\?)password=.*");

    private StoreLocator() {}

    static LeaseStore open(String url, String keyPrefix, boolean restartWait, TimeSource time) {
        if (url.equals("memory:")) {
            return new InProcessLeaseStore(time);
        }
        if (MISPLACED_PASSWORD.matcher(url).matches()) {
            throw new IllegalArgumentException(
                    "url: 'password=' follows a wrong separator, expected '?' before the first parameter and '&' before others");
        }
        Matcher scheme = SCHEME.matcher(url);
        return first(provider -> provider.open(url, keyPrefix, restartWait, time))
                .orElseThrow(() -> new IllegalArgumentException("url: "
                        + (scheme.matches()
                                ? "no store on the class path for '" + scheme.group(1) + "'"
                                : "it has no scheme")
                        + ", expected redis:// or valkey:// with highlander-ownership-redis, postgres:// or jdbc:postgresql: with"
                        + " highlander-ownership-postgres, jdbc:mysql: or jdbc:mariadb: with highlander-ownership-mysql, or memory:"));
    }

    static LeaseStore open(DataSource source, boolean restartWait, TimeSource time) {
        String product;
        try {
            product = DataSources.product(source);
        } catch (SQLException e) {
            throw new LeaseStoreException("dataSource: cannot tell which database it is: " + e.getMessage(), e);
        }
        return first(provider -> provider.open(source, product, restartWait, time))
                .orElseThrow(() -> new IllegalArgumentException("dataSource: no store on the class path for " + product
                        + ", expected PostgreSQL with highlander-ownership-postgres, or MySQL or MariaDB with"
                        + " highlander-ownership-mysql"));
    }

    private static Optional<LeaseStore> first(Function<LeaseStoreProvider, Optional<LeaseStore>> opening) {
        for (LeaseStoreProvider provider : ServiceLoader.load(LeaseStoreProvider.class,
                LeaseStoreProvider.class.getClassLoader())) {
            Optional<LeaseStore> store = opening.apply(provider);
            if (store.isPresent()) {
                return store;
            }
        }
        return Optional.empty();
    }
}
