package dev.highlander.sharding.manager;

import java.time.Duration;
import java.util.List;

/** Told of what a manager does and sees; for metrics and histories. Must not block. */
public interface ManagerListener {
    /** Hears nothing. */
    ManagerListener NONE = new ManagerListener() {};

    /** How the shards of a config stand; none if the manager looks after it no more. */
    default void seen(String namespace, String config, List<Shard> shards) {}

    /** Another number of workers is wanted. */
    default void scaled(String namespace, String config, int before, int now, String reason) {}

    /** Some keys have been through a step of a hand-over. */
    default void moved(Step step, Duration length) {}

    /** Something was decided, and is written: for audit logs. Called by several threads. */
    default void decided(Decision decision) {}

    /**
     * A decision about one shard.
     *
     * @param epoch which it bears, alone of all; a worker's log names it, too, so that a hand-over can be followed from one process to the next
     * @param what was decided, and why
     */
    record Decision(String namespace, String config, String shard, long epoch, String what) {}

    /** Tells several. */
    static ManagerListener all(ManagerListener... listeners) {
        List<ManagerListener> all = List.of(listeners);
        return new ManagerListener() {
            @Override
            public void seen(String namespace, String config, List<Shard> shards) {
                all.forEach(one -> one.seen(namespace, config, shards));
            }

            @Override
            public void scaled(String namespace, String config, int before, int now, String reason) {
                all.forEach(one -> one.scaled(namespace, config, before, now, reason));
            }

            @Override
            public void moved(Step step, Duration length) {
                all.forEach(one -> one.moved(step, length));
            }

            @Override
            public void decided(Decision decision) {
                all.forEach(one -> one.decided(decision));
            }
        };
    }

    /** The steps of a hand-over that take time. */
    enum Step {
        /** The new owner is told what comes. */
        PREPARATION,
        /** The old owner lets go, and the new one gets them: the keys rest. */
        TRANSFER
    }
}
