package dev.highlander.controlplane.store.postgres.internal;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Repairs the stored objects after the database has lost changes. Until it is done, this server's clients do not see them. */
public interface LossRecovery {
    /** Leaves the objects as the database has them. */
    LossRecovery NONE = (_, _) -> Optional.empty();

    /**
     * A loss, as this server has noticed it.
     *
     * @param seen the last revision that this server saw. All that is written from now on has a higher one
     * @param known the objects at that revision; null if the server has restarted since
     * @param age the time since the recovery began
     */
    record Loss(Revision seen, @Nullable View known, Duration age) {}

    /**
     * Decides the next step. Any of its changes may be dropped, as after a conflict with another server.
     *
     * @param current the database's newest state
     * @return the changes to write, or none to be asked again soon; empty when the recovery is done
     */
    Optional<List<Change>> next(View current, Loss loss);
}
