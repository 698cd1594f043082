package dev.highlander.ownership.postgres.internal;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.LeaseStoreProvider;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Opens PostgreSQL's URLs and data sources. */
public final class PostgresProvider implements LeaseStoreProvider {
    @Override
    public Optional<LeaseStore> open(String url, TimeSource time) {
        return Stream.of("postgres://", "postgresql://", "jdbc:postgresql:").anyMatch(url::startsWith)
                ? Optional.of(PostgresLeaseStore.open(PostgresLeaseStoreConfig.of(url), time))
                : Optional.empty();
    }

    @Override
    public Optional<LeaseStore> open(DataSource source, String product, TimeSource time) {
        return product.equals("PostgreSQL")
                ? Optional.of(PostgresLeaseStore.open(PostgresLeaseStoreConfig.using(source).build(), time))
                : Optional.empty();
    }
}
