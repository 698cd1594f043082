package dev.highlander.sharding.worker;

import dev.highlander.sharding.ring.SlotSet;
import java.util.List;
import java.util.Optional;

/**
 * Works on objects, one at a time for each object and many at once.
 *
 * <p>It is shown each object once, and again after each change, by whichever worker owns it then. When a worker has died, others show what it had once more, so it must bear to be
 * shown an object without need. It is interrupted when its
 * time is up or when the worker owns the object no more, and is to end then: until it does, nobody else gets the object, unless the worker's lease
 * runs out.
 */
@FunctionalInterface
public interface Processor extends AutoCloseable {
    /**
     * Works on one object.
     *
     * @throws Exception it failed, and is tried again after a while, up to the attempts that the config allows
     */
    void process(Task task) throws Exception;

    /**
     * Works on several objects at once, which succeed or fail together; called instead of {@link #process} if the config's {@code batch} is above 1. What has failed
     * comes again, each object by itself.
     *
     * @throws Exception one of them failed
     */
    default void processAll(List<Task> tasks) throws Exception {
        for (Task task : tasks) {
            process(task);
        }
    }

    /**
     * Whether it begins anew with the objects that come to it, as operators do that learn about them by reconciling. Else what the last owner was done with, and has not
     * changed since, is not shown again.
     */
    default boolean beginsAnew() {
        return false;
    }

    /**
     * Gives up what it remembers of the objects of some slots, for their next owner. Nothing of them is in work. Asked only if the config says
     * {@code migration.statePreserving}.
     *
     * @return up to 1 MiB, which only {@link #adopt} must understand, and which is no secret; empty if there is nothing
     */
    default byte[] release(SlotSet slots) {
        return new byte[0];
    }

    /** Takes what the last owner of some slots gave up, before any object of theirs is worked on here. May be given the same twice. */
    default void adopt(SlotSet slots, byte[] state) {}

    /**
     * Why this processor cannot work at present, such as a lost database connection; empty while it can. The worker's {@code /readyz} then
     * responds with 503 and this text, which must hold no secret. The worker keeps its keys. Called at each probe from any thread; must not block.
     */
    default Optional<String> healthProblem() {
        return Optional.empty();
    }

    /** Frees what it holds; called once, when nothing is in work any more. */
    @Override
    default void close() {}
}
