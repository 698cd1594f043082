package dev.highlander.controlplane.controllers.loop;

/** A built-in controller. Its constructor registers its informers, and it begins reconciling at {@link #start}. */
public interface ControlLoop extends AutoCloseable {
    /** Starts reconciling. The informer caches have synced by then. */
    void start();

    /** Stops the controller, waiting a bounded time for running reconciliations. Idempotent. */
    @Override
    void close();
}
