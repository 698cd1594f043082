package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.contract.ChangeContract;
import dev.highlander.controlplane.store.contract.CompactionContract;
import dev.highlander.controlplane.store.contract.ConcurrencyContract;
import dev.highlander.controlplane.store.contract.ViewContract;
import dev.highlander.controlplane.store.contract.WatchContract;
import dev.highlander.testsupport.server.RedisServer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the store contract on PostgreSQL with notifications through Redis. */
@Tag("long")
class PostgresWithRedisTest {
    private static Store newStore(StoreOptions options) {
        Server server = Server.shared();
        return server.open(server.database(), config -> config.events(RedisServer.shared().uri()), options);
    }

    @Nested
    class Changes extends ChangeContract {
        @Override
        protected Store newStore(StoreOptions options) {
            return PostgresWithRedisTest.newStore(options);
        }
    }

    @Nested
    class Views extends ViewContract {
        @Override
        protected Store newStore(StoreOptions options) {
            return PostgresWithRedisTest.newStore(options);
        }
    }

    @Nested
    class Watches extends WatchContract {
        @Override
        protected Store newStore(StoreOptions options) {
            return PostgresWithRedisTest.newStore(options);
        }
    }

    @Nested
    class Compaction extends CompactionContract {
        @Override
        protected Store newStore(StoreOptions options) {
            return PostgresWithRedisTest.newStore(options);
        }
    }

    @Nested
    class Concurrency extends ConcurrencyContract {
        @Override
        protected Store newStore(StoreOptions options) {
            return PostgresWithRedisTest.newStore(options);
        }
    }
}
