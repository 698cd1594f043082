package dev.highlander.ownership.postgres.internal;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.LeaseStoreProvider;
import dev.highlander.ownership.internal.PrefixedLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Opens a PostgreSQL lease store when {@code Highlander.connect} gets a PostgreSQL URL or data source. */
public final class PostgresProvider implements LeaseStoreProvider {
    @Override
    public Optional<LeaseStore> open(String url, String keyPrefix, boolean restartWait, TimeSource time) {
        return Stream.of("postgres://", "postgresql://", "jdbc:postgresql:").anyMatch(url::startsWith)
                ? Optional.of(PrefixedLeaseStore.of(PostgresLeaseStore
                        .open(PostgresLeaseStoreConfig.builder(url).restartWait(restartWait).build(), time), keyPrefix))
                : Optional.empty();
    }

    @Override
    public Optional<LeaseStore> open(DataSource source, String product, boolean restartWait, TimeSource time) {
        return product.equals("PostgreSQL")
                ? Optional.of(PostgresLeaseStore
                        .open(PostgresLeaseStoreConfig.using(source).restartWait(restartWait).build(), time))
                : Optional.empty();
    }
}
