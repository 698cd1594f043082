package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.Databases;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/** Reads a store's own request and operation counters. */
interface StoreMeter extends AutoCloseable {
    /** The timeout for reading the counters. */
    Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The store's cumulative counters, for all clients.
     *
     * @param requests script calls in Redis, transactions in PostgreSQL, or Lease requests in Kubernetes
     * @param operations commands in Redis, rows written in PostgreSQL, or Lease requests in Kubernetes
     */
    record Reading(long requests, long operations) {}

    Reading read() throws ElectionException;

    @Override
    void close();

    /** The meter for a store; empty if it has several servers, whose counters are not aggregated. */
    static Optional<StoreMeter> of(StoreAddress address) {
        return switch (address) {
            case StoreAddress.Redis redis -> redis.socket().map(_ -> new OfRedis(redis));
            case StoreAddress.Postgres postgres -> postgres.socket().map(_ -> new OfPostgres(postgres));
            case StoreAddress.Kubernetes kubernetes -> Optional.of(new OfKubernetes(kubernetes));
            case StoreAddress.InSessions sessions -> of(sessions.store());
        };
    }

    /** Reads {@code INFO commandstats}, which includes commands run by scripts. */
    final class OfRedis implements StoreMeter {
        private final RedisClient client;

        OfRedis(StoreAddress.Redis address) {
            RedisURI uri = RedisURI.create(address.uri());
            uri.setTimeout(TIMEOUT);
            client = RedisClient.create(uri);
        }

        @Override
        public Reading read() throws ElectionException {
            try (StatefulRedisConnection<String, String> connection = client.connect()) {
                return parse(connection.sync().info("commandstats"));
            } catch (RedisException e) {
                throw new ElectionException("cannot read the command counts of redis: " + e.getMessage(), e);
            }
        }

        static Reading parse(String info) {
            long scripts = 0;
            long all = 0;
            for (String line : info.lines().toList()) {
                if (!line.startsWith("cmdstat_")) {
                    continue;
                }
                String command = line.substring("cmdstat_".length(), line.indexOf(':'));
                int at = line.indexOf("calls=") + "calls=".length();
                long calls = Long.parseLong(line.substring(at, line.indexOf(',', at)));
                all += calls;
                scripts += command.startsWith("eval") || command.startsWith("fcall") ? calls : 0;
            }
            return new Reading(scripts, all);
        }

        @Override
        public void close() {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(1));
        }
    }

    /** Reads {@code pg_stat_database}, which sessions update about once a second. */
    final class OfPostgres implements StoreMeter {
        private final DataSource database;

        OfPostgres(StoreAddress.Postgres address) {
            database = Databases.at(address, TIMEOUT);
        }

        @Override
        public Reading read() throws ElectionException {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet row = statement
                            .executeQuery("select xact_commit, tup_inserted + tup_updated + tup_deleted "
                                    + "from pg_stat_database where datname = current_database()")) {
                row.next();
                return new Reading(row.getLong(1), row.getLong(2));
            } catch (SQLException e) {
                throw new ElectionException("cannot read the transaction counts of postgres: " + e.getMessage(), e);
            }
        }

        @Override
        public void close() {}
    }

    /** Reads {@code apiserver_request_total} for Leases. A watch is counted when it ends. */
    final class OfKubernetes implements StoreMeter {
        private final KubernetesClient client;

        OfKubernetes(StoreAddress.Kubernetes address) {
            client = address.client(TIMEOUT);
        }

        @Override
        public Reading read() throws ElectionException {
            try {
                return parse(String.valueOf(client.raw("/metrics")));
            } catch (KubernetesClientException e) {
                throw new ElectionException("cannot read the API server's metrics: " + e.getMessage(), e);
            }
        }

        static Reading parse(String metrics) {
            double requests = metrics.lines()
                    .filter(line -> line.startsWith("apiserver_request_total{") && line.contains("resource=\"leases\""))
                    .mapToDouble(line -> Double
                            .parseDouble(line.substring(line.lastIndexOf('}') + 1).strip().split(" ", -1)[0]))
                    .sum();
            return new Reading((long) requests, (long) requests);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
