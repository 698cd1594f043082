package dev.highlander.app.doctor;

import dev.highlander.ownership.postgres.PostgresDoctor;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import java.util.List;

/** Checks PostgreSQL's TLS, rights, durability and replication. */
record PostgresServerCheck(PostgresLeaseStoreConfig database) implements Check {
    @Override
    public List<Finding> run() {
        return PostgresDoctor.examine(database).stream().map(found -> switch (found.severity()) {
            case OK -> Finding.ok(found.message());
            case WARNING -> Finding.warn(found.message(), found.remedy());
            case ERROR -> Finding.fail(found.message(), found.remedy());
        }).toList();
    }
}
