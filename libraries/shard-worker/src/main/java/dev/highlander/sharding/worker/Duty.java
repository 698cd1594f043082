package dev.highlander.sharding.worker;

import java.time.Duration;
import java.util.Optional;

/**
 * What a worker does with the slots that it owns. It asks the worker's {@link Tenure} before each piece of work, and gives the permit back after it: a slot goes to
 * others when nothing of it is in work any more.
 */
public interface Duty extends Membership.Following, AutoCloseable {
    /** See {@link Processor#healthProblem}. */
    default Optional<String> healthProblem() {
        return Optional.empty();
    }

    /** How long a task may take, and so how long a shutdown waits for one; zero if tasks have no timeout. */
    default Duration taskTimeout() {
        return Duration.ZERO;
    }

    /** Begins no more work and ends what there is; called once, when the worker owns nothing any more. */
    @Override
    void close();
}
