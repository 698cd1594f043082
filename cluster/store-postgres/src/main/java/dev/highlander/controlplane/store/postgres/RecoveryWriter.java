package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import dev.highlander.controlplane.store.sequence.Pending;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Appends the changes of a {@link LossRecovery} directly to the log, because the replica must not show the older data yet. */
record RecoveryWriter(LossRecovery recovery, LogTable table, Replica replica, LongSupplier clock) {
    private static final Duration POLL = Duration.ofMillis(100);

    /** Returns the recovered state. {@code loaded} is any state of the database's present log. */
    Replica.State run(LazyConnection line, Replica.State loaded, Revision seen, @Nullable View known)
            throws SQLException {
        long began = clock.getAsLong();
        Encoder encoder = new Encoder();
        Replica.State state = loaded;
        while (true) {
            if (Thread.currentThread().isInterrupted()) {
                throw new StoreException("interrupted while recovering from a loss of changes");
            }
            state = table.replay(line, replica, state);
            Optional<List<Change>> changes = recovery.next(state.root(),
                    new LossRecovery.Loss(seen, known, Duration.ofNanos(clock.getAsLong() - began)));
            if (changes.isEmpty()) {
                return state;
            }
            List<Pending> pending = changes.get().stream().map(Pending::new).toList();
            Batch batch = BatchPlan.of(pending, state.root(), state.position(), encoder).batch();
            if (batch == null) {
                LockSupport.parkNanos(POLL.toNanos());
            } else {
                // The next round reads what was kept.
                LogTable.AppendResult _ = line.call(connection -> table.append(connection, batch, "recovery"));
            }
        }
    }
}
