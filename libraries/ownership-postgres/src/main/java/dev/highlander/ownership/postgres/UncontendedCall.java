package dev.highlander.ownership.postgres;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.postgres.SynchronousStandby;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A fast path for a store without a session. It acquires a released lease, or releases a held one, with a single plain
 * statement. If the lease is in any other state, the statement changes nothing and the request falls back to
 * {@link LeaseCall}.
 *
 * <p>A release does not wait for the disk. If a crash of the server forgets it, the lease expires instead; a later
 * grant flushes it.
 */
final class UncontendedCall {
    /** The driver prepares a statement for each size; larger batches share the function's fixed cost well enough. */
    private static final int LARGEST = 16;

    private final String schema;
    private final String check;
    private final LeaseCall general;
    private final String cluster;
    private final List<String> acquires;
    private final List<String> releases;

    UncontendedCall(LeaseDatabase database, String check) {
        this.schema = database.schema();
        this.check = check;
        general = new LeaseCall(database, check);
        cluster = database.config().clusterName();
        String locks = database.qualified("leader_locks");
        String epochs = database.qualified("leader_epochs");
        // The statement's start is after the request was sent, which is all that the holder's deadline needs.
        acquires = batches(SynchronousStandby.SHOW_WARNINGS + ", " + check,
                """
                        with granted as (
                            update %1$s l
                            set (expires_at, own_expires_at) = (statement_timestamp() + ? * interval '1 microsecond',
                                                                statement_timestamp() + ? * interval '1 microsecond'),
                                value = ?, holder = ?, token = ?, cluster_name = ?, epoch = l.epoch + 1, released = false, successor = null,
                                created_at = statement_timestamp(), updated_at = statement_timestamp(), version = l.version + 1
                            where l.key = ? and l.holder = l.value and l.own_expires_at = l.expires_at and l.released
                              and l.expires_at <= statement_timestamp() and l.token <> ?
                              and l.epoch = (select e.epoch from %2$s e where e.key = l.key)
                              and current_setting('synchronous_commit') <> 'off'
                            returning l.key, l.epoch, l.holder, l.token
                        )
                        update %2$s e set epoch = g.epoch, claim = g.holder || '#' || g.token, updated_at = statement_timestamp()
                        from granted g where e.key = g.key returning e.epoch"""
                        .formatted(locks, epochs));
        releases = batches("set_config('synchronous_commit', 'off', true)",
                """
                        update %s l
                        set (expires_at, own_expires_at) = (statement_timestamp() + ? * interval '1 microsecond',
                                                            statement_timestamp() + ? * interval '1 microsecond'),
                            released = true, successor = nullif(?, ''), updated_at = statement_timestamp(), version = l.version + 1,
                            session = null, session_marks = null
                        where l.key = ? and l.holder = ? and l.token = ? and l.epoch = ?
                          and l.holder = l.value and l.own_expires_at = l.expires_at and not l.released
                        returning pg_notify('%s', l.key)"""
                        .formatted(locks, database.channel()));
    }

    /** Whether its statements use this schema, and begin each grant with this check of the {@link Timeline}. */
    boolean isFor(String otherSchema, String otherCheck) {
        return schema.equals(otherSchema) && check.equals(otherCheck);
    }

    /** As {@link LeaseCall#carryOut}. */
    List<LeaseCall.Found> carryOut(Connection connection, List<LeaseRequest> steps, Duration timeout)
            throws SQLException {
        if (!suits(steps)) {
            return general.carryOut(connection, steps, timeout, null);
        }
        LeaseDatabase.bound(connection, timeout);
        Map<LeaseRequest, LeaseCall.Found> found = new HashMap<>();
        execute(connection, releases, sorted(steps, LeaseRequest.Release.class), timeout, found);
        execute(connection, acquires, sorted(steps, LeaseRequest.Acquire.class), timeout, found);
        if (found.size() < steps.size()) {
            List<LeaseRequest> rest = steps.stream().filter(step -> !found.containsKey(step)).toList();
            List<LeaseCall.Found> decided = general.carryOut(connection, rest, timeout, null);
            for (int i = 0; i < rest.size(); i++) {
                found.put(rest.get(i), decided.get(i));
            }
        }
        return steps.stream().map(step -> Objects.requireNonNull(found.get(step))).toList();
    }

    /** The statements of one call leave in one packet, and are one transaction to which the settings are local. */
    private static List<String> batches(String setting, String statement) {
        return IntStream.rangeClosed(0, LARGEST).mapToObj(
                size -> "select set_config('statement_timeout', ?, true), " + setting + (";" + statement).repeat(size))
                .toList();
    }

    /** Steps on different leases may be reordered. */
    private static boolean suits(List<LeaseRequest> steps) {
        return steps.size() <= LARGEST
                && steps.stream()
                        .allMatch(step -> step instanceof LeaseRequest.Acquire || step instanceof LeaseRequest.Release)
                && steps.stream().map(LeaseRequest::lease).distinct().count() == steps.size();
    }

    /** Rows are locked in the order of their keys, so that batches do not deadlock. */
    private static List<LeaseRequest> sorted(List<LeaseRequest> steps, Class<? extends LeaseRequest> kind) {
        return steps.stream().filter(kind::isInstance).sorted(Comparator.comparing(LeaseRequest::lease)).toList();
    }

    private void execute(Connection connection, List<String> sql, List<LeaseRequest> steps, Duration timeout,
            Map<LeaseRequest, LeaseCall.Found> found) throws SQLException {
        if (steps.isEmpty()) {
            return;
        }
        try (PreparedStatement statement = connection.prepareStatement(sql.get(steps.size()))) {
            int index = 1;
            statement.setString(index++, LeaseCall.statementTimeout(timeout));
            for (LeaseRequest step : steps) {
                for (Object parameter : parameters(step)) {
                    statement.setObject(index++, parameter);
                }
            }
            statement.execute();
            SynchronousStandby.requireConfirmed(statement);
            for (LeaseRequest step : steps) {
                statement.getMoreResults();
                try (ResultSet row = statement.getResultSet()) {
                    if (row.next()) {
                        found.put(step, new LeaseCall.Found(step instanceof LeaseRequest.Acquire
                                ? new LeaseAnswer.Granted(new Epoch(row.getLong(1)))
                                : new LeaseAnswer.Released(true), null));
                    }
                }
            }
        }
    }

    private List<Object> parameters(LeaseRequest step) {
        if (step instanceof LeaseRequest.Acquire(LeaseName lease, HolderId holder, Duration ttl)) {
            long micros = LeaseCall.micros(ttl);
            return List.of(micros, micros, holder.name(), holder.name(), holder.token(), cluster, lease.value(),
                    holder.token());
        }
        LeaseRequest.Release release = (LeaseRequest.Release) step;
        long micros = LeaseCall.micros(release.successorGracePeriod());
        return List.of(micros, micros, Objects.requireNonNullElse(release.successor(), ""), release.lease().value(),
                release.holder().name(), release.holder().token(), release.epoch().value());
    }
}
