package dev.highlander.sharding.worker;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Supported;
import java.util.function.Consumer;

/**
 * Permission to work on one key, on the thread that acquired it. Close it when the work is done; its slot is not handed
 * over until then.
 */
@Supported
public final class Permit implements AutoCloseable {
    private final int slot;
    private final Epoch epoch;
    private final Thread thread = Thread.currentThread();
    private final Consumer<Permit> done;
    /** Guarded by this. */
    private boolean closed;
    /** Guarded by this. */
    private boolean interrupted;

    Permit(int slot, Epoch epoch, Consumer<Permit> done) {
        this.slot = slot;
        this.epoch = epoch;
        this.done = done;
    }

    /** Returns the slot to which the key belongs. */
    public int slot() {
        return slot;
    }

    /**
     * Returns the fencing token to pass to external systems. It is higher than that of any earlier owner of the key.
     */
    public Epoch epoch() {
        return epoch;
    }

    /** Interrupts the working thread, unless the permit is closed. */
    public synchronized void interrupt() {
        if (!closed) {
            interrupted = true;
            thread.interrupt();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            if (interrupted) {
                // Clear the interrupt, so that it does not affect the thread's next task.
                Thread.interrupted();
            }
        }
        done.accept(this);
    }
}
