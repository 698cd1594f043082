package dev.highlander.reconcile;

/**
 * Moves the object that a key names towards its desired state.
 *
 * <p>A reconciler is level-triggered: it gets a name and no event, so it can depend only on the current state. It must
 * tolerate redundant calls, and being stopped between any two writes. Different keys may be reconciled concurrently,
 * but the same key never is.
 *
 * @param <K> the key type: a value with {@code equals} that holds only a name
 */
@FunctionalInterface
public interface Reconciler<K> {
    /**
     * Reconciles the key once.
     *
     * @return whether and when to requeue the key
     * @throws Exception to retry the key after a backoff, which grows with each consecutive failure
     */
    Outcome reconcile(K key) throws Exception;
}
