package dev.highlander.ownership.postgres;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.postgres.SynchronousStandby;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes a batch of lease requests as one call of a database function, and converts the resulting rows to responses.
 */
final class LeaseCall {
    private static final int PARTS = 7;
    private static final int LONGEST_NAME = 253;

    private final LeaseDatabase database;
    private final String start;
    private final String call;

    /** Each call begins with the {@link Timeline}'s {@code check}. */
    LeaseCall(LeaseDatabase database, String check) {
        this.database = database;
        // The statements leave in one packet and are one transaction, in which the time-out and nothing else lives on.
        start = "select set_config('statement_timeout', ?, true), " + SynchronousStandby.SHOW_WARNINGS + ", " + check
                + ";";
        call = "select o_outcome, o_epoch, o_holder, o_token, o_successor, o_remaining, o_session from "
                + database.qualified("highlander_lease_steps_1") + "(?, ?, ?, ?, ?, ?, ?, ?, ?) order by o_step";
    }

    /**
     * The result of one request.
     *
     * @param answer the response
     * @param session the holder's session; null if there is none
     */
    record Found(LeaseAnswer answer, @Nullable Long session) {}

    /**
     * The calling process's session.
     *
     * @param id null while it has none
     */
    record Caller(@Nullable Long id, SeenEpochs seen) {}

