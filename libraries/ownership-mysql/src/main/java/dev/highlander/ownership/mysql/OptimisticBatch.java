package dev.highlander.ownership.mysql;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.internal.EphemeralLeases;
import dev.highlander.ownership.internal.FailoverWait;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Executes a batch of lease requests with optimistic locking, by the rules of {@link LeaseTable}.
 *
 * <ol>
 * <li>Read the rows and the server's clock in one statement. That instant is after the holder sent its request, so the
 *     lease outlasts the holder's deadline.
 * <li>Apply the requests to a copy, except those that have to wait after a failover.
 * <li>Write each changed row if its version is still the one that was read; otherwise start again for that lease.
 * </ol>
 */
final class OptimisticBatch {
    /** Each lost round is another client's successful write. */
    private static final int ROUNDS = 50;

    private OptimisticBatch() {}

    static List<LeaseAnswer> apply(Connection connection, PrimaryRecord primary, List<LeaseRequest> requests)
            throws SQLException {
        LeaseAnswer[] responses = new LeaseAnswer[requests.size()];
        Set<LeaseName> open = new HashSet<>();
        requests.forEach(request -> open.add(request.lease()));
        for (int round = 0; round < ROUNDS; round++) {
            long knownVersion = primary.knownVersion();
            LeaseRows.Snapshot snapshot = LeaseRows.read(connection,
                    Stream.concat(open.stream(), Stream.of(PrimaryRecord.NAME)).toList());
            FailoverWait wait = primary.update(connection, snapshot, knownVersion);
            List<LeaseRequest> allowed = wait.restrict(requests);
            LeaseTable table = new LeaseTable();
            allowed.stream().filter(request -> EphemeralLeases.acquires(request) && open.contains(request.lease()))
                    .forEach(request -> table.restore(new LeaseTable.Entry(request.lease(),
                            new Epoch(snapshot.nowMicros()), null, true, null, Duration.ZERO), 0));
            snapshot.rows().values().forEach(row -> table.restore(row.entry(), 0));
            for (int i = 0; i < responses.length; i++) {
                if (open.contains(requests.get(i).lease())) {
                    responses[i] = wait.answer(requests.get(i), table.apply(allowed.get(i), 0));
                }
            }
            open.clear();
            for (LeaseTable.Entry entry : table.entries(0)) {
                LeaseRows.Row before = snapshot.rows().get(entry.name());
                if ((before == null || !before.entry().equals(entry))
                        && !LeaseRows.compareAndSet(connection, snapshot, entry)) {
                    open.add(entry.name());
                }
            }
            if (open.isEmpty()) {
                return List.of(responses);
            }
        }
        throw new SQLTransientException("leases " + open + " were changed by others " + ROUNDS + " times in a row");
    }
}
