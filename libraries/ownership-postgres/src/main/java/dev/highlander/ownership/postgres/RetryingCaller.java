package dev.highlander.ownership.postgres;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.EphemeralLeases;
import dev.highlander.ownership.internal.LeaseQueue;
import dev.highlander.postgres.internal.SqlErrors;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends one worker's lease requests to the database. It retries after a deadlock or a serialization failure, if the
 * connection broke while it was idle, and after it has recreated tables that were dropped.
 */
final class RetryingCaller implements LeaseQueue.Caller {
    private static final int TRIES = 3;

    /** Receives the outcome of each call. */
    interface Observer {
        /** A call succeeded: what each step found. */
        void answered(List<LeaseRequest> steps, List<LeaseCall.Found> found);

        /** A call failed. */
        void failed(String reason);
    }

    private final LeaseDatabase database;
    private final Schema schema;
    private final Timeline timeline;
    private final EphemeralLeases ephemeral;
    private final Backend backend;
    private final Observer observer;
    private boolean failed;

    RetryingCaller(LeaseDatabase database, Schema schema, Timeline timeline, EphemeralLeases ephemeral,
            Backend backend, Observer observer) {
        this.timeline = timeline;
        this.ephemeral = ephemeral;
        this.database = database;
        this.schema = schema;
        this.backend = backend;
        this.observer = observer;
    }

    @Override
    public List<LeaseAnswer> call(List<LeaseRequest> steps) {
        List<LeaseCall.Found> found;
        try {
            found = carryOut(steps, longest(database.config(), steps));
        } catch (SQLException e) {
            RuntimeException failure = database.failure("carry out " + steps.size() + " steps on leases", e);
            observer.failed(String.valueOf(failure.getMessage()));
            throw failure;
        } catch (RuntimeException e) {
            observer.failed(String.valueOf(e.getMessage()));
            throw e;
        }
        observer.answered(steps, found);
        List<LeaseAnswer> answers = new ArrayList<>(found.size());
        found.forEach(each -> answers.add(each.answer()));
        return answers;
    }

    /** Returns the timeout of a call, which is at most a third of the shortest TTL that it grants or renews. */
    static Duration longest(PostgresLeaseStoreConfig config, List<LeaseRequest> steps) {
        Duration longest = config.answerTimeout();
        for (LeaseRequest step : steps) {
            Duration third = switch (step) {
                case LeaseRequest.Acquire acquire -> third(acquire.ttl());
                case LeaseRequest.Renew renew -> third(renew.ttl());
                case LeaseRequest.Release ignored -> longest;
                case LeaseRequest.Read ignored -> longest;
                case LeaseRequest.Advance ignored -> longest;
            };
            if (third.compareTo(longest) < 0) {
                longest = third;
            }
        }
        return longest;
    }

    /** ShedLock's locks may be shorter than any elector's lease, and than a round trip. */
    private static Duration third(Duration ttl) {
        return (ttl.compareTo(ElectorConfig.SHORTEST_TTL) < 0 ? ElectorConfig.SHORTEST_TTL : ttl).dividedBy(3);
    }

    private List<LeaseCall.Found> carryOut(List<LeaseRequest> steps, Duration longest) throws SQLException {
        for (int tried = 1;; tried++) {
            schema.ensure();
            boolean reused = backend.connections().hasIdle();
            try {
                List<LeaseCall.Found> found = backend.connections().use(connection -> send(connection, steps, longest));
                failed = false;
                return found;
            } catch (SQLException e) {
                failed = true;
                schema.noteFailure(e);
                String state = String.valueOf(e.getSQLState());
                boolean conflict = state.equals("40P01") || state.equals("40001");
                // Steps may be carried out twice without harm, so a connection that died idle is no failure.
                boolean diedIdle = reused && SqlErrors.isConnectionFailure(e)
                        && !(e.getCause() instanceof SocketTimeoutException);
                if (!(conflict || diedIdle || Schema.isMissing(e)) || tried == TRIES) {
                    throw e;
                }
            }
        }
    }

    private List<LeaseCall.Found> send(Connection connection, List<LeaseRequest> steps, Duration longest)
            throws SQLException {
        if (failed) {
            // The last call's backend may still be waiting for a standby.
            LeaseCall.requireNoneWaiting(connection, longest);
        }
        if (ephemeral.claimSweep(steps)) {
            ephemeral.swept(EphemeralRows.sweep(connection, database, longest));
        }
        return timeline.carryOut(connection, steps, (sent, check) -> backend.call(connection, sent, longest, check));
    }
}
