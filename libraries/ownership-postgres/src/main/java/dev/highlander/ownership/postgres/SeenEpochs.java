package dev.highlander.ownership.postgres;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.LruMap;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/**
 * Decides which leases may be freed early if this process's database session ends.
 *
 * <p>That is allowed only for the first grant of an epoch that is higher than all that this store has seen for the
 * lease. Any other grant is a repeat or shows that the database has lost data, and must last its full TTL in case a
 * forgotten owner is still working. The decision is part of the grant's transaction, because the process may die before
 * it reads the response. Thread-safe.
 */
final class SeenEpochs {
    private static final int CAPACITY = 10_000;

    private final LruMap<LeaseName, Epoch> highest = new LruMap<>(CAPACITY);

    /**
     * A statement to follow the acquisitions. It clears the session of each grant that is repeated or has a known epoch, so that only time
     * ends it. A repeated grant is one that has left {@code created_at} alone.
     */
    static String clearSessionSql(LeaseDatabase database) {
        return ";update " + database.qualified("leader_locks") + " l set session = null, session_marks = null"
                + " from unnest(?, ?, ?) as a(key, claim, seen)"
                + " where l.key = a.key and l.holder || '#' || l.token = a.claim and l.session is not null"
                + " and (l.epoch <= a.seen or l.created_at <> l.updated_at)";
    }

    /** Sets the parameters of {@link #clearSessionSql}, from {@code index} on. */
    void bind(PreparedStatement statement, int index, List<LeaseRequest.Acquire> steps) throws SQLException {
        Connection connection = statement.getConnection();
        statement.setArray(index, connection.createArrayOf("text",
                steps.stream().map(step -> step.lease().value()).toArray(String[]::new)));
        statement.setArray(index + 1, connection.createArrayOf("text",
                steps.stream().map(step -> step.holder().toString()).toArray(String[]::new)));
        statement.setArray(index + 2, connection.createArrayOf("bigint", steps.stream()
                .map(step -> highest.get(step.lease()).orElse(Epoch.NONE).value()).toArray(Long[]::new)));
    }

    /** Notes the epoch of a response, if it has one. */
    void note(LeaseName lease, LeaseAnswer answer) {
        Epoch epoch = switch (answer) {
            case LeaseAnswer.Granted granted -> granted.epoch();
            case LeaseAnswer.Held held -> held.lease().epoch();
            case LeaseAnswer.Spent spent -> spent.lease().epoch();
            case LeaseAnswer.Lost lost -> lost.lease().epoch();
            case LeaseAnswer.State state -> state.lease().epoch();
            case LeaseAnswer.Renewed ignored -> Epoch.NONE;
            case LeaseAnswer.Released ignored -> Epoch.NONE;
        };
        if (epoch.isAfter(Epoch.NONE)) {
            highest.merge(lease, epoch, Epoch::max);
        }
    }
}
