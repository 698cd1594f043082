package dev.highlander.controlplane.controllers.loop;

/** A controller of the cluster: wired when it is made, so that its informers exist, and acting from {@link #start} on. */
public interface ControlLoop extends AutoCloseable {
    /** Begins to act. The informers hold the cluster by then. */
    void start();

    /** Ends what is being done, within a bound, and does nothing more. Idempotent. */
    @Override
    void close();
}
