package dev.highlander.sharding.manager;

import java.time.Duration;
import java.util.List;

/** Observes a shard manager, for metrics and audit logs. Implementations must not block. */
public interface ManagerListener {
    /** A no-op listener. */
    ManagerListener NONE = new ManagerListener() {};

    /** Called with the current state of a config's shards; empty once the config is no longer managed. */
    default void seen(String namespace, String config, List<Shard> shards) {}

    /** Called when the desired number of workers changes. */
    default void scaled(String namespace, String config, int before, int now, String reason) {}

    /** Called when a step of a handover has ended. */
    default void moved(Step step, Duration length) {}

    /** Called after a shard's spec was written, possibly from several threads. */
    default void decided(Decision decision) {}

    /**
     * A change to one shard's spec.
     *
     * @param epoch the change's unique epoch; workers log it too, so a handover can be traced across processes
     * @param what the change and its reason
     */
    record Decision(String namespace, String config, String shard, long epoch, String what) {}

    /** Returns a listener that forwards to all the given ones. */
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
        /** The new owner prepares for the arriving slots. */
        PREPARATION,
        /** The old owner releases the slots and the new one acquires them. Their keys are paused meanwhile. */
        TRANSFER
    }
}
