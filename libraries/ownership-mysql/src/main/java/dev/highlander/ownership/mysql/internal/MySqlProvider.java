package dev.highlander.ownership.mysql.internal;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.LeaseStoreProvider;
import dev.highlander.ownership.internal.PrefixedLeaseStore;
import dev.highlander.ownership.mysql.MySqlLeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.util.Optional;
import javax.sql.DataSource;

/** Opens a MySQL lease store when {@code Highlander.connect} gets a MySQL or MariaDB URL or data source. */
public final class MySqlProvider implements LeaseStoreProvider {
    @Override
    public Optional<LeaseStore> open(String url, String keyPrefix, boolean restartWait, TimeSource time) {
        return url.startsWith("jdbc:mysql:") || url.startsWith("jdbc:mariadb:")
                ? Optional.of(PrefixedLeaseStore.of(MySqlLeaseStore.open(url, restartWait, time), keyPrefix))
                : Optional.empty();
    }

    @Override
    public Optional<LeaseStore> open(DataSource source, String product, boolean restartWait, TimeSource time) {
        return product.equals("MySQL") || product.equals("MariaDB")
                ? Optional.of(MySqlLeaseStore.open(source, restartWait, time))
                : Optional.empty();
    }
}