    /**
     * Executes requests in order, blocking.
     *
     * @param connection in auto-commit mode
     * @param longest the timeout of the connection; the statement times out a little earlier
     * @param caller null for a store without sessions
     */
    List<Found> carryOut(Connection connection, List<LeaseRequest> steps, Duration longest, @Nullable Caller caller)
            throws SQLException {
        LeaseDatabase.bound(connection, longest);
        String seed = EphemeralRows.seed(database, steps);
        Long session = caller == null ? null : caller.id();
        List<LeaseRequest.Acquire> tied = session == null
                ? List.of()
                : steps.stream().filter(LeaseRequest.Acquire.class::isInstance).map(LeaseRequest.Acquire.class::cast)
                        .toList();
        String clearSession = tied.isEmpty() ? "" : SeenEpochs.clearSessionSql(database);
        try (PreparedStatement statement = connection.prepareStatement(start + seed + call + clearSession)) {
            int index = 1;
            statement.setString(index++, statementTimeout(longest));
            if (!seed.isEmpty()) {
                statement.setArray(index++, connection.createArrayOf("text", EphemeralRows.names(steps)));
            }
            Object[][] columns = columns(steps);
            String[] types = {"text", "text", "text", "text", "bigint", "bigint", "text"};
            for (int i = 0; i < PARTS; i++) {
                statement.setArray(index++, connection.createArrayOf(types[i], columns[i]));
            }
            statement.setString(index++, database.config().clusterName());
            statement.setObject(index++, session, Types.BIGINT);
            if (caller != null && !tied.isEmpty()) {
                caller.seen().bind(statement, index, tied);
            }
            statement.execute();
            SynchronousStandby.requireConfirmed(statement);
            if (!seed.isEmpty()) {
                statement.getMoreResults();
            }
            if (!statement.getMoreResults()) {
                throw new SQLException("the call of highlander_lease_steps_1 gave no result");
            }
            List<Found> found = new ArrayList<>(steps.size());
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next() && found.size() < steps.size()) {
                    found.add(found(steps.get(found.size()).lease(), rows));
                }
            }
            if (found.size() != steps.size()) {
                throw new SQLException(
                        "highlander_lease_steps_1 gave " + found.size() + " answers, expected " + steps.size());
            }
            for (int i = 0; caller != null && i < steps.size(); i++) {
                caller.seen().note(steps.get(i).lease(), found.get(i).answer());
            }
            return found;
        }
    }

    /** In milliseconds: the server gives up a little before the client does. */
    static String statementTimeout(Duration timeout) {
        return Long.toString(Math.max(1, timeout.toMillis() * 3 / 4));
    }

    /** Fails if an earlier call still waits for a synchronous standby. */
    static void requireNoneWaiting(Connection connection, Duration timeout) throws SQLException {
        LeaseDatabase.bound(connection, timeout);
        SynchronousStandby.requireNoneWaiting(connection, timeout.dividedBy(2));
    }

    private static Object[][] columns(List<LeaseRequest> steps) {
        int size = steps.size();
        String[] kinds = new String[size];
        String[] keys = new String[size];
        @Nullable
        String[] holders = new @Nullable String[size];
        @Nullable
        String[] tokens = new @Nullable String[size];
        @Nullable
        Long[] epochs = new @Nullable Long[size];
        @Nullable
        Long[] micros = new @Nullable Long[size];
        @Nullable
        String[] successors = new @Nullable String[size];
        for (int i = 0; i < size; i++) {
            LeaseRequest step = steps.get(i);
            keys[i] = step.lease().value();
            HolderId holder = null;
            switch (step) {
                case LeaseRequest.Acquire acquire -> {
                    kinds[i] = "acquire";
                    holder = acquire.holder();
                    micros[i] = micros(acquire.ttl());
                }
                case LeaseRequest.Renew renew -> {
                    kinds[i] = "renew";
                    holder = renew.holder();
                    epochs[i] = renew.epoch().value();
                    micros[i] = micros(renew.ttl());
                }
                case LeaseRequest.Release release -> {
                    kinds[i] = "release";
                    holder = release.holder();
                    epochs[i] = release.epoch().value();
                    micros[i] = micros(release.successorGracePeriod());
                    successors[i] = release.successor();
                }
                case LeaseRequest.Read ignored -> kinds[i] = "read";
                case LeaseRequest.Advance advance -> {
                    kinds[i] = "advance";
                    epochs[i] = advance.atLeast().value();
                }
            }
            if (holder != null) {
                holders[i] = holder.name();
                tokens[i] = holder.token();
            }
        }
        return new Object[][]{kinds, keys, holders, tokens, epochs, micros, successors};
    }

    /** Rounded up: the store must never count less than the holder. */
    static long micros(Duration duration) {
        return Math.ceilDiv(duration.toNanos(), 1000L);
    }

    private static Found found(LeaseName name, ResultSet row) throws SQLException {
        Epoch epoch = new Epoch(row.getLong("o_epoch"));
        String outcome = row.getString("o_outcome");
        long session = row.getLong("o_session");
        Long recorded = row.wasNull() ? null : session;
        LeaseAnswer answer = switch (outcome) {
            case "renewed" -> new LeaseAnswer.Renewed();
            case "granted" -> new LeaseAnswer.Granted(epoch);
            case "released" -> new LeaseAnswer.Released(true);
            case "kept" -> new LeaseAnswer.Released(false);
            case "held" -> new LeaseAnswer.Held(lease(name, epoch, row));
            case "spent" -> new LeaseAnswer.Spent(lease(name, epoch, row));
            case "lost" -> new LeaseAnswer.Lost(lease(name, epoch, row));
            case "state" -> new LeaseAnswer.State(lease(name, epoch, row));
            case null, default -> throw new SQLException("answer '" + outcome + "' of highlander_lease_steps_1");
        };
        return new Found(answer, recorded);
    }

    private static Lease lease(LeaseName name, Epoch epoch, ResultSet row) throws SQLException {
        String holder = row.getString("o_holder");
        String token = row.getString("o_token");
        return new Lease(name, epoch, holder == null ? null : holder(holder, token), row.getString("o_successor"),
                Duration.ofNanos(Math.multiplyExact(row.getLong("o_remaining"), 1000L)));
    }

    /** Returns a row's holder. A name that another program has written is converted to a valid holder name. */
    private static HolderId holder(String name, @Nullable String token) {
        if (token != null) {
            return HolderId.of(name, token);
        }
        String fit = name.replaceAll("[\\s#\\p{Cntrl}]", "_");
        return HolderId.of(fit.isEmpty() ? "unknown" : fit.substring(0, Math.min(LONGEST_NAME, fit.length())),
                "foreign");
    }
}
