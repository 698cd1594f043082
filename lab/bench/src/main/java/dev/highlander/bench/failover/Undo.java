package dev.highlander.bench.failover;

import java.io.IOException;

/** Ends a fault. */
@FunctionalInterface
interface Undo {
    /** For a fault that is over when it has been injected. */
    Undo NOTHING = () -> {};

    void run() throws IOException, InterruptedException;
}
