package dev.highlander.sharding.worker;

import java.time.Duration;
import java.util.Optional;

/**
 * The work that a worker does on its slots. An implementation takes a {@link Permit} from the worker's {@link Tenure}
 * before each task and closes it afterwards. A slot is handed over only when it has no open permit.
 */
public interface Duty extends Membership.Following, AutoCloseable {
    /** See {@link Processor#healthProblem}. */
    default Optional<String> healthProblem() {
        return Optional.empty();
    }

    /** Returns how long a task may take, and so how long a shutdown waits for one, or zero if tasks have no timeout. */
    default Duration taskTimeout() {
        return Duration.ZERO;
    }

    /** Stops all work. Called once, when the worker no longer owns any slot. */
    @Override
    void close();
}
