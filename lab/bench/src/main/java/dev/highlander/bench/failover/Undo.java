package dev.highlander.bench.failover;

import java.io.IOException;

/** Ends a fault. */
@FunctionalInterface
interface Undo {
    /** For an instantaneous fault, which needs no cleanup. */
    Undo NOTHING = () -> {};

    void run() throws IOException, InterruptedException;
}
