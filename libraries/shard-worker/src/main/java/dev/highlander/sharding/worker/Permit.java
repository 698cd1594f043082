package dev.highlander.sharding.worker;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Supported;
import java.util.function.Consumer;

/** Leave to work on one key, on the thread that asked for it. Closed when the work is done; until then its slot is not given to others. */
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

    /** The slot to which the key belongs. */
    public int slot() {
        return slot;
    }

    /** The epoch to show to whatever is acted upon: higher than that of anybody who owned the key before. */
    public Epoch epoch() {
        return epoch;
    }

    /** Interrupts the work, if it is not done. */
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
                // Meant for this work; what the thread does next has nothing to do with it.
                Thread.interrupted();
            }
        }
        done.accept(this);
    }
}
